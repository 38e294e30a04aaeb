import { ACT, ORDER } from "../state/action-flags.ts";
import { actionsInSlot, orderActions, resourceAction } from "../state/action-index.ts";
import { Action, type Resource, type ResourceTask } from "../state/entities.ts";
import { actionsAt } from "../state/ordering.ts";
import { roleOf } from "../state/resource-state.ts";
import { ROLE } from "../state/roles.ts";
import type { Work } from "../state/work.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { orderAcrossReleasedAddresses } from "./address-gaps.ts";
import { blockColocationDependents } from "./colocation-block.ts";
import { breakInvalidOrderings } from "./graph-inputs.ts";
import { updateAllActions } from "./ordering-update.ts";
import { orderProbes } from "./probe-ordering.ts";

/** Turns the recorded orderings into links and propagates their effects. `addLinks` sees the former. */
export function* applyOrderings(ws: WorkingSet, addLinks?: () => void): Work {
  orderAcrossReleasedAddresses(ws);
  yield* linkOrderings(ws);
  addLinks?.();
  for (let i = ws.actions.length - 1; i >= 0; i--) blockColocationDependents(ws, ws.actions[i]!);
  yield ws.actions.length / 100;
  yield* orderProbes(ws);
  yield* updateAllActions(ws);
  breakInvalidOrderings(ws);
  yield ws.actions.length / 50;
}

/** Yielding after every ordering would cost as much as the work itself. */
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

/** Returns the actions for an ordering's first task. A missing action is created as unrunnable. */
function firstActions(
  ws: WorkingSet,
  first: ResourceTask,
  next: Resource | undefined,
): readonly Action[] {
  const { resource, task } = first;
  const found = actionsInSlot(resource.actions, first.slot);
  if (found.length > 0 || resource === next) return found;
  if (task === "stop" && roleOf(resource, true) === ROLE.stopped) return found;
  if (task === "demote" && needsNoDemote(resource)) return found;
  return [resourceAction(ws, first, undefined, true)];
}

/**
 * In a partly promoted group, Pacemaker gives the other members an unrunnable demote. The end of the group's demotion
 * then drops out of the graph, and another instance is promoted without waiting for it.
 */
function needsNoDemote(resource: Resource): boolean {
  const { parent } = resource;
  const role = roleOf(resource, true);
  if (role === ROLE.unpromoted) return true;
  if (role === ROLE.promoted || parent?.variant !== "group") return false;
  return roleOf(parent, true) === ROLE.promoted;
}

function link(first: Action, next: Action, flags: number): void {
  const aborts = first.is(ACT.migrationAbort) && first.resource === next.resource;
  orderActions(first, next, aborts ? flags & ~ORDER.firstImpliesNext : flags);
}
