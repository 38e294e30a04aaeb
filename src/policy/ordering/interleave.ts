import { assignResource } from "../placement/assign.ts";
import { compatibleInstance } from "../placement/instance-match.ts";
import { ACT, ORDER } from "../state/action-flags.ts";
import { findByTask, orderActions } from "../state/action-index.ts";
import type { Action, Node, Resource } from "../state/entities.ts";
import { instancesOf, isCollective } from "../state/resource-state.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { actionFlags, instanceTask } from "./collective-flags.ts";
import { type Effect, FIRST_CHANGED, NEXT_CHANGED } from "./ordering-effects.ts";

/**
 * Applies orderings to the instances of a clone or bundle: to all of them or, with `interleave`,
 * only between instances that share a node.
 */

/** The part of `OrderingUpdater` that applies an ordering to instances. */
interface Updater {
  readonly ws: WorkingSet;
  update(first: Action, next: Action, effect: Effect): number;
  updatePair(first: Action, next: Action, effect: Effect): number;
  enqueueAfter(action: Action): void;
}

const ON_CONTENT = new Set(["promote", "promoted", "demote", "demoted"]);

/**
 * Finds an instance's action. In a bundle, the task selects the container or the contained
 * resource.
 */
function instanceAction(
  action: Action,
  instance: Resource,
  task: string,
  node: Node | undefined,
  isFirst: boolean,
): Action | undefined {
  const inside = isFirst
    ? action.task !== "stop" && action.task !== "stopped"
    : ON_CONTENT.has(action.task);
  const content = inside ? instance.replica?.child : undefined;
  return content ? findByTask(content.actions, task) : findByTask(instance.actions, task, node);
}

function canInterleave(first: Action, next: Action): boolean {
  const a = first.resource;
  const b = next.resource;
  if (!a || !b || a === b || !isCollective(a) || !isCollective(b)) return false;
  const down = next.task === "stop" || next.task === "demote";
  return down ? a.cloneConfig.interleave : b.cloneConfig.interleave;
}

/** A mandatory ordering keeps an instance from running if it has no partner to interleave with. */
function unassignIfMandatory(
  ws: WorkingSet,
  instance: Resource,
  type: number,
  current: boolean,
): boolean {
  if (current) return false;
  if (!(type & (ORDER.unrunnableFirstBlocks | ORDER.firstImpliesNext))) return false;
  return assignResource(ws, instance, undefined, true, true);
}

function updateInterleaved(updater: Updater, first: Action, next: Action, effect: Effect): number {
  const { type, node } = effect;
  const current = first.task === "stopped" || first.task === "demoted";
  const firstTask = instanceTask(first);
  let changed = 0;
  for (const instance of instancesOf(next.resource!)) {
    const partner = compatibleInstance(updater.ws, instance, first.resource!, { current });
    if (!partner) {
      if (unassignIfMandatory(updater.ws, instance, type, current)) changed |= NEXT_CHANGED;
      continue;
    }
    const a = instanceAction(first, partner, firstTask, node, true);
    const b = a && instanceAction(next, instance, next.task, node, false);
    if (!a || !b) continue;
    if (orderActions(a, b, type)) changed |= FIRST_CHANGED | NEXT_CHANGED;
    changed |= updater.update(a, b, { ...effect, firstFlags: actionFlags(a, node) });
  }
  return changed;
}

/** Applies an ordering to the pseudo-action of a clone or bundle and to its instances. */
export function updateInstances(
  updater: Updater,
  first: Action,
  next: Action,
  effect: Effect,
): number {
  if (!next.resource) return 0;
  if (canInterleave(first, next)) return updateInterleaved(updater, first, next, effect);
  const { node } = effect;
  let changed = updater.updatePair(first, next, effect);
  for (const instance of instancesOf(next.resource)) {
    const same = findByTask(instance.actions, next.task, node);
    if (!same || !(actionFlags(same, node) & ACT.runnable)) continue;
    const ofSame = updater.update(first, same, effect);
    if (ofSame & NEXT_CHANGED) updater.enqueueAfter(same);
    changed |= ofSame;
  }
  return changed;
}
