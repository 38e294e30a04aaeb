import { ORDER } from "./action-flags.ts";
import { actionsInSlot } from "./action-index.ts";
import { Action, type ResourceTask } from "./entities.ts";
import { isAncestor } from "./resource-state.ts";
import type { WorkingSet } from "./working-set.ts";

/**
 * Orderings between actions that may not exist yet. They are collected by resource and task while
 * constraints are read and actions made, and turned into links once all actions are known.
 */

/** Records an ordering, and the orderings that it implies for live migrations. */
export function addOrdering(
  ws: WorkingSet,
  first: Action | ResourceTask,
  next: Action | ResourceTask,
  flags: number,
): void {
  ws.orderings.push({ first, next, flags });
  const [a, b] = [first.resource, next.resource];
  if (a && b && a !== b && (a.config.allowMigrate || b.config.allowMigrate)) {
    orderMigrations(ws, a.task(first.task), b.task(next.task));
  }
}

/** Derives the orderings of live migrations from an ordering of starts or stops. */
function orderMigrations(ws: WorkingSet, first: ResourceTask, next: ResourceTask): void {
  const [a, b] = [first.resource, next.resource];
  if (isAncestor(a, b) || isAncestor(b, a)) return;
  const flags = ORDER.ordered | (a.config.allowMigrate ? ORDER.ifFirstUnmigratable : 0);
  const push = (taskA: string, taskB: string, how: number): void => {
    ws.orderings.push({ first: a.task(taskA), next: b.task(taskB), flags: how });
  };
  const partial = b.found.partialMigrationTarget !== undefined;
  if (first.task === "start" && next.task === "start") {
    if (a.config.allowMigrate && b.config.allowMigrate)
      push("migrate_from", "migrate_to", ORDER.ordered);
    if (b.config.allowMigrate) push("start", "migrate_to", flags);
  } else if (!b.config.allowMigrate) {
    return;
  } else if (first.task === "stop" && next.task === "stop") {
    push("stop", "migrate_to", flags);
    if (partial) push("stop", "migrate_from", flags);
  } else if (first.task === "promote" && next.task === "start") {
    push("promote", "migrate_to", ORDER.ordered);
  } else if (first.task === "demote" && next.task === "stop") {
    push("demote", "migrate_to", ORDER.ordered);
    if (partial) push("demote", "migrate_from", ORDER.ordered);
  }
}

/** Returns the existing actions for one end of an ordering. */
export function actionsAt(end: Action | ResourceTask): readonly Action[] {
  return end instanceof Action ? [end] : actionsInSlot(end.resource.actions, end.slot);
}
