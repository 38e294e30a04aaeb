import { splitList, withList } from "../../core/listed-text.ts";
import { spanText } from "../../core/span-text.ts";
import { agoText } from "../../core/time-text.ts";
import type { WallTime } from "../../core/units.ts";
import type { MessageParts } from "../../model/agents/agent-message.ts";
import type { InterfaceFault } from "../../model/network/interface-fault.ts";
import { interfaceFaultWords } from "../../model/network/interface-fault.ts";
import type { ResourceTrouble } from "../../model/reports/status-codes.ts";
import type { ResourceReport } from "../../model/reports/status-report.ts";
import { listed } from "../../model/text/obstacles.ts";
import { entry } from "./entry.ts";

interface Instance extends Pick<ResourceReport, "id" | "resource" | "nodes"> {
  /** The command that ends its maintenance. */
  readonly manage?: string | undefined;
}

/** A problem that the DC reports in the row of an instance. `at` is the time of the report. */
type Observation<Code> = Instance & { readonly at: WallTime } & Omit<
    Extract<ResourceTrouble, { readonly code: Code }>,
    "code"
  >;

const INSTANCE = { id: "web", resource: "web", nodes: ["node1"], at: 0 };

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

interface NotRunning {
  readonly names: readonly string[];
  /** May have a list. */
  readonly reason: string;
  readonly advice: string;
  /** `reason` lists why no node may run them. */
  readonly isUnplaced?: boolean;
  /** The failure that keeps them stopped. */
  readonly failed?: { readonly operation: string; readonly cause: string };
}

function notRunningText({ names, reason, isUnplaced, failed }: NotRunning): string {
  const [it, does] = names.length === 1 ? ["it", "does"] : ["they", "do"];
  const { headline, items } = splitList(reason);
  if (failed === undefined) {
    return isUnplaced
      ? withList(`no node may run ${listed(names)}, so ${it} ${does} not run`, items)
      : `${listed(names)} ${does} not run: ${reason}`;
  }
  const what = failed.operation === "start" ? "failed to start" : "failed";
  const where = items.length === 0 ? [headline] : items;
  return withList(`${listed(names)} ${what}, so ${it} ${does} not run`, [failed.cause, ...where]);
}

/** A running replica that could not be promoted. Release 0.4 does not send these. */
interface UnfitReplica {
  readonly node: string;
  /** A replication state; absent if the agent reports none, or the instance is changing its role. */
  readonly state?: string | undefined;
  readonly isBanned: boolean;
}

function unfitText({ node, state, isBanned }: UnfitReplica): string {
  if (isBanned) return `the replica on ${node} is banned from promotion`;
  const detail =
    state === undefined || state === "following" ? "" : ` (${state.replace("-", " ")})`;
  return `the replica on ${node} is not ready${detail}`;
}

