import { isFailureAttribute } from "../../lrm/failcounts.ts";
import { EXECUTION, OCF } from "../../model/agents/exit-code.ts";
import type {
  ClusterStatus,
  NodeStatus,
  OperationRecord,
} from "../../model/cluster/cluster-status.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { Placement, Plan } from "../../model/reports/plan.ts";
import type { RememberedFailure } from "./failed-resources.ts";

/** Statuses and plans as they would be if some failures were forgotten. */

/** Removes the failures of active resources, and the entire history of inactive ones. */
export function withoutFailures(
  status: ClusterStatus,
  failures: readonly RememberedFailure[],
  plan: Plan,
): ClusterStatus {
  const nodes = status.nodes.map((node) => {
    const here = failures.filter((each) => each.node === node.name);
    return here.reduce((rest, failure) => forget(rest, failure, isActive(plan, failure)), node);
  });
  return { ...status, nodes };
}

/** Whether an instance of the resource is active where this failure is remembered. */
export function isActive(plan: Plan, { node, resource }: RememberedFailure): boolean {
  return plan.placements.some(
    (each) => isSame(each, resource) && each.current.nodes.includes(node),
  );
}

/** Instances of anonymous clones are recorded without a number. */
function isSame(placement: Placement, recorded: string): boolean {
  return placement.resource === recorded || resourceIdOf(placement.resource) === recorded;
}

function forget(node: NodeStatus, { resource }: RememberedFailure, active: boolean): NodeStatus {
  const kept = [...node.attributes].filter(([name]) => !isFailureAttribute(name, resource));
  const history = node.history.flatMap((entry) => {
    if (entry.resource !== resource) return [entry];
    if (!active) return [];
    const operations = entry.operations.filter(({ id }) => !id.endsWith("_last_failure_0"));
    return [{ ...entry, operations }];
  });
  return { ...node, attributes: new Map(kept), history };
}

/**
 * Shows stops that failed as failed probes: the resource is active and in a doubtful state, so the
 * policy engine plans to stop it, in its place in the order, before anything starts elsewhere.
 */
export function withStopsWanted(
  status: ClusterStatus,
  stops: readonly RememberedFailure[],
): ClusterStatus {
  if (stops.length === 0) return status;
  const nodes = status.nodes.map((node) => {
    const here = stops.filter((each) => each.node === node.name);
    return here.reduce((rest, stop) => wantStop(rest, stop), node);
  });
  return { ...status, nodes };
}

function wantStop(node: NodeStatus, { resource, failedStop }: RememberedFailure): NodeStatus {
  const isIt = ({ operation, callId }: OperationRecord): boolean =>
    operation === "stop" && callId === failedStop;
  if (!node.history.some((entry) => entry.resource === resource && entry.operations.some(isIt))) {
    return node;
  }
  const kept = [...node.attributes].filter(([name]) => !isFailureAttribute(name, resource, "stop"));
  const history = node.history.map((entry) => {
    if (entry.resource !== resource) return entry;
    return { ...entry, operations: entry.operations.map((r) => (isIt(r) ? asProbe(r) : r)) };
  });
  return { ...node, attributes: new Map(kept), history };
}

function asProbe(record: OperationRecord): OperationRecord {
  return {
    ...record,
    operation: "monitor",
    intervalMs: 0,
    rc: OCF.genericError,
    status: EXECUTION.done,
    expectedRc: OCF.notRunning,
    operationKey: record.operationKey?.replace(/_stop_0$/, "_monitor_0") ?? "",
  };
}

/** The operations that end or interrupt service. */
const DISTURBING: ReadonlySet<string> = new Set([
  "stop",
  "demote",
  "migrate_to",
  "reload",
  "reload-agent",
]);

/** Whether a plan touches anything active that the plan in force leaves alone. */
export function disturbs(wanted: Plan, inForce: Plan): boolean {
  const key = ({ operation, resource, node }: Plan["actions"][number]): string =>
    `${operation} ${resource} ${node}`;
  const known = new Set(inForce.actions.map(key));
  return wanted.actions.some(
    (action) =>
      (action.kind === "fence" || DISTURBING.has(action.operation)) && !known.has(key(action)),
  );
}

/**
 * The nodes on which `wanted` runs or promotes more of the primitives, provided that the total
 * grows.
 */
export function gainedNodes(
  wanted: Plan,
  inForce: Plan,
  primitives: ReadonlySet<string>,
): string[] {
  const before = presence(inForce, primitives);
  const after = presence(wanted, primitives);
  const sum = (found: ReadonlyMap<string, number>) =>
    [...found.values()].reduce((a, b) => a + b, 0);
  if (sum(after) <= sum(before)) return [];
  return [...after].flatMap(([node, count]) => (count > (before.get(node) ?? 0) ? [node] : []));
}

/** Instances on every node; a promoted one counts twice. */
function presence(plan: Plan, primitives: ReadonlySet<string>): Map<string, number> {
  const found = new Map<string, number>();
  for (const { resource, next } of plan.placements) {
    if (!primitives.has(resourceIdOf(resource))) continue;
    const weight = next.role === "Promoted" ? 2 : 1;
    for (const node of next.nodes) found.set(node, (found.get(node) ?? 0) + weight);
  }
  return found;
}
