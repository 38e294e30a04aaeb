import { EXECUTION, OCF } from "../model/agents/exit-code.ts";
import type {
  ClusterStatus,
  NodeStatus,
  OperationRecord,
  ResourceHistory,
} from "../model/cluster/cluster-status.ts";
import type { Plan, PlanAction } from "../model/reports/plan.ts";
import { migrationEnd } from "./flight-table.ts";
import { viewMigrations } from "./migration-view.ts";
import type { InFlightAction } from "./transition-events.ts";

/**
 * Adds a pending record for every action in flight, so that a plan can be made while they run.
 * Records from the nodes themselves take precedence.
 */
export function withPending(
  before: ClusterStatus,
  inFlight: readonly InFlightAction[],
): ClusterStatus {
  const executing = inFlight.filter((flight) => isExecuted(flight.action));
  if (executing.length === 0) return before;
  const { status, inFlight: executed } = viewMigrations(before, executing);
  const nodes = status.nodes.map((node) =>
    withPendingOn(
      node,
      executed.filter((flight) => flight.action.node === node.name),
    ),
  );
  return { ...status, nodes };
}

function isExecuted(action: PlanAction): boolean {
  // The engine would treat a recorded cancellation as an operation that was removed from the
  // definition, and would clear the resource's failures before it is recovered.
  if (action.operation === "cancel") return false;
  return action.agent !== undefined && action.resource !== undefined && action.node !== undefined;
}

function withPendingOn(node: NodeStatus, flights: readonly InFlightAction[]): NodeStatus {
  let history = node.history;
  for (const flight of flights) history = addRecord(history, flight.action, pendingRecord(flight));
  return history === node.history ? node : { ...node, history };
}

export function pendingRecord({ action, key }: InFlightAction): OperationRecord {
  const migrateSource = migrationEnd(action, "source");
  const migrateTarget = migrationEnd(action, "target");
  const operationKey = `${recordedAs(action)}_${action.operation}_${action.intervalMs}`;
  return {
    id: operationKey,
    operation: action.operation,
    intervalMs: action.intervalMs,
    callId: -1,
    rc: OCF.pending,
    status: EXECUTION.pending,
    expectedRc: action.expectedRc,
    transitionKey: key,
    operationKey,
    ...(action.node === undefined ? {} : { onNode: action.node }),
    ...(action.digest === undefined ? {} : { digest: action.digest }),
    ...(migrateSource === undefined ? {} : { migrateSource }),
    ...(migrateTarget === undefined ? {} : { migrateTarget }),
  };
}

/** Adds the record unless the history already has one for the same request. */
function addRecord(
  history: readonly ResourceHistory[],
  action: PlanAction,
  added: OperationRecord,
): readonly ResourceHistory[] {
  const index = history.findIndex((entry) => entry.resource === recordedAs(action));
  const entry = history[index];
  if (entry === undefined) return [...history, newHistory(action, added)];
  if (entry.operations.some((known) => known.transitionKey === added.transitionKey)) return history;
  // Use the highest call id: a start in flight must not look older than the probe before it.
  const callId = 1 + Math.max(0, ...entry.operations.map((known) => known.callId));
  return history.with(index, { ...entry, operations: [...entry.operations, { ...added, callId }] });
}

function newHistory(action: PlanAction, added: OperationRecord): ResourceHistory {
  const agent = action.agent!;
  return {
    resource: recordedAs(action)!,
    agentClass: agent.class,
    ...(agent.provider === undefined ? {} : { agentProvider: agent.provider }),
    agentType: agent.type,
    operations: [added],
  };
}

function recordedAs(action: PlanAction): string | undefined {
  return action.recordedAs ?? action.resource;
}

/** Returns one message with the keys of the fencings in flight that the new plan omits, if any. */
export function unwantedFencings(
  inFlight: readonly InFlightAction[],
  { actions }: Pick<Plan, "actions">,
): { readonly kind: "fencing-unwanted"; readonly keys: readonly string[] }[] {
  const wanted = new Set(actions.flatMap(({ kind, node }) => (kind === "fence" ? [node] : [])));
  const keys = inFlight
    .filter(({ action }) => action.kind === "fence" && !wanted.has(action.node))
    .map(({ key }) => key);
  return keys.length === 0 ? [] : [{ kind: "fencing-unwanted", keys }];
}
