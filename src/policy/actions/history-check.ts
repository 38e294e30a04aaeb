import { ORDER } from "../state/action-flags.ts";
import { resourceAction } from "../state/action-index.ts";
import type { Node, Resource, ResourceTask } from "../state/entities.ts";
import { allHistories, type HistoryEntry, type NodeHistory } from "../state/history-entries.ts";
import { isAvailable } from "../state/nodes.ts";
import { addOrdering } from "../state/ordering.ts";
import type { ResourceConfig } from "../state/resource-config.ts";
import {
  followsContainer,
  isAnonymousClone,
  isClone,
  primitivesOf,
  topOf,
} from "../state/resource-state.ts";
import type { Work } from "../state/work.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { clearFailcount, scheduleCleanup } from "./cleanup.ts";
import { reschedule, scheduleCancel } from "./recurring.ts";
import { triggerUnfencing } from "./unfencing.ts";

/**
 * Checks the operation history for active recurring operations, and for operations whose definition
 * has changed since they ran.
 */

interface Bounds {
  /** Indexes of the last start (actual or implied) and of the last stop; -1 if there is none. */
  readonly start: number;
  readonly stop: number;
}

/** Finds where the resource's present run begins in a history. */
function boundsOf(entries: readonly HistoryEntry[]): Bounds {
  let start = -1;
  let stop = -1;
  let impliedByMonitor = -1;
  let impliedByRole = -1;
  entries.forEach(({ record }, i) => {
    if (record.operation === "stop" && record.status === 0) stop = i;
    else if (record.operation === "start" || record.operation === "migrate_from") start = i;
    else if (impliedByMonitor <= stop && record.operation === "monitor") {
      if (record.rc === 0 || record.rc === 8) impliedByMonitor = i;
    } else if (record.operation === "promote" || record.operation === "demote") impliedByRole = i;
  });
  if (start === -1) start = impliedByRole !== -1 ? impliedByRole : impliedByMonitor;
  return { start, stop };
}

/** Makes an optional action of every recurring operation that is running. */
export function* noteRecurring(ws: WorkingSet): Work {
  for (const top of ws.resources) {
    for (const resource of primitivesOf(top)) {
      for (const history of allHistories(resource.found.histories)) {
        if (!history.quiet) noteOn(ws, resource, history);
      }
    }
    yield 1;
  }
}

function noteOn(ws: WorkingSet, resource: Resource, history: NodeHistory): void {
  const { start, stop } = boundsOf(history.entries);
  const node = ws.nodes[history.nodeIndex]!;
  if (!node.online) return;
  history.entries.forEach(({ record }, i) => {
    if (start < stop && i <= stop) return;
    if (i < start || record.intervalMs === 0 || record.status === -1) return;
    resourceAction(ws, resource.task(record.operation, record.intervalMs), node, true);
  });
}

function agentChanged(config: ResourceConfig, history: NodeHistory): boolean {
  const now = config.agent;
  const then = history.agent;
  if (!now || now === then) return false;
  return (
    now.class !== then.class ||
    now.type !== then.type ||
    (now.provider ?? "") !== (then.provider ?? "")
  );
}

/** `holder` is the instance active on the node. Instances of an anonymous clone share a history. */
function checkAgent(
  ws: WorkingSet,
  resource: Resource,
  history: NodeHistory,
  holder: Resource | undefined,
): void {
  if (!agentChanged(resource.config, history)) return;
  const node = ws.nodes[history.nodeIndex]!;
  triggerUnfencing(ws, resource, node, "Device definition changed");
  const cleanup = scheduleCleanup(ws, resource, node, false);
  if (holder === undefined) {
    // A clone that was unique has left numbered histories, which other instances may own.
    if (cleanup && !resource.found.histories[node.index]) cleanup.recordedId = history.recordedId;
    return;
  }
  const stop = resourceAction(ws, holder.task("stop"), node, false);
  holder.found.startPending = true;
  holder.found.isOutdated = true;
  // Pacemaker deletes the history even if the stop cannot run. That loses the agent needed for the
  // stop, and the node would find the resource again.
  if (cleanup !== undefined) addOrdering(ws, stop, cleanup, ORDER.unrunnableFirstBlocks);
}

/** Returns "start" for operations whose parameters are compared with those of the start. */
function comparedTask(task: string, intervalMs: number): string {
  const likeStart = ["monitor", "migrate_from", "promote", "demote"].includes(task);
  return intervalMs === 0 && likeStart ? "start" : task;
}

function forceRestart(ws: WorkingSet, what: ResourceTask, node: Node): void {
  what.resource.found.isOutdated = true;
  const action = resourceAction(ws, what, undefined, false);
  action.reason = "resource definition change";
  triggerUnfencing(ws, what.resource, node, "Device parameters changed");
}

function scheduleReload(ws: WorkingSet, resource: Resource, node: Node): void {
  if (!resource.managed || resource.found.failed) return;
  if (resource.found.startPending) {
    resourceAction(ws, resource.task("stop"), node, false);
    return;
  }
  resource.actions.reload = true;
  const action = resourceAction(ws, resource.task("reload-agent"), node, false);
  action.because("resource definition change");
  const flags = ORDER.ordered | ORDER.nextCancelsFirst;
  addOrdering(ws, action, resource.task("stop"), flags);
  addOrdering(ws, action, resource.task("demote"), flags);
}

function isConfigured(config: ResourceConfig, task: string, intervalMs: number): boolean {
  return config.operations.some(
    (op) => op.name === task && op.intervalMs === intervalMs && op.enabled,
  );
}

