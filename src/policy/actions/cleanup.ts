import { ORDER } from "../state/action-flags.ts";
import { resourceAction } from "../state/action-index.ts";
import type { Action, Node, Resource } from "../state/entities.ts";
import { addOrdering } from "../state/ordering.ts";
import type { WorkingSet } from "../state/working-set.ts";

/** Actions that delete obsolete operation histories and failcounts. */

/** Deletes a resource's history on a node after it has stopped there and before it starts again. */
export function scheduleCleanup(
  ws: WorkingSet,
  resource: Resource,
  node: Node,
  optional: boolean,
): Action | undefined {
  if (resource.found.failed || node.unclean || !node.online) return undefined;
  const action = resourceAction(ws, resource.task("delete"), node, optional);
  const flags = optional ? ORDER.firstImpliesNext : ORDER.ordered;
  addOrdering(ws, resource.task("stop"), resource.task("delete"), flags);
  addOrdering(ws, resource.task("delete"), resource.task("start"), flags);
  // Without the stop, the node would find the resource again, and every plan would repeat the deletion.
  if (resource.found.runningOn.includes(node))
    addOrdering(ws, resource.task("stop"), action, ORDER.unrunnableFirstBlocks);
  return action;
}

/** Deletes a resource's history on a node. The DC can do this even if the node is offline. */
export function clearHistory(ws: WorkingSet, resource: Resource, node: Node): Action {
  return resourceAction(ws, resource.task("lrm_delete"), node, false);
}

export function clearFailcount(
  ws: WorkingSet,
  resource: Resource,
  node: Node,
  reason: string,
): Action {
  const action = resourceAction(ws, resource.task("clear_failcount"), node, false);
  action.reason = reason;
  return action;
}

/** Clears the failcounts of an orphan before it is stopped. */
export function clearOrphanFailcounts(ws: WorkingSet, resource: Resource): void {
  if (!resource.found.orphan) return;
  for (const node of ws.nodes) {
    if (!node.online || ws.services.ownFailcount(resource, node).count === 0) continue;
    const action = clearFailcount(ws, resource, node, "it is orphaned");
    addOrdering(ws, action, resource.task("stop"), ORDER.ordered);
  }
}
