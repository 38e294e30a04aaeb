import { ACT, ORDER } from "./action-flags.ts";
import type { NoQuorumPolicy } from "./engine-options.ts";
import {
  Action,
  type Node,
  type Resource,
  type ResourceActions,
  type ResourceTask,
} from "./entities.ts";
import { canFence, fenceNode } from "./fencing-need.ts";
import { isActive, isActiveOnlyByFailedProbe } from "./resource-state.ts";
import { ROLE } from "./roles.ts";
import type { WorkingSet } from "./working-set.ts";

/**
 * Creating and finding actions. Pacemaker looks actions up by scanning lists; here every resource
 * has an index by slot and by task, so that a lookup does not grow with the number of probes.
 */

const NONE: readonly Action[] = [];

/** Every action of a resource with this slot, oldest first. */
export function actionsInSlot(actions: ResourceActions, slot: string): readonly Action[] {
  return actions.slots.get(slot) ?? NONE;
}

/** As `actionsInSlot`, limited to a node; an action without a node is given this one. */
export function actionsInSlotOn(
  actions: ResourceActions,
  slot: string,
  node: Node,
): readonly Action[] {
  const found: Action[] = [];
  for (const action of actionsInSlot(actions, slot)) {
    action.node ??= node;
    if (action.node === node) found.push(action);
  }
  return found;
}

/** Like `actionsInSlot`, limited to actions that already have this node. */
export function actionsExactly(
  actions: ResourceActions,
  slot: string,
  node: Node,
): readonly Action[] {
  const all = actionsInSlot(actions, slot);
  return all.length === 0 ? all : all.filter((action) => action.node === node);
}

/** The newest action with a task, on a node if one is given. */
export function findByTask(
  actions: ResourceActions,
  task: string,
  node?: Node,
): Action | undefined {
  const all = actions.tasks.get(task);
  if (all === undefined) return undefined;
  if (node === undefined) return all[all.length - 1];
  for (let i = all.length - 1; i >= 0; i--) if (all[i]!.node === node) return all[i];
  return undefined;
}

/** The newest action in a slot. */
export function findBySlot(actions: ResourceActions, slot: string): Action | undefined {
  const all = actions.slots.get(slot);
  return all?.[all.length - 1];
}

/** Returns the precondition of a start or promote. Other actions have none. */
export function requirementOf(action: Action): "nothing" | "quorum" | "fencing" {
  const resource = action.resource;
  if (!resource || (action.task !== "start" && action.task !== "promote")) return "nothing";
  if (resource.config.needsFencing) return "fencing";
  return resource.config.needsQuorum ? "quorum" : "nothing";
}

function addToIndex(index: Map<string, Action[]>, key: string, action: Action): void {
  const list = index.get(key);
  if (list) list.push(action);
  else index.set(key, [action]);
}

function findExisting(
  actions: ResourceActions,
  slot: string,
  node: Node | undefined,
): Action | undefined {
  const all = actions.slots.get(slot);
  if (!all) return undefined;
  if (!node) return all[0];
  for (const action of all) {
    action.node ??= node;
    if (action.node === node) return action;
  }
  return undefined;
}

/** Moves an action to another task (a recurring operation becomes its own cancellation). */
export function retask(action: Action, task: string): void {
  if (action.task === task || !action.resource) return;
  const index = action.resource.actions.tasks;
  const old = index.get(action.task);
  if (old) old.splice(old.indexOf(action), 1);
  if (old?.length === 0) index.delete(action.task);
  action.task = task;
  addToIndex(index, task, action);
}

/**
 * Finds or creates the action for a task on a node. Requesting a required action makes an existing
 * optional one required, but not the reverse. Non-recurring actions of an unmanaged resource are
 * always optional.
 */
export function resourceAction(
  ws: WorkingSet,
  what: ResourceTask,
  node: Node | undefined,
  optional: boolean,
): Action {
  const { resource, task, intervalMs, slot } = what;
  const { actions } = resource;
  let action = findExisting(actions, slot, node);
  if (!action) {
    const flags =
      ACT.runnable | (optional ? ACT.optional : 0) | (task === "lrm_delete" ? ACT.onDc : 0);
    action = new Action(ws.actions.length, what, node, flags);
    ws.actions.push(action);
    actions.all.push(action);
    addToIndex(actions.slots, slot, action);
    addToIndex(actions.tasks, task, action);
  }
  if (action.node && !action.is(ACT.pseudo) && !resource.managed && intervalMs === 0) {
    action.set(ACT.optional);
  } else if (!optional) {
    action.clear(ACT.optional);
  }
  updateRunnable(ws, resource, action);
  return action;
}