/** Reacts to one recorded operation; true if its definition has changed. */
function checkOperation(
  ws: WorkingSet,
  resource: Resource,
  node: Node,
  entry: HistoryEntry,
  before: HistoryEntry | undefined,
): boolean {
  const { record } = entry;
  const { operation, intervalMs } = record;
  if (intervalMs > 0 && !isConfigured(resource.config, operation, intervalMs)) {
    if (ws.options.stopOrphanActions) {
      scheduleCancel(ws, resource.task(operation, intervalMs), node, "orphan");
    }
    return true;
  }
  const verdict = ws.services.compareDigest(resource, node, record, before?.record);
  if (verdict === "match") return false;
  const compared = resource.task(comparedTask(operation, intervalMs), intervalMs);
  if (verdict === "restart") {
    forceRestart(ws, compared, node);
  } else if (intervalMs > 0) {
    reschedule(ws, resource.task(operation, intervalMs), node);
  } else if (record.restartDigest !== undefined) {
    triggerUnfencing(ws, resource, node, "Device parameters changed (reload)");
    scheduleReload(ws, resource, node);
  } else {
    forceRestart(ws, compared, node);
  }
  return true;
}

function isSame({ record: a }: HistoryEntry, { record: b }: HistoryEntry): boolean {
  return a.operation === b.operation && a.intervalMs === b.intervalMs;
}

const CHECKED = new Set(["monitor", "start", "promote", "migrate_from"]);

/**
 * A demotion replaces the record of the start, and Pacemaker then only reschedules the monitor. Here a monitor keeps
 * the parameters of the start, so the instance of an agent that can reload would never get the new ones.
 */
function isChecked({ record }: HistoryEntry): boolean {
  if (record.operation === "demote") return record.restartDigest !== undefined;
  return CHECKED.has(record.operation);
}

function checkHistory(
  ws: WorkingSet,
  resource: Resource,
  history: NodeHistory,
  sharers: readonly Resource[],
): void {
  const { entries } = history;
  const node = ws.nodes[history.nodeIndex]!;
  if (resource.found.orphan) {
    if (!isAnonymousClone(topOf(resource))) scheduleCleanup(ws, resource, node, false);
    return;
  }
  const active = resource.found.runningOn.includes(node);
  const holder = active ? resource : sharers.find((each) => each.found.runningOn.includes(node));
  checkAgent(ws, resource, history, holder);
  if (!active) return;
  const { start, stop } = boundsOf(entries);
  if (start < stop) return;
  entries.forEach((entry, i) => {
    if (i < start) return;
    const { operation, intervalMs } = entry.record;
    if (intervalMs > 0 && (resource.maintenance || node.maintenance)) {
      scheduleCancel(ws, resource.task(operation, intervalMs), node, "maintenance mode");
    } else if (intervalMs > 0 || isChecked(entry)) {
      const before = entries.find((each, at) => at >= start && at < i && isSame(each, entry));
      if (followsContainer(resource.config)) {
        ws.lateChecks.push({ resource, node, entry, before, isLastFailure: false });
      } else {
        checkActive(ws, resource, node, entry, before);
      }
    }
  });
}

function checkActive(
  ws: WorkingSet,
  resource: Resource,
  node: Node,
  entry: HistoryEntry,
  before: HistoryEntry | undefined,
): void {
  const changed = checkOperation(ws, resource, node, entry, before);
  if (changed && ws.services.ownFailcount(resource, node).count !== 0) {
    clearFailcount(ws, resource, node, "action definition changed");
  }
}

/**
 * Runs the checks deferred until after assignment, for connections whose address is the container's
 * host.
 */
export function checkLate(ws: WorkingSet): void {
  for (const { resource, node, entry, before, isLastFailure } of ws.lateChecks) {
    if (!isLastFailure) {
      checkActive(ws, resource, node, entry, before);
      continue;
    }
    const verdict = ws.services.compareDigest(resource, node, entry.record);
    if (verdict === "match" || verdict === "unknown") continue;
    clearFailcount(ws, resource, node, "resource parameters have changed");
  }
}

/**
 * Indexes the primitives that may share a history by the ids under which they may be recorded.
 * After a bundle has shrunk, the instance in a surplus replica has the same recorded id as the
 * others.
 */
function byRecordedId(ws: WorkingSet): Map<string, Resource[]> {
  const index = new Map<string, Resource[]>();
  const add = (id: string, resource: Resource): void => {
    const list = index.get(id);
    if (list) list.push(resource);
    else index.set(id, [resource]);
  };
  for (const top of ws.resources) {
    if (!isClone(top) && top.variant !== "bundle" && !top.found.orphan) continue;
    for (const resource of primitivesOf(top)) {
      add(resource.id, resource);
      if (resource.found.historyId !== undefined && resource.found.historyId !== resource.id) {
        add(resource.found.historyId, resource);
      }
    }
  }
  return index;
}

/** Compares every history on a usable node with the present definition. */
export function* checkHistories(ws: WorkingSet): Work {
  const index = byRecordedId(ws);
  for (const top of ws.resources) {
    for (const owner of primitivesOf(top)) {
      for (const history of allHistories(owner.found.histories)) {
        const { recordedId } = history;
        const node = ws.nodes[history.nodeIndex]!;
        if (!node.maintenance && !isAvailable(node)) continue;
        const alone = recordedId === owner.id && !isClone(top);
        const others = alone ? undefined : index.get(recordedId);
        if (others === undefined) checkHistory(ws, owner, history, []);
        else for (const resource of others) checkHistory(ws, resource, history, others);
      }
      yield 5;
    }
  }
}
