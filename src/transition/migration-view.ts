import type {
  ClusterStatus,
  NodeStatus,
  ResourceHistory,
} from "../model/cluster/cluster-status.ts";
import { migrationEnd } from "./flight-table.ts";
import type { InFlightAction } from "./transition-events.ts";

/** The input for planning while live migrations are in progress. */
export interface MigrationView {
  readonly status: ClusterStatus;
  readonly inFlight: readonly InFlightAction[];
}

/**
 * Presents every step of a live migration in flight as a pending migrate_to, with the resource
 * still on the source. A plan made meanwhile then leaves its dependents alone, and migrates it
 * again if the target has changed. A partial migration would instead be stopped on both nodes, as
 * in Pacemaker (pcmk_sched_primitive.c, "no longer migrate").
 */
export function viewMigrations(
  status: ClusterStatus,
  inFlight: readonly InFlightAction[],
): MigrationView {
  const members = new Set(status.nodes.filter(({ member }) => member).map(({ name }) => name));
  let nodes = status.nodes;
  const shown = inFlight.map((flight) => {
    const { action } = flight;
    const target = flight.migrationTarget ?? migrationEnd(action, "target");
    const source = action.operation === "stop" ? action.node : migrationEnd(action, "source");
    if (source === undefined || target === undefined || !members.has(source)) return flight;
    nodes = nodes.map((node) => {
      if (node.name === source) return withHistory(node, action.resource, withoutMigration);
      if (node.name !== target) return node;
      return withHistory(node, action.resource, (entry) => beforeMigration(entry, source));
    });
    const meta = { ...action.meta, migrate_source: source, migrate_target: target };
    return { ...flight, action: { ...action, operation: "migrate_to", node: source, meta } };
  });
  return { status: nodes === status.nodes ? status : { ...status, nodes }, inFlight: shown };
}

function withHistory(
  node: NodeStatus,
  resource: string | undefined,
  change: (entry: ResourceHistory) => ResourceHistory,
): NodeStatus {
  const history = node.history.map((entry) =>
    entry.resource === resource ? change(entry) : entry,
  );
  return { ...node, history };
}

function withoutMigration(entry: ResourceHistory): ResourceHistory {
  const isOther = ({ operation, status }: ResourceHistory["operations"][number]) =>
    operation !== "migrate_to" && !(operation === "stop" && status === -1);
  return { ...entry, operations: entry.operations.filter(isOther) };
}

/** Returns the target's history from before the migration. */
function beforeMigration(entry: ResourceHistory, source: string): ResourceHistory {
  const arrival = entry.operations.find(
    ({ operation, migrateSource }) => operation === "migrate_from" && migrateSource === source,
  );
  if (arrival === undefined) return entry;
  const operations = entry.operations.filter(({ callId }) => callId < arrival.callId);
  return { ...entry, operations };
}
