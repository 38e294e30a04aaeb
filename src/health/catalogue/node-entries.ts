import { withList } from "../../core/listed-text.ts";
import { spanText } from "../../core/span-text.ts";
import type { Millis, WallTime } from "../../core/units.ts";
import type { StartedAtBoot } from "../../model/agents/boot-services.ts";
import { disableCommand } from "../../model/agents/boot-services.ts";
import type { Distrust } from "../../model/reports/status-codes.ts";
import { distrustWords, offsetText } from "../../model/text/status-words.ts";
import { entry, withDetail } from "./entry.ts";

export const NODE_ENTRIES = {
  NODE_UNCLEAN: entry<{ node: string; state: string; advice: string | undefined }>({
    severity: "error",
    impact: "at-risk",
    meaning: "A lost node may still run resources, and is not fenced yet.",
    message: ({ node, state }) => `${node} is ${state}`,
    remedy: ({ advice }) => advice,
    example: {
      node: "node2",
      state: "lost",
      advice: "if you know that it is off: paceline fence confirm node2",
    },
  }),
  NODE_OFFLINE: entry<{ node: string; detail: string | null; advice?: string | undefined }>({
    severity: "warn",
    impact: "at-risk",
    meaning: "A node is not a member. It is a notice if the node left cleanly.",
    message: ({ node, detail }) => withDetail(`${node} is offline`, detail),
    remedy: ({ advice }) => advice,
    example: { node: "node2", detail: null, advice: "on node2: systemctl status paceline" },
  }),
  NODE_JOINING: entry<{ node: string; detail: string | null }>({
    severity: "warn",
    impact: "none",
    meaning: "A node is joining, or restarting its daemon.",
    message: ({ node, detail }) => withDetail(`${node} is joining`, detail),
    example: { node: "node2", detail: null },
  }),
  SEEN_ON_DISK: entry({
    severity: "warn",
    impact: "at-risk",
    meaning: "A node that is not a member still writes to the quorum disk.",
    message: ({ node, place }) =>
      `${node} is not heard on the network but still writes to ${place}: it is alive, and cut off`,
    example: { node: "node2", place: "/dev/sdb" },
  }),
  LINK_DOWN: entry({
    severity: "warn",
    impact: "at-risk",
    meaning: "A node is reached over only some of its links.",
    message: ({ node, links }) => `node ${node}: link ${links.join(", ")} is down`,
    remedy: ({ node }) =>
      `the node is reached over its other links; find out why: paceline node check ${node}`,
    example: { node: "node2", links: ["1 (10.1.0.2)"] },
  }),
  CHECK_FAILS: entry<{ name: string; node: string; detail: string | null }>({
    severity: "warn",
    impact: "at-risk",
    meaning: "A check of the definition fails on a node.",
    message: ({ name, node, detail }) => withDetail(`check ${name} fails on ${node}`, detail),
    example: { name: "gateway", node: "node2", detail: null },
  }),
  ALERT_NOT_DELIVERED: entry({
    severity: "warn",
    impact: "none",
    meaning: "A node could not deliver an alert.",
    message: ({ alert, node, detail }) => `alert ${alert} on ${node}: ${detail}`,
    remedy: ({ alert, node }) =>
      `the log of ${node} lists every lost message; repair the receiver, then on ${node}: paceline alert test ${alert}`,
    example: { alert: "mail", node: "node2", detail: "timed out" },
  }),
  CUT_OFF: entry<{ until: WallTime }>({
    severity: "warn",
    impact: "none",
    meaning: "A drill isolates this node.",
    message: ({ until }) =>
      `this node is cut off from the others for a drill, until ${new Date(until).toISOString()}`,
    remedy: () =>
      "nothing to do: it ends automatically; `paceline history` on another node shows who requested it",
    example: { until: 0 },
  }),
  EXPELLED: entry<{ until: WallTime }>({
    severity: "warn",
    impact: "at-risk",
    meaning: "This node is isolated because it kept falling silent.",
    message: ({ until }) =>
      `this node kept falling silent, and is expelled until ${new Date(until).toISOString()}`,
    remedy: () => "check its network and its load; `paceline history` lists the interruptions",
    example: { until: 0 },
  }),
  NODE_FLAPPING: entry<{
    node: string;
    silentMs: Millis;
    windowMs: Millis;
  }>({
    severity: "error",
    impact: "at-risk",
    meaning: "A node keeps falling silent, and cannot be expelled.",
    message: ({ node, silentMs, windowMs }) =>
      withList(
        `${node} keeps falling silent, for ${spanText(silentMs)} within ${spanText(windowMs)}`,
        ["it returns within the grace period and cannot be expelled, so its resources do not move"],
      ),
    remedy: () =>
      "repair the network between the nodes; until then, put the node that clients cannot reach in standby",
    example: { node: "node2", silentMs: 15_000, windowMs: 60_000 },
  }),
  GRACE_NEARLY_OVER: entry<{
    node: string;
    ms: Millis;
    graceMs: Millis;
  }>({
    severity: "warn",
    impact: "at-risk",
    meaning: "A recent interruption used most of the grace period.",
    message: ({ node, ms, graceMs }) =>
      `within the last hour ${node} was without quorum for ${spanText(ms)}, close to the grace period of ${spanText(graceMs)}`,
    remedy: () =>
      "find the cause (`paceline history` has the times), or raise properties: { grace-period: … }",
    example: { node: "node2", ms: 3_500, graceMs: 4_000 },
  }),
  /** `reason` is `why` as text; older releases send only `reason`. */
  UNTRUSTED: entry<{ node: string; reason: string; why?: Distrust }>({
    severity: "error",
    impact: "at-risk",
    meaning: "A member has a bad clock or disk, so untrusted-node-policy applies.",
    message: ({ node, reason, why }) => `${node} is not trusted: ${distrustWords(why) ?? reason}`,
    remedy: () =>
      "repair it: it is then trusted again automatically; until then untrusted-node-policy decides what happens to it",
    example: { node: "node2", reason: "its disk is full" },
  }),
  /** Positive: ahead of the other clocks. */
  CLOCK_OFF: entry<{ node: string; offsetMs: Millis }>({
    severity: "warn",
    impact: "none",
    meaning: "The clock of a node differs from the others.",
    message: ({ node, offsetMs }) => `the clock of ${node} is ${offsetText(offsetMs)} the others`,
    remedy: () => "set it, and keep it synchronised (chrony, systemd-timesyncd)",
    example: { node: "node2", offsetMs: 9_000 },
  }),
  STATE_NOT_WRITTEN: entry<{ node: string; detail: string; hint?: string | undefined }>({
    severity: "error",
    impact: "at-risk",
    meaning: "A node cannot write to its state directory.",
    message: ({ node, detail }) =>
      withList(`${node} cannot write its state, so it takes no part in decisions`, [detail]),
    remedy: ({ node, hint }) =>
      hint ?? `free space or repair the file system on ${node}; it then continues automatically`,
    example: { node: "node2", detail: "the disk is full" },
  }),
  HEARD_ELSEWHERE: entry<{ node: string; address: string }>({
    severity: "warn",
    impact: "at-risk",
    meaning: "A daemon uses the name of a node, but not its address.",
    message: ({ node, address }) =>
      `a daemon that calls itself ${node} sends from ${address}, which is not an address of ${node} here: it is ignored`,
    remedy: ({ node }) =>
      `if it belongs to a copy of this cluster, give the copy its own name (cluster:), key, fencing devices and tie-breaker, or it may fence the machines of this cluster; if ${node} has moved, write its new address under nodes: in cluster.yaml on every node, then: systemctl restart paceline`,
    example: { node: "node2", address: "10.0.0.9" },
  }),
  RELEASE_TOO_OLD: entry<{ node: string }>({
    severity: "error",
    impact: "at-risk",
    meaning: "A node runs a release that cannot form a cluster with this one.",
    message: ({ node }) =>
      `${node} runs a release before 0.4, so it is not admitted: both sides act as if the link between them were broken`,
    remedy: ({ node }) =>
      `on ${node}: stop paceline, install the release of the other nodes, and start it again`,
    example: { node: "node2" },
  }),
  NAME_CONFLICT: entry<{
    node: string;
    address: string;
    agoMs: Millis;
  }>({
    severity: "error",
    impact: "at-risk",
    meaning: "Two daemons ran under one node name.",
    message: ({ node, address, agoMs }) =>
      `another daemon ran as ${node} too, at ${address}, last heard ${Math.round(agoMs / 1000)} s ago; it was told to stop`,
    remedy: () => "give each host its own name with --node, and start it again",
    example: { node: "node2", address: "10.0.0.9", agoMs: 5_000 },
  }),
  STARTED_AT_BOOT: entry<StartedAtBoot & { nodes: readonly string[] }>({
    severity: "warn",
    impact: "at-risk",
    meaning: "Hosts start a managed service at boot.",
    message: ({ unit, resources, nodes }) =>
      `${nodes.join(", ")} ${nodes.length > 1 ? "start" : "starts"} ${unit} at every boot, even while ${resources.join(", ")} runs on another node`,
    remedy: ({ unit, nodes }) =>
      `leave that to the cluster; on ${nodes.join(", ")}: ${disableCommand(unit)}`,
    example: { unit: "nginx.service", resources: ["web"], nodes: ["node2"] },
  }),
  LEFT_ACTIVE: entry<{
    node: string;
    resources: readonly string[];
    isLost?: boolean;
  }>({
    severity: "error",
    impact: "outage",
    meaning:
      "An absent node may still run unmanaged resources. It is a warning if the node left cleanly.",
    message: ({ node, resources, isLost }) =>
      `${node} ${isLost ? "is lost and may still run" : "left and still runs"} ${resources.join(", ")}, which is unmanaged there; the cluster does not start it elsewhere until ${node} is back or confirmed off`,
    remedy: ({ node }) =>
      `start its daemon: systemctl start paceline; or if you know that ${node} is off: paceline fence confirm ${node}`,
    example: { node: "node2", resources: ["web"] },
  }),
  LEAVE_WAITS: entry<{
    node: string;
    resources: readonly string[];
    targets: readonly string[];
    patienceMs: Millis;
  }>({
    severity: "warn",
    impact: "none",
    meaning: "A node cannot leave until another is fenced.",
    message: ({ node, resources, targets }) =>
      `${node} wants to leave: ${resources.join(", ")} must stop first, which waits for the fencing of ${targets.join(", ")}`,
    remedy: ({ node, targets, patienceMs }) =>
      `if you know that ${targets.join(", ")} is off: paceline fence confirm ${targets[0]}; otherwise ${node} stops its resources ` +
      `and leaves ${patienceMs / 1_000} s after the request`,
    example: { node: "node1", resources: ["web"], targets: ["node2"], patienceMs: 60_000 },
  }),
};
