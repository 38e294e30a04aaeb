import { ACT, Action, ORDER } from "./action.ts";
import { actionsInSlot, orderActions, resourceAction } from "./actions.ts";
import { orderAcrossReleasedAddresses } from "./address-gaps.ts";
import { blockColocationDependents } from "./colocation-block.ts";
import { breakInvalidOrderings } from "./graph-inputs.ts";
import { updateAllActions } from "./ordering-update.ts";
import { orderProbes } from "./probe-ordering.ts";
import type { Resource } from "./resource.ts";
import { roleOf } from "./resource-state.ts";
import type { ResourceTask } from "./resource-task.ts";
import type { Work } from "./work.ts";
import { ROLE, type WorkingSet } from "./working-set.ts";

/**
 * Orderings between actions that may not exist yet. They are collected by resource and task while
 * constraints are read and actions made, and turned into links once all actions are known.
 */

/** Notes an ordering; for migratable resources also what it means for their migration. */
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

function isAncestor(resource: Resource, of: Resource): boolean {
  for (let parent = of.parent; parent; parent = parent.parent) if (parent === resource) return true;
  return false;
}

/** What an ordering of starts and stops means for a live migration of either. */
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

/** The actions that there are at an end of an ordering. */
export function actionsAt(end: Action | ResourceTask): readonly Action[] {
  return end instanceof Action ? [end] : actionsInSlot(end.resource.actions, end.slot);
}

/** The firsts of an ordering from a task. One that should exist but doesn't is made, and cannot run. */
function firstActions(
  ws: WorkingSet,
  first: ResourceTask,
  next: Resource | undefined,
): readonly Action[] {
  const { resource, task } = first;
  const found = actionsInSlot(resource.actions, first.slot);
  if (found.length > 0 || resource === next) return found;
  if (task === "stop" && roleOf(resource, true) === ROLE.stopped) return found;
  if (task === "demote" && roleOf(resource, true) === ROLE.unpromoted) return found;
  return [resourceAction(ws, first, undefined, true)];
}

/** Turns the collected orderings into links, and lets them have their effect on the actions. */
export function* applyOrderings(ws: WorkingSet): Work {
  orderAcrossReleasedAddresses(ws);
  yield* linkOrderings(ws);
  for (let i = ws.actions.length - 1; i >= 0; i--) blockColocationDependents(ws, ws.actions[i]!);
  yield ws.actions.length / 100;
  yield* orderProbes(ws);
  yield* updateAllActions(ws);
  breakInvalidOrderings(ws);
  yield ws.actions.length / 50;
}

/** A yield for each would cost as much as most do. */
const ORDERINGS_PER_SLICE = 100;

function* linkOrderings(ws: WorkingSet): Work {
  let done = 0;
  for (const ordering of ws.orderings) {
    if (++done % ORDERINGS_PER_SLICE === 0) yield ORDERINGS_PER_SLICE / 20;
    const { first, next } = ordering;
    const firsts = first instanceof Action ? [first] : firstActions(ws, first, next.resource);
    const nexts = actionsAt(next);
    for (const each of firsts) for (const other of nexts) link(each, other, ordering.flags);
  }
}

function link(first: Action, next: Action, flags: number): void {
  const aborts = first.is(ACT.migrationAbort) && first.resource === next.resource;
  orderActions(first, next, aborts ? flags & ~ORDER.firstImpliesNext : flags);
}