function updateRunnable(ws: WorkingSet, resource: Resource, action: Action): void {
  if (action.is(ACT.pseudo)) return;
  const node = action.node;
  const onDc = action.is(ACT.onDc);
  if (!node) {
    action.clear(ACT.runnable);
  } else if (!onDc && !node.online && (node.kind !== "guest" || node.remoteRequiresReset)) {
    action.clear(ACT.runnable);
    if (resource.managed && action.task === "stop" && !node.unclean) {
      fenceNode(ws, node, "stop is unrunnable");
    }
  } else if (!onDc && node.pending) {
    action.clear(ACT.runnable);
  } else if (requirementOf(action) === "nothing") {
    action.reason = undefined;
    if (node.kind === "guest" && !canFence(ws, node)) action.clear(ACT.runnable);
    else action.set(ACT.runnable);
  } else {
    applyQuorum(ws, resource, action);
  }
}

function quorumPolicyFor(ws: WorkingSet, resource: Resource): NoQuorumPolicy {
  const policy = ws.options.noQuorumPolicy;
  if (ws.quorate) return "ignore";
  if (policy !== "demote") return policy;
  if (resource.found.role !== ROLE.promoted && resource.found.role !== ROLE.unpromoted)
    return "stop";
  if (resource.assignment.nextRole > ROLE.unpromoted) {
    resource.assignment.nextRole = ROLE.unpromoted;
  }
  return "ignore";
}

function applyQuorum(ws: WorkingSet, resource: Resource, action: Action): void {
  const policy = quorumPolicyFor(ws, resource);
  if (policy === "stop") {
    action.clear(ACT.runnable);
    action.reason = "no quorum";
  } else if (policy === "freeze") {
    const isHere =
      isActive(resource, true) && !(ws.wary && isActiveOnlyByFailedProbe(resource.found));
    if (!isHere || resource.assignment.nextRole > resource.found.role) {
      action.clear(ACT.runnable);
      action.reason = "quorum freeze";
    }
  } else {
    action.set(ACT.runnable);
  }
}

/** Finds or creates a pseudo-action of a group, clone or bundle. */
export function pseudoAction(
  ws: WorkingSet,
  resource: Resource,
  task: string,
  optional: boolean,
  runnable: boolean,
): Action {
  const action = resourceAction(ws, resource.task(task), undefined, optional);
  action.set(ACT.pseudo);
  if (runnable) action.set(ACT.runnable);
  return action;
}

/** Finds or creates an action without a resource, such as fencing or shutdown. */
export function clusterAction(
  ws: WorkingSet,
  key: string,
  task: string,
  node: Node | undefined,
  optional: boolean,
): Action {
  let action = ws.singletons.get(key);
  if (!action) {
    const flags = ACT.runnable | (optional ? ACT.optional : 0);
    const what = { resource: undefined, task, intervalMs: 0, slot: key };
    action = new Action(ws.actions.length, what, node, flags);
    ws.actions.push(action);
    ws.singletons.set(key, action);
  } else if (!optional) {
    action.clear(ACT.optional);
  }
  return action;
}

/** Finds or creates a pseudo-action without a resource. */
export function clusterPseudoAction(ws: WorkingSet, key: string): Action {
  const known = ws.singletons.get(key);
  if (known) return known;
  const action = clusterAction(ws, key, key, undefined, true);
  action.set(ACT.pseudo | ACT.runnable);
  return action;
}

/** Returns the combined flags of all links between two actions, scanning only the shorter list. */
function linksBetween(first: Action, next: Action): number {
  let after = first.firstAfter;
  let before = next.firstBefore;
  let fromFirst = 0;
  let fromNext = 0;
  while (after && before) {
    if (after.next === next) fromFirst |= after.flags;
    if (before.first === first) fromNext |= before.flags;
    after = after.newerAfter;
    before = before.newerBefore;
  }
  return after ? fromNext : fromFirst;
}

/**
 * Orders two actions and returns true if a link was added. As in Pacemaker, an ordering that shares
 * a flag with an existing link is ignored.
 */
export function orderActions(
  first: Action | undefined,
  next: Action | undefined,
  flags: number,
): boolean {
  if (!first || !next || first === next || flags === ORDER.none) return false;
  if ((linksBetween(first, next) & flags) !== 0) return false;
  first.orderBefore(next, flags);
  return true;
}
