import { INFINITY_SCORE } from "../../model/definition/score.ts";
import { withThisColocations } from "../placement/colocation-lists.ts";
import { ACT } from "../state/action-flags.ts";
import { findByTask } from "../state/action-index.ts";
import type { Action, Resource } from "../state/entities.ts";
import { outermost } from "../state/resource-state.ts";
import { ROLE } from "../state/roles.ts";
import type { WorkingSet } from "../state/working-set.ts";

/** A resource that cannot be started or promoted blocks its mandatory colocation dependents. */

/** Called for every action that becomes unrunnable, so that its successors are updated. */
type Blocked = (action: Action) => void;

function block(
  ws: WorkingSet,
  resource: Resource,
  task: string,
  because: Resource,
  blocked?: Blocked,
): void {
  for (const action of resource.actions.tasks.get(task) ?? []) {
    if (!action.is(ACT.runnable)) continue;
    action.clear(ACT.runnable);
    action.because(`colocation with ${because.id}`);
    blockColocationDependents(ws, action, blocked);
    blocked?.(action);
  }
  for (const child of resource.children) block(ws, child, task, because, blocked);
}

/**
 * Whether the action was created only to complete an ordering, because a blocked resource has no
 * actions of its own. Such a resource may well be running, so its dependents are not blocked.
 */
function isPlaceholder(action: Action): boolean {
  return action.resource?.variant === "primitive" && action.is(ACT.optional) && !action.node;
}

/** If the action is a start or promote that cannot run, blocks those colocated with its resource. */
export function blockColocationDependents(ws: WorkingSet, action: Action, blocked?: Blocked): void {
  if (action.is(ACT.runnable)) return;
  const starting = action.task === "start";
  if (!starting && action.task !== "promote") return;
  if (!action.resource || isPlaceholder(action)) return;
  const resource = outermost(action.resource);
  for (const child of resource.children) {
    const same = findByTask(child.actions, action.task);
    if (!same || same.is(ACT.runnable)) return;
  }
  for (const colocation of withThisColocations(resource)) {
    if (colocation.score < INFINITY_SCORE) continue;
    if (!starting && colocation.primaryRole !== ROLE.promoted) continue;
    const task = colocation.dependentRole === ROLE.promoted ? "promote" : "start";
    block(ws, colocation.dependent, task, action.resource, blocked);
  }
}
