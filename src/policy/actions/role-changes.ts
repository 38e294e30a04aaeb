import { nodeProblem, whyStopped } from "../explain/reason-text.ts";
import { ACT, ORDER } from "../state/action-flags.ts";
import { actionsExactly, orderActions, resourceAction } from "../state/action-index.ts";
import type { Assignment, Node, Resource } from "../state/entities.ts";
import { activeNode } from "../state/resource-state.ts";
import { ROLE, type RoleRank } from "../state/roles.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { scheduleCleanup } from "./cleanup.ts";
import { abortDanglingMigration, canMigrate, createMigrationActions } from "./migration.ts";
import { createRecurringActions } from "./recurring.ts";
import { isUnfenced, orderAfterUnfencing, unfenceAction } from "./unfencing.ts";

/**
 * Takes a primitive from its current role and node to the planned ones, with one action per step:
 *
 *   Stopped --start--> Started/Unpromoted --promote--> Promoted
 *   Promoted --demote--> Unpromoted/Started --stop--> Stopped
 */

type Step = (ws: WorkingSet, resource: Resource, node: Node | undefined, optional: boolean) => void;

/** The next role on the way from one to another. */
function nextRoleOnWay(from: RoleRank, to: RoleRank): RoleRank {
  switch (from) {
    case ROLE.unknown:
      return to === ROLE.unknown ? ROLE.unknown : ROLE.stopped;
    case ROLE.stopped:
      if (to <= ROLE.stopped) return ROLE.stopped;
      return to === ROLE.started ? ROLE.started : ROLE.unpromoted;
    case ROLE.started:
      return to <= ROLE.stopped ? ROLE.stopped : to;
    case ROLE.unpromoted:
      return to >= ROLE.unpromoted ? to : ROLE.stopped;
    case ROLE.promoted:
      if (to === ROLE.unknown) return ROLE.stopped;
      return to === ROLE.promoted ? ROLE.promoted : ROLE.unpromoted;
  }
}

/** The action that takes a resource one step; undefined where nothing needs doing. */
function stepBetween(from: RoleRank, to: RoleRank): Step | undefined {
  if (from === to) return undefined;
  if (from === ROLE.unknown) return to === ROLE.stopped ? stop : undefined;
  if (from === ROLE.stopped) return to === ROLE.promoted ? undefined : start;
  if (from === ROLE.promoted) return demote;
  if (to === ROLE.promoted) return promote;
  if (from === ROLE.started && to === ROLE.unpromoted) return undefined;
  return stop;
}

/** Whether a multiply active resource may keep running on this node under `stop_unexpected`. */
function isExpectedNode(resource: Resource, node: Node): boolean {
  return (
    resource.actions.stopUnexpected &&
    resource.actions.restarting &&
    resource.assignment.nextRole > ROLE.stopped &&
    resource.assignment.node === node
  );
}

/** Whether the task is already required on the node, for example after a failure. */
function isRequired(resource: Resource, task: "stop" | "demote", node: Node): boolean {
  return actionsExactly(resource.actions, `${task}_0`, node).some(
    (action) => !action.is(ACT.optional),
  );
}

function stop(
  ws: WorkingSet,
  resource: Resource,
  _node: Node | undefined,
  wasOptional: boolean,
): void {
  const { assignment, found } = resource;
  let optional = wasOptional;
  for (const node of found.runningOn) {
    if (isExpectedNode(resource, node)) continue;
    if (found.partialMigrationTarget) {
      if (node === found.partialMigrationTarget && node === assignment.node) continue;
      optional = false;
    }
    const action = resourceAction(ws, resource.task("stop"), node, optional);
    if (!assignment.node) action.reason = whyStopped(ws, resource, node);
    else if (resource.actions.restarting && resource.actions.stopUnexpected)
      action.reason = "it is active more than once";
    else if (assignment.node !== node) action.reason ??= nodeProblem(node);
    if (!resource.managed) action.clear(ACT.runnable);
    if (ws.options.removeAfterStop) scheduleCleanup(ws, resource, node, optional);
    if (resource.config.needsUnfencing) {
      const unfence = unfenceAction(ws, node, true, undefined);
      orderActions(action, unfence, ORDER.nextImpliesFirst);
      if (!isUnfenced(node)) {
        ws.notice(
          "warn",
          "unfencing",
          `${resource.id} is stopped until ${node.name} can be unfenced`,
        );
      }
    }
  }
}

function start(
  ws: WorkingSet,
  resource: Resource,
  node: Node | undefined,
  optional: boolean,
): void {
  if (!node) return;
  const action = resourceAction(ws, resource.task("start"), node, true);
  orderAfterUnfencing(ws, resource, node, action, ORDER.firstImpliesNext);
  if (action.is(ACT.runnable) && !optional) action.clear(ACT.optional);
  if (isExpectedNode(resource, node)) action.set(ACT.pseudo);
}

function promote(
  ws: WorkingSet,
  resource: Resource,
  node: Node | undefined,
  optional: boolean,
): void {
  if (!node) return;
  const starts = actionsExactly(resource.actions, "start_0", node);
  if (starts.every((action) => action.is(ACT.runnable))) {
    const action = resourceAction(ws, resource.task("promote"), node, optional);
    const keepsRole = isExpectedNode(resource, node) && !isRequired(resource, "demote", node);
    if (keepsRole) action.set(ACT.pseudo);
    return;
  }
  for (const action of actionsExactly(resource.actions, "promote_0", node))
    action.clear(ACT.runnable);
}

