import { spanText } from "../../core/span-text.ts";
import { formatDuration } from "../../core/written-duration.ts";
import { disableCommand } from "../agents/boot-services.ts";
import { watchWords } from "../cluster/change-watch.ts";
import { FENCING_LOOP_WINDOW } from "../definition/fence-loop.ts";
import { type InterfaceFault, interfaceFaultWords } from "../network/interface-fault.ts";
import type { WarningValues } from "../reports/status-codes.ts";
import type { StatusWarning } from "../reports/status-report.ts";
import { distrustWords, offsetText } from "./status-words.ts";

/*
 * The message and hint of each daemon warning. A new one needs its code and values in
 * `status-codes.ts`, its words here, and a call of `warning` where it is found.
 */

interface WarningText {
  readonly message: string;
  readonly hint: string;
}

const WARNINGS: {
  readonly [C in keyof WarningValues]: (values: WarningValues[C]) => WarningText;
} = {
  NO_DC: ({ quorum }) => ({
    message: "there is no DC: nothing is decided, nothing is started",
    hint: quorum ?? "the view of the cluster has not formed yet",
  }),
  STATE_LOST: ({ nodes, absent }) => ({
    message: `${nodes.join(", ")} lost the stored state: nothing is started until the last change is found on another node`,
    hint: `${absent.length === 0 ? "if this persists, no node has it" : `start ${absent.join(", ")}`}; to continue without it (see \`paceline help recovery\`): paceline node recover`,
  }),
  STATE_CONFLICT: ({ node, others, canChoose }) => ({
    message: `the stored state of ${others.join(", ")} contradicts that of ${node}: they cannot replicate changes, and only a majority starts or moves resources`,
    hint: canChoose
      ? "compare `paceline config show` and `paceline status` on both sides, then name the node whose state is kept; the other state is saved: paceline node choose-state NODE"
      : "compare `paceline config show` on both sides; on the nodes whose state is to be discarded: systemctl stop paceline; rm -r /var/lib/paceline; systemctl start paceline",
  }),
  STATE_NOT_ACCEPTED: ({ nodes }) => ({
    message: `${nodes.join(", ")} does not accept the cluster's state, and has no vote: the cluster cannot fail over to it`,
    hint: "see `journalctl -u paceline` there; if its state contradicts the cluster's, see `paceline help recovery`",
  }),
  STATE_SET_ASIDE: ({ node, directory, changes }) => ({
    message: `a forced takeover undid changes that only ${node} had: ${changes.join("; ")}`,
    hint: `they are saved on ${node} in ${directory}; repeat those that you need, then: paceline node acknowledge ${node}`,
  }),
  TAKEOVER_UNRECORDED: ({ nodes }) => ({
    message: `the tie-breaker does not answer, and may still allow ${nodes.join(", ")} to start the resources alone`,
    hint: `keep ${nodes.join(", ")} off until the tie-breaker answers`,
  }),
  CHANGE_WATCHED: ({ version }) => ({
    message: `definition ${version} will be rolled back if an affected resource does not return`,
    hint: "for the outcome, see: paceline config history",
  }),
  CHANGE_FAILED: (values) => ({
    message: `definition ${values.version} ${watchWords(values)}`,
    hint: `correct its text and apply it again: paceline config show ${values.version}`,
  }),
  STATE_NOT_WRITTEN: ({ node, detail }) => ({
    message: `${node} cannot write its state, and takes no part in decisions: ${detail}`,
    hint: `free space or repair the file system on ${node}; it then continues automatically`,
  }),
  NO_FAILOVER: ({ nodes, needed }) => ({
    message:
      needed.length === 0
        ? "the cluster cannot fail over or commit changes: too few nodes can write their state"
        : `the cluster could not fail over if ${needed.join(" or ")} failed: too few other nodes can write their state`,
    hint: `repair the state directory on ${nodes.join(", ")}`,
  }),
  AGENT_MESSAGE: ({ resource, node, text, remedy }) => ({
    message: `${resource} on ${node}: ${text}`,
    hint: remedy ?? `paceline explain ${resource}`,
  }),
  REPLICA_NOT_FOLLOWING: ({ resource, node, state }) => ({
    message: `the replica of ${resource} on ${node} does not follow the primary (state: ${state})`,
    hint: `if this persists, see the server's log on ${node}, and: paceline explain ${resource}`,
  }),
  NO_TAKEOVER: ({ resource, primary }) => ({
    message: `no node could take over ${resource} if ${primary} failed`,
    hint: `a replica must be running, up to date and allowed to be promoted: paceline explain ${resource}`,
  }),
  CUT_OFF: ({ until }) => ({
    message: `this node is cut off from the others for a drill, until ${new Date(until).toISOString()}`,
    hint: "nothing to do: it ends automatically; `paceline history` on another node shows who requested it",
  }),
  EXPELLED: ({ until }) => ({
    message: `this node kept falling silent, and is expelled until ${new Date(until).toISOString()}`,
    hint: "check its network and its load; `paceline history` lists the interruptions",
  }),
  GRACE_NOT_IN_FORCE: ({ nodes }) => ({
    message: `the grace period is not in force until ${nodes.join(", ")} ${nodes.length === 1 ? "has" : "have"} acknowledged it: a short interruption may stop resources or fence a node`,
    hint: "run paceline 0.3 or later on every node, or remove nodes that are gone from the definition",
  }),
  NODE_FLAPPING: ({ node, silentMs, windowMs }) => ({
    message: `${node} keeps falling silent, for ${spanText(silentMs)} within ${spanText(windowMs)}; it returns within the grace period and cannot be expelled, so its resources do not move`,
    hint: "repair the network between the nodes; until then, put the node that clients cannot reach in standby",
  }),
  GRACE_NEARLY_OVER: ({ node, ms, graceMs }) => ({
    message: `within the last hour ${node} was without quorum for ${spanText(ms)}, close to the grace period of ${spanText(graceMs)}`,
    hint: "find the cause (`paceline history` has the times), or raise properties: { grace-period: … }",
  }),
  LEFT_OUT: ({ version }) => ({
    message: `definition ${version} of the cluster does not name this node: it runs nothing here`,
    hint: "apply a definition that names it on a node of the cluster; or, if that is intended: systemctl disable --now paceline",
  }),
  OUTDATED: ({ nodes }) => ({
    message: `a newer definition is in force on ${nodes.join(", ")}, but this node does not have it`,
    hint: "see whether it names this node: `paceline config show` there; if not, apply one that does, or here: systemctl disable --now paceline",
  }),
  UNTRUSTED: ({ node, reason, why }) => ({
    message: `${node} is not trusted: ${distrustWords(why) ?? reason}`,
    hint: "repair it: it is then trusted again automatically; until then untrusted-node-policy decides what happens to it",
  }),
  CLOCK_OFF: ({ node, offsetMs }) => ({
    message: `the clock of ${node} is ${offsetText(offsetMs)} the others`,
    hint: "set it, and keep it synchronised (chrony, systemd-timesyncd)",
  }),
  INTERFACE_FAULT: ({ node, resources, active, fault }) => ({
    message:
      active.length > 0
        ? `${active.join(", ")} on ${node} cannot be reached: ${interfaceFaultWords(fault)}`
        : `${node} cannot take over ${resources.join(", ")}: ${interfaceFaultWords(fault)}`,
    hint: FAULT_HINTS[fault.code],
  }),
  HEARD_ELSEWHERE: ({ node, address }) => ({
    message: `a daemon that calls itself ${node} sends from ${address}, which is not an address of ${node} here: it is ignored`,
    hint: `if it belongs to a copy of this cluster, give the copy its own name (cluster:), key, fencing devices and tie-breaker, or it may fence the machines of this cluster; if ${node} has moved, write its new address under nodes: in cluster.yaml on every node, then: systemctl restart paceline`,
  }),
  NAME_CONFLICT: ({ node, address, agoMs }) => ({
    message: `another daemon ran as ${node} too, at ${address}, last heard ${Math.round(agoMs / 1000)} s ago; it was told to stop`,
    hint: "give each host its own name with --node, and start it again",
  }),
  PLAN_FAILED: ({ times, detail }) => ({
    message: `no plan can be made${times === 1 ? "" : ` (tried ${times} times)`}, a defect of the policy engine: ${detail}; running resources are left unchanged`,
    hint: "please report it, with the log of this node; undo the last change if there was one",
  }),
  UNFENCING_FAILED: ({ target, times, detail }) => ({
    message: `unfencing of ${target} ${failedText(times)}: ${detail}; resources that require unfencing do not start there`,
    hint: `repair the device (paceline fence test ${target}); it is retried automatically`,
  }),
  FENCING_FAILED: ({ target, times, detail, isSpared }) => ({
    message: `fencing of ${target} ${failedText(times)}: ${detail}; its resources are not started elsewhere`,
    hint: isSpared
      ? `bring the other nodes back; or fence it anyway: paceline fence reboot ${target}`
      : `repair the device; or if you know that ${target} is off: paceline fence confirm ${target}`,
  }),
  FENCE_DEVICE_DISTRUSTED: ({ device, target }) => ({
    message: `fencing device ${device} reported ${target} as off while it was running, and is not trusted until it reports "on" while ${target} is online`,
    hint: `it is broken, wired to another machine, or a redundant outlet that is off (\`fence on\` restores it); correct that, then: paceline fence test ${target}`,
  }),
  FENCE_DEVICE_UNSAFE: ({ device, reason, remedy }) => ({
    message: `fencing device ${device} is unsafe and is not used: ${reason}`,
    hint: remedy,
  }),
  FENCE_DEVICE_UNREACHED: ({ device, nodes }) => ({
    message: `${nodes.join(", ")} cannot reach the fencing device ${device}; other nodes call it instead`,
    hint: "paceline fence status",
  }),
  FENCE_DEVICES_UNCHECKED: ({ devices }) => ({
    message: `fencing is not verified yet: the first check of ${devices.join(", ")} has not finished`,
    hint: "paceline fence status",
  }),
  WATCHDOG_UNPROVEN: ({ nodes, busy }) => ({
    message: `${nodes.join(", ")} cannot be fenced, so the cluster cannot fail over from there: there is no device, and no watchdog that resets the machine in time`,
    hint: busy
      ? `another program holds the watchdog on ${busy.join(", ")}: set RuntimeWatchdogSec=0 in /etc/systemd/system.conf and run systemctl daemon-reexec, or stop sbd or the watchdog service; then restart the daemon`
      : "provide /dev/watchdog (modprobe softdog) or use pacelined --watchdog software-reboot, then restart the daemon",
  }),
  FENCING_OVERLAP: ({ target, resources, state }) => ({
    message: `${target} was recorded as off, but returned with ${resources.join(", ")} still running: its copy may have overlapped with one on another node`,
    hint: {
      fencing: `${target} is being fenced again; check the data afterwards`,
      stopping: `nothing has cut its power, so ${target} stops its copy before it joins; if the stop fails, power it off and run: paceline fence confirm ${target}`,
      over: `check the data, and find the fencing that was wrong in \`paceline fence history\`; then: paceline resource cleanup --node ${target}`,
    }[state],
  }),
  MAYBE_OFF: ({ target }) => ({
    message: `${target} is not switched on automatically while this side has no quorum`,
    hint: `if a fencing has left it off: paceline fence on ${target}`,
  }),
  LEFT_OFF: ({ target, detail }) => ({
    message: `${target} was fenced, but its power could not be switched on again: ${detail}`,
    hint: `repair the device, and it is retried automatically; to leave the node off: paceline fence off ${target}`,
  }),
  FENCING_LOOP: ({ target, times, windowMs }) => ({
    message:
      `${target} was fenced ${times} times in a day, each time automatically; ` +
      `${FENCING_LOOP_WINDOW} is too short to detect this as a loop`,
    hint:
      "find out why it is lost repeatedly; to stop such loops: " +
      `properties: { ${FENCING_LOOP_WINDOW}: ${formatDuration(windowMs)} } or more`,
  }),
  ALL_STOPPED: () => ({
    message: "the cluster keeps all resources stopped (stop-all-resources)",
    hint: "to start them: paceline cluster start --all",
  }),
  STARTED_AT_BOOT: ({ unit, resources, nodes }) => ({
    message: `${nodes.join(", ")} ${nodes.length > 1 ? "start" : "starts"} ${unit} at every boot, even while ${resources.join(", ")} runs on another node`,
    hint: `leave that to the cluster; on ${nodes.join(", ")}: ${disableCommand(unit)}`,
  }),
  LEFT_ACTIVE: ({ node, resources, isLost }) => ({
    message: `${node} ${isLost ? "is lost and may still run" : "left and still runs"} ${resources.join(", ")}, which is unmanaged there; the cluster does not start it elsewhere until ${node} is back or confirmed off`,
    hint: `start its daemon: systemctl start paceline; or if you know that ${node} is off: paceline fence confirm ${node}`,
  }),
  LEAVE_WAITS: ({ node, resources, targets, patienceMs }) => ({
    message: `${node} wants to leave: ${resources.join(", ")} must stop first, which waits for the fencing of ${targets.join(", ")}`,
    hint:
      `if you know that ${targets.join(", ")} is off: paceline fence confirm ${targets[0]}; otherwise ${node} stops its resources ` +
      `and leaves ${patienceMs / 1_000} s after the request`,
  }),
  WINDING_DOWN: ({ nodes, patienceMs }) => ({
    message: `the cluster has no quorum once ${nodes.join(", ")} has left: no-quorum-policy is applied first, so that no watchdog resets a node during a stop`,
    hint: `the leave waits for that, for at most ${patienceMs / 1_000} s; to keep the resources running, start another node`,
  }),
};

