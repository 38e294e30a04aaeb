import { ACT, ORDER } from "../state/action-flags.ts";
import { actionsExactly, orderActions, resourceAction, retask } from "../state/action-index.ts";
import type { Action, Node, Resource, ResourceTask } from "../state/entities.ts";
import type { ConfiguredOperation } from "../state/history-entries.ts";
import { addOrdering } from "../state/ordering.ts";
import type { ResourceConfig } from "../state/resource-config.ts";
import { topOf } from "../state/resource-state.ts";
import { ROLE } from "../state/roles.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { triggerUnfencing } from "./unfencing.ts";

/** Recurring operations: starting those that should run, cancelling those that should not. */

const NEVER_RECURRING = new Set([
  "stop",
  "start",
  "demote",
  "promote",
  "reload",
  "reload-agent",
  "migrate_to",
  "migrate_from",
]);

/** Whether an operation is recurring, enabled, and unique by name and interval. */
function recurs(config: ResourceConfig, op: ConfiguredOperation): boolean {
  if (op.intervalMs <= 0 || NEVER_RECURRING.has(op.name)) return false;
  const same = config.operations.filter(
    (other) => other.name === op.name && other.intervalMs === op.intervalMs,
  );
  return same.length === 1 && op.enabled;
}

/** The cancellation of a recurring operation; takes the place of the operation itself. */
function cancelAction(ws: WorkingSet, what: ResourceTask, node: Node): Action {
  const action = resourceAction(ws, { ...what, task: "cancel" }, node, false);
  retask(action, "cancel");
  action.cancelTask = what.task;
  action.meta = { operation: what.task };
  return action;
}

/** Cancels a recurring operation found in the history. */
export function scheduleCancel(
  ws: WorkingSet,
  what: ResourceTask,
  node: Node,
  reason: string,
): void {
  const action = cancelAction(ws, what, node);
  action.because(reason);
  addOrdering(ws, what.resource.task("stop"), action, ORDER.ordered);
}

/** Restarts a recurring operation with its new parameters. */
export function reschedule(ws: WorkingSet, what: ResourceTask, node: Node): void {
  triggerUnfencing(ws, what.resource, node, "Device parameters changed (reschedule)");
  resourceAction(ws, what, node, true).set(ACT.reschedule);
}

function isAlreadyActive(what: ResourceTask, node: Node | undefined, start: Action): boolean {
  if (!node) return false;
  if (!start.is(ACT.optional)) return false;
  const running = actionsExactly(what.resource.actions, what.slot, node);
  return running.length > 0 && !running.some((action) => action.is(ACT.reschedule));
}

/** The task that a monitor of the present role must be cancelled before. */
function cancelBefore(resource: Resource): string | undefined {
  const { found } = resource;
  if (found.role === ROLE.promoted) return "demote";
  if (found.role !== ROLE.unpromoted && found.role !== ROLE.started) return undefined;
  if (resource.assignment.nextRole === ROLE.promoted) return "promote";
  return resource.assignment.nextRole === ROLE.stopped ? "stop" : undefined;
}

function cancelForRole(
  ws: WorkingSet,
  resource: Resource,
  op: ConfiguredOperation,
  node: Node,
): void {
  const cancel = cancelAction(ws, resource.task(op.name, op.intervalMs), node);
  cancel.because("configured for another role");
  const before = cancelBefore(resource);
  if (!before) return;
  addOrdering(ws, cancel, resource.task(before), ORDER.unrunnableFirstBlocks);
}

function orderMonitor(ws: WorkingSet, resource: Resource, monitor: Action): void {
  const binding = ORDER.firstImpliesNext | ORDER.unrunnableFirstBlocks;
  const next = monitor;
  addOrdering(ws, resource.task("start"), next, binding);
  addOrdering(ws, resource.task("reload-agent"), next, binding);
  const ordered = ORDER.ordered | ORDER.unrunnableFirstBlocks;
  if (resource.assignment.nextRole === ROLE.promoted) {
    addOrdering(ws, resource.task("promote"), next, ordered);
  } else if (resource.found.role === ROLE.promoted) {
    addOrdering(ws, resource.task("demote"), next, ordered);
  }
}

