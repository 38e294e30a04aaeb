import { withList } from "../../core/listed-text.ts";
import { spanText } from "../../core/span-text.ts";
import type { Millis, WallTime } from "../../core/units.ts";
import { formatDuration } from "../../core/written-duration.ts";
import { FENCING_LOOP_WINDOW } from "../../model/definition/fence-loop.ts";
import { entry } from "./entry.ts";

interface FencingFailure {
  readonly target: string;
  readonly times: number;
  readonly detail: string;
}

function failedText(times: number): string {
  return times === 1 ? "failed" : `failed ${times} times`;
}

export const FENCING_ENTRIES = {
  FENCING_HELD: entry({
    severity: "error",
    impact: "at-risk",
    meaning: "A node has reached fencing-loop-limit, and is not fenced automatically.",
    message: ({ holds }) => `fencing is held back: ${holds}`,
    example: { holds: "node2 was fenced 3 times" },
  }),
  FENCING_PENDING: entry({
    severity: "warn",
    impact: "none",
    meaning: "A fencing has not finished.",
    message: ({ target, action, isHeld, ms }) =>
      `fencing of ${target} (${action}) ${isHeld ? "has been waiting" : "has been pending"} for ${spanText(ms)}`,
    remedy: () => "paceline fence history",
    example: { target: "node2", action: "reboot", isHeld: false, ms: 2_000 },
  }),
  FENCE_DEVICE_DOWN: entry({
    severity: "error",
    impact: "at-risk",
    meaning: "A device failed its last check.",
    message: ({ device, detail, when }) =>
      `fencing device ${device} does not answer: ${detail} (${when})`,
    remedy: ({ target }) => `paceline fence test ${target}`,
    example: { device: "bmc2", target: "node2", detail: "timed out", when: "just now" },
  }),
  /** `isSpared`: the cluster needs its vote, so no device was asked. */
  FENCING_FAILED: entry<FencingFailure & { isSpared: boolean }>({
    severity: "error",
    impact: "at-risk",
    meaning: "A node could not be fenced.",
    message: ({ target, times, detail }) =>
      withList(
        `fencing of ${target} ${failedText(times)}, so its resources are not started elsewhere`,
        [detail],
      ),
    remedy: ({ target, isSpared }) =>
      isSpared
        ? `bring the other nodes back; or fence it anyway: paceline fence reboot ${target}`
        : `repair the device; or if you know that ${target} is off: paceline fence confirm ${target}`,
    example: { target: "node2", times: 1, detail: "timed out", isSpared: false },
  }),
  UNFENCING_FAILED: entry<FencingFailure>({
    severity: "error",
    impact: "at-risk",
    meaning: "A node could not be unfenced.",
    message: ({ target, times, detail }) =>
      withList(
        `unfencing of ${target} ${failedText(times)}, so resources that require it do not start there`,
        [detail],
      ),
    remedy: ({ target }) =>
      `repair the device (paceline fence test ${target}); it is retried automatically`,
    example: { target: "node2", times: 1, detail: "timed out" },
  }),
  FENCE_DEVICE_DISTRUSTED: entry<{ device: string; target: string }>({
    severity: "error",
    impact: "at-risk",
    meaning: "A device reported a running node as off.",
    message: ({ device, target }) =>
      `fencing device ${device} reported ${target} as off while it was running, and is not trusted until it reports "on" while ${target} is online`,
    remedy: ({ target }) =>
      `it is broken, wired to another machine, or a redundant outlet that is off (\`fence on\` restores it); correct that, then: paceline fence test ${target}`,
    example: { device: "bmc2", target: "node2" },
  }),
  FENCE_DEVICE_UNSAFE: entry<Readonly<Record<"device" | "reason" | "remedy", string>>>({
    severity: "error",
    impact: "at-risk",
    meaning: "A device might switch the wrong machine, or none.",
    message: ({ device, reason }) =>
      `fencing device ${device} is unsafe and is not used: ${reason}`,
    remedy: ({ remedy }) => remedy,
    example: { device: "pdu", reason: "two nodes share a plug", remedy: "correct its host-map" },
  }),
  FENCE_DEVICE_UNREACHED: entry<{ device: string; nodes: readonly string[] }>({
    severity: "info",
    impact: "none",
    meaning: "Only some nodes reach a device.",
    message: ({ device, nodes }) =>
      `${nodes.join(", ")} cannot reach the fencing device ${device}; other nodes call it instead`,
    remedy: () => "paceline fence status",
    example: { device: "bmc1", nodes: ["node2"] },
  }),
  FENCE_DEVICES_UNCHECKED: entry<{ devices: readonly string[] }>({
    severity: "warn",
    impact: "none",
    meaning: "The first check of a device has not finished.",
    message: ({ devices }) =>
      `fencing is not verified yet: the first check of ${devices.join(", ")} has not finished`,
    remedy: () => "paceline fence status",
    example: { devices: ["bmc2"] },
  }),
  /** On the `busy` nodes, another program holds the watchdog device. */
  WATCHDOG_UNPROVEN: entry<{
    nodes: readonly string[];
    busy?: readonly string[];
  }>({
    severity: "error",
    impact: "at-risk",
    meaning: "A node has neither a fence device nor a usable watchdog.",
    message: ({ nodes }) =>
      `${nodes.join(", ")} cannot be fenced, so the cluster cannot fail over from there: there is no device, and no watchdog that resets the machine in time`,
    remedy: ({ busy }) =>
      busy
        ? `another program holds the watchdog on ${busy.join(", ")}: set RuntimeWatchdogSec=0 in /etc/systemd/system.conf and run systemctl daemon-reexec, or stop sbd or the watchdog service; then restart the daemon`
        : "provide /dev/watchdog (modprobe softdog) or use pacelined --watchdog software-reboot, then restart the daemon",
    example: { nodes: ["node2"] },
  }),
  FENCING_OVERLAP: entry<{
    target: string;
    resources: readonly string[];
    foundAt: WallTime;
    state: "fencing" | "stopping" | "over";
  }>({
    severity: "error",
    impact: "at-risk",
    meaning: "A node ran resources while it was recorded as off.",
    message: ({ target, resources }) =>
      `${target} was recorded as off, but returned with ${resources.join(", ")} still running: its copy may have overlapped with one on another node`,
    remedy: ({ target, state }) =>
      ({
        fencing: `${target} is being fenced again; check the data afterwards`,
        stopping: `nothing has cut its power, so ${target} stops its copy before it joins; if the stop fails, power it off and run: paceline fence confirm ${target}`,
        over: `check the data, and find the fencing that was wrong in \`paceline fence history\`; then: paceline resource cleanup --node ${target}`,
      })[state],
    example: { target: "node2", resources: ["web"], foundAt: 0, state: "over" },
  }),
  MAYBE_OFF: entry<{ target: string }>({
    severity: "warn",
    impact: "at-risk",
    meaning: "A fenced node is not switched on without quorum.",
    message: ({ target }) =>
      `${target} is not switched on automatically while this side has no quorum`,
    remedy: ({ target }) => `if a fencing has left it off: paceline fence on ${target}`,
    example: { target: "node2" },
  }),
  LEFT_OFF: entry<{ target: string; detail: string }>({
    severity: "warn",
    impact: "at-risk",
    meaning: "A fenced node could not be switched on again.",
    message: ({ target, detail }) =>
      `${target} was fenced, but its power could not be switched on again: ${detail}`,
    remedy: ({ target }) =>
      `repair the device, and it is retried automatically; to leave the node off: paceline fence off ${target}`,
    example: { target: "node2", detail: "timed out" },
  }),
  /** The node was fenced `times` times in a day. A window of `windowMs` would detect the loop. */
  FENCING_LOOP: entry<{
    target: string;
    times: number;
    windowMs: Millis;
  }>({
    severity: "warn",
    impact: "at-risk",
    meaning: "A node is fenced repeatedly, at intervals longer than fencing-loop-window.",
    message: ({ target, times }) =>
      `${target} was fenced ${times} times in a day, each time automatically; ` +
      `${FENCING_LOOP_WINDOW} is too short to detect this as a loop`,
    remedy: ({ windowMs }) =>
      "find out why it is lost repeatedly; to stop such loops: " +
      `properties: { ${FENCING_LOOP_WINDOW}: ${formatDuration(windowMs)} } or more`,
    example: { target: "node2", times: 4, windowMs: 7_200_000 },
  }),
};