const FAULT_HINTS: Readonly<Record<InterfaceFault["code"], string>> = {
  "no-carrier":
    "check its cable and the switch. For an address that needs no link, set link_check: false",
  down: "enable it: ip link set INTERFACE up; the cluster notices automatically",
  unsteady:
    "check its cable and the switch; it is used again once it has been steady for some seconds",
  missing: "create or rename it, or correct the parameter nic; the cluster notices automatically",
  "no-route":
    "give this node an address in the same network, or name an interface with the parameter nic",
};

/** Builds a warning including its text, which older releases display unchanged. */
export function warning<C extends keyof WarningValues>(
  code: C,
  severity: StatusWarning["severity"],
  values: WarningValues[C],
  about: Pick<StatusWarning, "node" | "resource"> = {},
): StatusWarning {
  return { code, severity, ...WARNINGS[code](values), ...about, values };
}

/** Returns this release's text for a warning, or the sender's text if the code is unknown. */
export function warningText({ code, message, hint, values }: StatusWarning): {
  readonly message: string;
  readonly hint: string | null;
} {
  const known: Readonly<Record<string, ((values: never) => WarningText) | undefined>> = WARNINGS;
  const words = values === undefined ? undefined : known[code]?.(values as never);
  return words ?? { message, hint };
}

function failedText(times: number): string {
  return times === 1 ? "failed" : `failed ${times} times`;
}
