import { EXECUTION, OCF } from "../../model/agents/exit-code.ts";
import type { OperationRecord } from "../../model/cluster/cluster-status.ts";
import { ROLE } from "../state/roles.ts";
import { addRunning } from "./active.ts";
import { compareRecords } from "./history-index.ts";
import type { HistoryState, HistoryTools } from "./history-state.ts";

/**
 * A live migration in the history. A complete one consists of migrate_to on the source,
 * migrate_from on the target and stop on the source. It is "partial" if migrate_from is missing,
 * and "dangling" if only the stop is. Either node's history may have been cleared meanwhile.
 */
interface Migration {
  readonly source: string;
  readonly target: string;
}

function migrationOf(record: OperationRecord): Migration | undefined {
  const { migrateSource: source, migrateTarget: target } = record;
  return source === undefined || target === undefined ? undefined : { source, target };
}

/** Returns the migration if its `end` is the node that recorded it; otherwise adds a notice. */
function checkedMigration(
  tools: HistoryTools,
  state: HistoryState,
  record: OperationRecord,
  end: "source" | "target",
): Migration | undefined {
  const migration = migrationOf(record);
  if (migration?.[end].toLowerCase() === state.node.name.toLowerCase()) return migration;
  const message = `history entry ${record.id} on ${state.node.name} has an invalid migration source or target`;
  tools.ws.notice("warn", "bad-migration", message);
  return undefined;
}

function find(
  tools: HistoryTools,
  resource: string,
  operation: string,
  node: string,
  accept: (record: OperationRecord) => boolean,
): OperationRecord | undefined {
  const operations = tools.index.operations(resource, node);
  return operations.find((each) => each.operation === operation && accept(each));
}

/** Whether this half of a migration ran on the node. */
function happenedOn(event: OperationRecord, node: string): boolean {
  const at = event.operation === "migrate_to" ? event.migrateSource : event.migrateTarget;
  return at?.toLowerCase() === node.toLowerCase();
}

/** Any start, stop or migration on the node that is newer than the event. */
function newerAction(
  tools: HistoryTools,
  resource: string,
  node: string,
  event: OperationRecord | undefined,
): boolean {
  if (event === undefined) return false;
  return tools.index
    .operations(resource, node)
    .some(
      (each) =>
        each !== event &&
        /^(start|stop|migrate_to|migrate_from)$/.test(each.operation) &&
        compareRecords(each, event, happenedOn(event, node)) > 0,
    );
}

/** Whether the node has a newer action, or a newer monitor that found the resource stopped. */
function newerState(
  tools: HistoryTools,
  resource: string,
  node: string,
  migrateTo: OperationRecord | undefined,
  migrateFrom: OperationRecord | undefined,
): boolean {
  let event = migrateFrom ?? migrateTo;
  // Call ids are more reliable than times, so prefer the event on the same node.
  const onSource = node.toLowerCase() === event?.migrateSource?.toLowerCase();
  if (migrateTo !== undefined && onSource) event = migrateTo;
  if (event === undefined) return false;
  if (newerAction(tools, resource, node, event)) return true;
  const monitor = find(tools, resource, "monitor", node, () => true);
  const absent = monitor?.rc === OCF.notRunning && monitor.status === EXECUTION.done;
  return absent && compareRecords(monitor, event, happenedOn(event, node)) > 0;
}

/** After a successful migrate_to, later events determine where the resource runs. */
export function migrateToSucceeded(
  tools: HistoryTools,
  state: HistoryState,
  record: OperationRecord,
): void {
  const { resource, node } = state;
  const migration = checkedMigration(tools, state, record, "source");
  if (migration === undefined) return;
  const { source, target } = migration;
  const sourceNewer = newerAction(tools, resource.id, source, record);
  const migrateFrom = find(
    tools,
    resource.id,
    "migrate_from",
    target,
    (each) => each.migrateSource === source,
  );
  if (migrateFrom !== undefined && sourceNewer) return;
  const targetNewer = newerState(tools, resource.id, target, record, migrateFrom);
  if (sourceNewer && targetNewer) return;
  const fromStatus = migrateFrom?.status ?? EXECUTION.pending;
  if (migrateFrom?.rc === OCF.success && fromStatus === EXECUTION.done) {
    resource.found.role = ROLE.stopped;
    resource.found.danglingMigrations.unshift(node);
    return;
  }
  resource.found.role = ROLE.started;
  const targetNode = tools.ws.nodeByName.get(target);
  const activeOnTarget = !targetNewer && targetNode?.online === true;
  if (fromStatus !== EXECUTION.pending) {
    if (activeOnTarget) addRunning(tools.ws, resource, targetNode, true);
    else mustRecover(state);
  } else if (targetNode?.online && tools.index.isUnknown(resource.id, target)) {
    // The target's history was cleared, so a probe will determine the state.
  } else if (activeOnTarget) {
    continuePartial(tools, state, source, target);
  } else if (!sourceNewer) mustRecover(state);
}

/** The migration may continue, if the same target is chosen again. */
function continuePartial(
  tools: HistoryTools,
  { resource }: HistoryState,
  source: string,
  target: string,
): void {
  const sourceNode = tools.ws.nodeByName.get(source);
  const targetNode = tools.ws.nodeByName.get(target)!;
  addRunning(tools.ws, resource, targetNode, false);
  if (!sourceNode?.online) return;
  resource.found.partialMigrationTarget = targetNode;
  resource.found.partialMigrationSource = sourceNode;
}

function mustRecover({ resource }: HistoryState): void {
  resource.found.failed = true;
  resource.found.stopIfFailed = true;
  resource.config.allowMigrate = false;
}

/** After a failed migrate_to, the resource may be active on both nodes. */
export function migrateToFailed(
  tools: HistoryTools,
  state: HistoryState,
  record: OperationRecord,
): void {
  const { resource, node } = state;
  const migration = checkedMigration(tools, state, record, "source");
  if (migration === undefined) return;
  const { source, target } = migration;
  resource.found.role = ROLE.started;
  const half = find(
    tools,
    resource.id,
    "migrate_from",
    target,
    (each) => each.migrateSource === source,
  );
  const event = half !== undefined && hasSucceeded(half) ? half : undefined;
  const known = !tools.index.isUnknown(resource.id, target);
  if (known && !newerState(tools, resource.id, target, record, event)) {
    const targetNode = tools.ws.nodeByName.get(target);
    if (targetNode?.online) addRunning(tools.ws, resource, targetNode, false);
  } else if (!newerAction(tools, resource.id, source, record)) {
    resource.found.danglingMigrations.unshift(node);
  }
}

/** After a failed migrate_from, the resource may still be active on the source. */
export function migrateFromFailed(
  tools: HistoryTools,
  state: HistoryState,
  record: OperationRecord,
): void {
  const { resource } = state;
  const migration = checkedMigration(tools, state, record, "target");
  if (migration === undefined) return;
  const { source, target } = migration;
  resource.found.role = ROLE.started;
  const half = find(
    tools,
    resource.id,
    "migrate_to",
    source,
    (each) => each.migrateTarget === target,
  );
  const event = half !== undefined && hasSucceeded(half) ? half : undefined;
  if (tools.index.isUnknown(resource.id, source)) return;
  if (newerState(tools, resource.id, source, event, record)) return;
  const sourceNode = tools.ws.nodeByName.get(source);
  if (sourceNode?.online) addRunning(tools.ws, resource, sourceNode, true);
}

function hasSucceeded({ rc, status }: OperationRecord): boolean {
  return rc === OCF.success && status === EXECUTION.done;
}
