import { ACT } from "../state/action-flags.ts";
import type { Assignment, Node, Resource } from "../state/entities.ts";
import { isAllowed } from "../state/nodes.ts";
import { ROLE } from "../state/roles.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { consumeCapacity, releaseCapacity } from "./utilization.ts";

/**
 * Assigns a resource and its descendants to a node, or to none, and returns true if the assignment
 * changed. Without `force`, an unusable node counts as none. Without `stopIfFail`, a failed attempt
 * changes neither roles nor actions, so that it can be undone.
 */
export function assignResource(
  ws: WorkingSet,
  resource: Resource,
  node: Node | undefined,
  force: boolean,
  stopIfFail: boolean,
): boolean {
  const { assignment } = resource;
  if (resource.children.length > 0) {
    let changed = false;
    for (const child of resource.children) {
      if (assignResource(ws, child, node, force, stopIfFail)) changed = true;
    }
    return changed;
  }
  let chosen = node;
  if (chosen && !force && !usable(assignment, chosen)) {
    if (stopIfFail) assignment.nextRole = ROLE.stopped;
    chosen = undefined;
  }
  const changed = assignment.node !== chosen;
  unassignResource(resource);
  assignment.provisional = false;
  if (!chosen) {
    if (stopIfFail) stopUnassigned(resource);
    return changed;
  }
  assignment.node = chosen;
  chosen.load++;
  consumeCapacity(chosen, resource.config);
  return changed;
}

/** A guest is usable even while it is down, because its container will be started. */
function usable(assignment: Assignment, node: Node): boolean {
  if (assignment.allowed.get(node.index) < 0) return false;
  return node.kind === "guest" || isAllowed(assignment.allowed, node);
}

function stopUnassigned(resource: Resource): void {
  resource.assignment.nextRole = ROLE.stopped;
  for (const action of resource.actions.all) {
    if (action.task === "stop") action.clear(ACT.optional);
    else if (action.task === "start") action.clear(ACT.runnable);
    else if (action.intervalMs > 0 && action.expectedRc !== 7) {
      action.clear(ACT.runnable);
    }
  }
}

/** Undoes the assignment of a resource and its descendants. */
export function unassignResource(resource: Resource): void {
  const { assignment } = resource;
  assignment.provisional = true;
  const old = assignment.node;
  if (old) {
    assignment.node = undefined;
    old.load--;
    releaseCapacity(old, resource.config);
  }
  for (const child of resource.children) unassignResource(child);
}