function demote(
  ws: WorkingSet,
  resource: Resource,
  _node: Node | undefined,
  optional: boolean,
): void {
  for (const node of resource.found.runningOn) {
    if (!isExpectedNode(resource, node))
      resourceAction(ws, resource.task("demote"), node, optional);
  }
}

/** Stops the resource on its current node and restores its current role on the assigned node. */
function scheduleRestart(
  ws: WorkingSet,
  resource: Resource,
  current: Node | undefined,
  needStop: boolean,
  needPromote: boolean,
): void {
  const { found } = resource;
  resource.actions.restarting = true;
  let role = found.role;
  while (role !== ROLE.stopped) {
    const next = nextRoleOnWay(role, ROLE.stopped);
    const step = stepBetween(role, next);
    if (!step) break;
    step(ws, resource, current, !needStop);
    role = next;
  }
  while (found.role <= resource.assignment.nextRole && role !== found.role && !resource.blocked) {
    const next = nextRoleOnWay(role, found.role);
    const required = needStop || (next === ROLE.promoted && needPromote);
    const step = stepBetween(role, next);
    if (!step) break;
    step(ws, resource, resource.assignment.node, !required);
    role = next;
  }
  resource.actions.restarting = false;
}

function scheduleChange(ws: WorkingSet, resource: Resource): void {
  const { assignment } = resource;
  let role = resource.found.role;
  while (role !== assignment.nextRole) {
    const next = nextRoleOnWay(role, assignment.nextRole);
    const step = stepBetween(role, next);
    if (!step) break;
    step(ws, resource, assignment.node, false);
    role = next;
  }
}

function setDefaultNextRole(assignment: Assignment): void {
  if (assignment.nextRole !== ROLE.unknown) return;
  assignment.nextRole = assignment.node ? ROLE.started : ROLE.stopped;
}

/** The actions needed in addition to the change of role. */
interface Needs {
  stop: boolean;
  promote: boolean;
  migrate: boolean;
}

/** Handles a resource that is active on several nodes or partially migrated. */
function checkMultiplyActive(
  ws: WorkingSet,
  resource: Resource,
  current: Node | undefined,
  needs: Needs,
): void {
  const { config, found } = resource;
  const { all, clean } = activeNode(resource);
  const source = found.partialMigrationSource;
  const target = found.partialMigrationTarget;
  let multiply = false;
  if (
    source &&
    target &&
    needs.migrate &&
    all === 2 &&
    current === source &&
    resource.assignment.node === target
  ) {
    // The migration in progress continues.
  } else if (source || target) {
    ws.notice("info", "migration-broken", `${resource.id} can no longer migrate and is recovered`);
    needs.stop = true;
    needs.migrate = false;
    found.partialMigrationSource = undefined;
    found.partialMigrationTarget = undefined;
  } else {
    // A resource that needs no fencing is not considered active on unclean nodes.
    multiply = (config.needsFencing ? all : clean) > 1;
  }
  if (!multiply) {
    resource.actions.stopUnexpected = false;
    return;
  }
  const message = `${resource.id} might be active on ${all} nodes`;
  ws.notice("error", "multiply-active", message, { resource: resource.id });
  if (config.multipleActive === "stop_start") needs.stop = true;
  else if (config.multipleActive === "stop_unexpected") {
    needs.stop = true;
    // Pacemaker 2.1.5 stops a failed copy on the expected node too, and then only pretends to start it.
    const { node } = resource.assignment;
    resource.actions.stopUnexpected = node === undefined || !isRequired(resource, "stop", node);
  }
}

function checkStaying(
  ws: WorkingSet,
  resource: Resource,
  current: Node | undefined,
  needs: Needs,
): void {
  const { assignment, found } = resource;
  if (found.failed) {
    if (found.stopIfFailed) needs.stop = true;
    else if (assignment.nextRole === ROLE.promoted) needs.promote = true;
  } else if (resource.blocked) {
    needs.stop = true;
  } else if (found.role > ROLE.started && current && assignment.node) {
    const action = resourceAction(ws, resource.task("start"), assignment.node, true);
    if (!action.is(ACT.optional)) needs.stop = true;
  }
}

/** Creates all actions of a primitive. */
export function createPrimitiveActions(ws: WorkingSet, resource: Resource): void {
  const { assignment } = resource;
  setDefaultNextRole(assignment);
  const current = activeNode(resource).node;
  for (const node of resource.found.danglingMigrations) abortDanglingMigration(ws, resource, node);
  const needs: Needs = { stop: false, promote: false, migrate: false };
  const target = assignment.node;
  const moving =
    current !== undefined &&
    target !== undefined &&
    current !== target &&
    assignment.nextRole >= ROLE.started;
  if (moving) {
    needs.migrate = canMigrate(resource, current);
    needs.stop = true;
  }
  checkMultiplyActive(ws, resource, current, needs);
  if (resource.found.startPending && target) {
    resourceAction(ws, resource.task("start"), target, true).set(ACT.always);
  }
  if (!moving) checkStaying(ws, resource, current, needs);
  scheduleRestart(ws, resource, current, needs.stop, needs.promote);
  scheduleChange(ws, resource);
  createRecurringActions(ws, resource);
  if (needs.migrate && current) createMigrationActions(ws, resource, current);
}
