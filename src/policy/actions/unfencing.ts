import { ORDER } from "../state/action-flags.ts";
import { orderActions } from "../state/action-index.ts";
import type { Action, Node, Resource } from "../state/entities.ts";
import { addOrdering } from "../state/ordering.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { fenceAction } from "./fence-action.ts";

/**
 * Unfencing: a device that cuts a node off from shared storage must restore its access (operation
 * `on`) before dependent resources are probed or started there.
 */

export function isUnfenced(node: Node): boolean {
  const value = node.attributes.get("#node-unfenced");
  return value !== undefined && value !== "0";
}

/** The node's `on` action. */
export function unfenceAction(
  ws: WorkingSet,
  node: Node,
  optional: boolean,
  reason: string | undefined,
): Action {
  return fenceAction(ws, node, "on", optional, reason);
}

function isReachable(node: Node): boolean {
  return node.online && !node.unclean && !node.shutdown;
}

/** Makes unfencing necessary, on one node or wherever a changed fence device may run. */
export function triggerUnfencing(
  ws: WorkingSet,
  device: Resource | undefined,
  node: Node | undefined,
  reason: string,
): void {
  if (!ws.enableUnfencing) return;
  if (device && !device.config.isFenceDevice) return;
  if (node) {
    if (isReachable(node)) unfenceAction(ws, node, false, reason);
    else if (device) triggerUnfencing(ws, device, undefined, reason);
    return;
  }
  for (const each of ws.nodes) {
    if (device?.assignment.allowed.has(each.index) && isReachable(each))
      unfenceAction(ws, each, false, reason);
  }
}

/** Orders a probe or start after unfencing, for fence devices and resources that require it. */
export function orderAfterUnfencing(
  ws: WorkingSet,
  resource: Resource,
  node: Node,
  action: Action,
  flags: number,
): void {
  const device = resource.config.isFenceDevice && ws.enableUnfencing;
  if (!device && !resource.config.needsUnfencing) return;
  const unfence = unfenceAction(ws, node, true, undefined);
  orderActions(unfence, action, flags);
  if (!isUnfenced(node)) {
    triggerUnfencing(ws, undefined, node, `required by ${resource.id} ${action.task}`);
  }
}

/** When a node is unfenced again, the resource stops before the unfencing and starts after it. */
export function orderRestartAfterUnfencing(ws: WorkingSet, node: Node, resource: Resource): void {
  const unfence = unfenceAction(ws, node, true, undefined);
  const stop = resource.task("stop");
  const start = resource.task("start");
  addOrdering(ws, stop, unfence, ORDER.ordered | ORDER.ifOnSameNode);
  addOrdering(ws, unfence, start, ORDER.firstImpliesNextOnNode | ORDER.ifOnSameNode);
}