export const RESOURCE_ENTRIES = {
  NOT_RUNNING: entry<NotRunning>({
    severity: "error",
    impact: "outage",
    meaning: "A resource should run, but is stopped.",
    message: notRunningText,
    remedy: ({ advice }) => advice,
    example: { names: ["web"], reason: "no node may run it", advice: "paceline explain web" },
  }),
  NO_PRIMARY: entry<{ resource: string; advice?: string | undefined }>({
    severity: "error",
    impact: "outage",
    meaning: "A promotable clone runs without a promoted instance.",
    message: ({ resource }) => `no instance of ${resource} is promoted`,
    remedy: ({ resource, advice }) => advice ?? `paceline explain ${resource}`,
    example: { resource: "db" },
  }),
  FAILED: entry<{ id: string; cause: string; isRecovering?: true; advice?: string }>({
    severity: "error",
    impact: "outage",
    meaning: "An operation has failed, and the resource is not recovered yet.",
    message: ({ id, cause, isRecovering }) =>
      withList(`${id} has failed`, [cause, isRecovering ? "it is being recovered" : ""]),
    remedy: ({ advice }) => advice,
    example: {
      id: "web",
      cause: "",
      advice: "when the cause is gone: paceline resource cleanup web",
    },
  }),
  BLOCKED: entry<{ description: string; advice: string | null }>({
    severity: "error",
    impact: "outage",
    meaning: "A resource waits for an operator, for example after a failed stop.",
    message: ({ description }) => description,
    remedy: ({ advice }) => advice ?? undefined,
    example: {
      description: "web is blocked",
      advice: "when the cause is gone: paceline resource cleanup web",
    },
  }),
  UNAVAILABLE: entry({
    severity: "error",
    impact: "outage",
    meaning: "A resource is being started or moved.",
    message: ({ id, operation, node }) =>
      `${id} is unavailable: its ${operation} on ${node} is in progress`,
    example: { id: "web", operation: "start", node: "node2" },
  }),
  UNREACHABLE: entry<{ names: readonly string[]; nodes: readonly string[] }>({
    severity: "error",
    impact: "outage",
    meaning: "A resource may be active on a node that cannot be reached.",
    message: ({ names, nodes }) =>
      `${listed(nodes)} cannot be reached, so the state of ${listed(names)} is unknown`,
    example: { names: ["web"], nodes: ["node2"] },
  }),
  STATE_UNKNOWN: entry({
    severity: "error",
    impact: "at-risk",
    meaning: "A member that may run a resource has not reported yet.",
    message: ({ names, reason }) => `nothing is known of ${listed(names)}: ${reason}`,
    remedy: () => "ask again, or ask on that node",
    example: { names: ["web"], reason: "the status of node2 has not arrived" },
  }),
  ACTIVE_TWICE: entry<Instance>({
    severity: "error",
    impact: "at-risk",
    meaning: "One instance is active on several nodes.",
    message: ({ id, nodes }) => `${id} is active on ${nodes.join(" and ")} at once`,
    remedy: ({ resource }) =>
      `make sure that only one instance is active, then: paceline resource cleanup ${resource}`,
    example: { id: "web", resource: "web", nodes: ["node1", "node2"] },
  }),
  ORPHANED: entry<Instance>({
    severity: "error",
    impact: "none",
    meaning: "A node still has a resource that is no longer defined.",
    message: ({ id, nodes }) =>
      `${id} is no longer defined, and still ${nodes.length === 0 ? "known to a node" : `active on ${nodes.join(", ")}`}`,
    remedy: ({ resource, manage }) => manage ?? `paceline resource cleanup ${resource}`,
    example: { id: "web", resource: "web", nodes: ["node2"] },
  }),
  KEPT_OFF: entry({
    severity: "warn",
    impact: "at-risk",
    meaning: "Failures ban a resource from nodes.",
    message: ({ id, nodes, failures, until }) =>
      `${id} is kept off ${nodes.join(", ")} after ${failures}, until ${until}`,
    remedy: ({ resource, nodes }) =>
      `to allow it there again now: paceline resource cleanup ${resource}${nodes.length === 1 ? ` --node ${nodes[0]}` : ""}`,
    example: {
      id: "web",
      resource: "web",
      nodes: ["node2"],
      failures: "3 failures",
      until: "it is cleaned up",
    },
  }),
  ADDRESS_CONFLICT: entry<Observation<"ADDRESS_CONFLICT">>({
    severity: "error",
    impact: "outage",
    meaning: "Another host answers for an address.",
    message: ({ id, node, address = "an address", mac }) =>
      `another host${mac === undefined ? "" : ` (${mac})`} answers for ${address} of ${id}, so clients may not reach ${node}`,
    remedy: ({ id }) =>
      `remove the address from that host; if it is an ARP proxy, set duplicate_check: off on ${id}`,
    example: { ...INSTANCE, node: "node1" },
  }),
  STRAY_ADDRESS: entry<Observation<"STRAY_ADDRESS">>({
    severity: "error",
    impact: "outage",
    meaning: "An address is up on a node where the cluster does not run it.",
    message: ({ id, nodes, node, address }) =>
      `${address} of ${id} is up on ${node}${nodes.length === 0 ? "" : ` as well as on ${nodes.join(", ")}`}, and the cluster does not run it there`,
    remedy: ({ node, address, interface: name }) =>
      `see who set it, then on ${node}: ip address delete ${address} dev ${name}`,
    example: { ...INSTANCE, node: "node2", address: "10.0.0.100/24", interface: "eth0" },
  }),
  FAILING: entry<Observation<"FAILING">>({
    severity: "error",
    impact: "outage",
    meaning: "A monitor fails, and on-fail or maintenance prevents a recovery.",
    message: ({ id, node, operation }) =>
      `the ${operation} of ${id} on ${node} fails, and nothing is done about it`,
    remedy: ({ resource }) => `see why, and whether it is managed: paceline explain ${resource}`,
    example: { ...INSTANCE, node: "node1", operation: "monitor" },
  }),
  FLAPPING: entry<Observation<"FLAPPING">>({
    severity: "error",
    impact: "outage",
    meaning: "A resource has failed three times within ten minutes.",
    message: ({ id, at, since, times, last }) =>
      `${id} keeps failing: ${times} times in ${spanText(Math.max(last - since, 1_000))}, last ${agoText(last, at)}`,
    remedy: ({ resource }) => `see what its agent reports: paceline explain ${resource}`,
    example: { ...INSTANCE, times: 3, since: 0, last: 0, calmAt: 0 },
  }),
  SLOW: entry<Observation<"SLOW">>({
    severity: "error",
    impact: "outage",
    meaning: "An operation is taking much longer than usual.",
    message: ({ id, node, operation, since, at, longestMs }) =>
      `${operation} of ${id} on ${node} has run for ${spanText(at - since)}${longestMs === undefined ? "" : `, and never took longer than ${spanText(longestMs)}`}`,
    remedy: ({ resource, node }) =>
      `look at ${resource} on ${node}; the operation is killed at its timeout`,
    example: { ...INSTANCE, node: "node1", operation: "start", since: 0 },
  }),
  FORMER_DEFINITION: entry<Observation<"FORMER_DEFINITION">>({
    severity: "warn",
    impact: "none",
    meaning: "An unmanaged resource still runs with the settings of an earlier definition.",
    message: ({ id, nodes }) =>
      `${id} still runs on ${nodes.join(", ")} as it was defined before: it is unmanaged`,
    remedy: ({ manage }) => `to have it restarted: ${manage ?? "let the definition manage it"}`,
    example: { ...INSTANCE, manage: "paceline resource manage web" },
  }),
  UNRECOGNIZED: entry({
    severity: "error",
    impact: "at-risk",
    meaning: "A DC of a later release reports a problem that this one does not know.",
    message: ({ id, code }) => `${id} has a problem (${code})`,
    remedy: ({ resource }) => `paceline explain ${resource}`,
    example: { id: "web", resource: "web", code: "NEW" },
  }),
  /** The node cannot serve these addresses. `active` lists those that it holds anyway. */
  INTERFACE_FAULT: entry<{
    node: string;
    resources: readonly string[];
    active: readonly string[];
    fault: InterfaceFault;
  }>({
    severity: "error",
    impact: "outage",
    meaning:
      "The interface of an address is unusable. It is a warning on a node that does not hold the address.",
    message: ({ node, resources, active, fault }) =>
      active.length > 0
        ? `${active.join(", ")} on ${node} cannot be reached: ${interfaceFaultWords(fault)}`
        : `${node} cannot take over ${resources.join(", ")}: ${interfaceFaultWords(fault)}`,
    remedy: ({ fault }) => FAULT_HINTS[fault.code],
    example: {
      node: "node2",
      resources: ["vip"],
      active: [],
      fault: { code: "down", interface: "eth0" },
    },
  }),
  AGENT_MESSAGE: entry<MessageParts & { readonly node: string; readonly resource: string }>({
    severity: "error",
    impact: "outage",
    meaning:
      "An agent reports an error or a warning, usually with a [reason](#reasons-of-agents). It is an outage if the primary cannot commit.",
    message: ({ resource, node, text }) => `${resource} on ${node}: ${text}`,
    remedy: ({ resource, remedy }) => remedy ?? `paceline explain ${resource}`,
    example: { node: "node2", resource: "db", text: "the archive is full" },
  }),
  REPLICA_NOT_FOLLOWING: entry<{
    resource: string;
    node: string;
    state: string;
  }>({
    severity: "error",
    impact: "at-risk",
    meaning: "A replica does not replicate from the primary.",
    message: ({ resource, node, state }) =>
      `the replica of ${resource} on ${node} does not follow the primary (state: ${state})`,
    remedy: ({ resource, node }) =>
      `if this persists, see the server's log on ${node}, and: paceline explain ${resource}`,
    example: { resource: "db", node: "node2", state: "disconnected" },
  }),
  NO_TAKEOVER: entry<{
    resource: string;
    primary: string;
    replicas?: readonly UnfitReplica[];
    writesAlone?: boolean;
  }>({
    severity: "error",
    impact: "at-risk",
    meaning: "No replica could be promoted.",
    message: ({ resource, primary, replicas, writesAlone }) =>
      withList(
        `no node could take over ${resource} if ${primary} failed`,
        replicas?.length === 0
          ? [
              `no replica is running${writesAlone ? `, so new writes are stored only on ${primary}` : ""}`,
            ]
          : (replicas ?? []).map(unfitText),
      ),
    remedy: ({ resource }) =>
      `a replica must be running, up to date and allowed to be promoted: paceline explain ${resource}`,
    example: { resource: "db", primary: "node1" },
  }),
};