function createForActive(
  ws: WorkingSet,
  resource: Resource,
  start: Action,
  node: Node | undefined,
  op: ConfiguredOperation,
): void {
  const { assignment } = resource;
  if (op.role === ROLE.stopped || !recurs(resource.config, op)) return;
  const what = resource.task(op.name, op.intervalMs);
  const optional = isAlreadyActive(what, node, start);
  const wrongRole =
    op.role === undefined ? assignment.nextRole === ROLE.promoted : assignment.nextRole !== op.role;
  if (wrongRole) {
    if (optional && node) cancelForRole(ws, resource, op, node);
    return;
  }
  const monitor = resourceAction(ws, what, node, optional);
  if (!start.is(ACT.runnable) || !node?.online || node.unclean) monitor.clear(ACT.runnable);
  if (assignment.nextRole === ROLE.promoted) monitor.expectedRc = 8;
  if (!node || resource.managed) orderMonitor(ws, resource, monitor);
}

function orderAfterStops(ws: WorkingSet, resource: Resource, node: Node, monitor: Action): void {
  for (const stop of actionsExactly(resource.actions, "stop_0", node)) {
    if (!stop.is(ACT.optional) && !monitor.is(ACT.optional) && !resource.managed) {
      monitor.set(ACT.optional);
    }
    if (!stop.is(ACT.runnable)) monitor.clear(ACT.runnable);
    if (!resource.managed) continue;
    const binding = ORDER.firstImpliesNext | ORDER.unrunnableFirstBlocks;
    addOrdering(ws, stop, monitor, binding);
  }
}

function cancelIfRunning(
  ws: WorkingSet,
  resource: Resource,
  op: ConfiguredOperation,
  node: Node,
): void {
  if (actionsExactly(resource.actions, `${op.name}_${op.intervalMs}`, node).length === 0) return;
  const cancel = cancelAction(ws, resource.task(op.name, op.intervalMs), node);
  cancel.because("configured for the Stopped role");
  if (
    resource.assignment.nextRole !== ROLE.started &&
    resource.assignment.nextRole !== ROLE.unpromoted
  )
    return;
  addOrdering(ws, cancel, resource.task("start"), ORDER.unrunnableFirstBlocks);
}

/** Monitors for the role Stopped run on every node where the resource should not be. */
function createForInactive(ws: WorkingSet, resource: Resource, op: ConfiguredOperation): void {
  if (op.role !== ROLE.stopped || !recurs(resource.config, op)) return;
  const top = topOf(resource);
  if (top.variant === "clone" && !top.cloneConfig.isUnique) return;
  const what = resource.task(op.name, op.intervalMs);
  for (const node of ws.nodes) {
    if (node === resource.assignment.node) {
      cancelIfRunning(ws, resource, op, node);
      continue;
    }
    const optional = actionsExactly(resource.actions, what.slot, node).length > 0;
    const monitor = resourceAction(ws, what, node, optional);
    monitor.expectedRc = 7;
    if (resource.managed) {
      for (const probe of resource.actions.slots.get("monitor_0") ?? []) {
        if (probe.node === node) orderActions(probe, monitor, ORDER.unrunnableFirstBlocks);
      }
    }
    orderAfterStops(ws, resource, node, monitor);
    if (!node.online || node.unclean) monitor.clear(ACT.runnable);
  }
}

/** Creates the recurring operations of a primitive whose roles and place are decided. */
export function createRecurringActions(ws: WorkingSet, resource: Resource): void {
  if (resource.blocked || resource.maintenance) return;
  const node = resource.assignment.node;
  let start: Action | undefined;
  if (
    node &&
    !node.maintenance &&
    (resource.assignment.nextRole !== ROLE.stopped || !resource.managed)
  ) {
    start = resourceAction(ws, resource.task("start"), node, true);
  }
  for (const op of resource.config.operations) {
    if (op.intervalMs <= 0) continue;
    if (start) createForActive(ws, resource, start, node, op);
    createForInactive(ws, resource, op);
  }
}
