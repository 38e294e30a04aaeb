import { INFINITY_SCORE } from "../../model/definition/score.ts";
import type { Assignment, FoundState, Node, Resource } from "../state/entities.ts";
import { addLocation } from "../state/nodes.ts";
import { mustGiveUp } from "../state/quorum-loss.ts";
import type { CloneConfig } from "../state/resource-config.ts";
import { ROLE } from "../state/roles.ts";
import { ScoreTable } from "../state/score-table.ts";
import type { WorkingSet } from "../state/working-set.ts";

/** Bans all nodes, discarding earlier scores. */
export function forbidEverywhere(ws: WorkingSet, assignment: Assignment, source: string): void {
  assignment.allowed = ScoreTable.empty(ws.nodes.length, ws.explain);
  for (const { index } of ws.nodes) assignment.allowed.add(index, -INFINITY_SCORE, source);
}

/** Records that a resource, and therefore its ancestors, is active on a node. */
export function addRunning(ws: WorkingSet, resource: Resource, node: Node, failed: boolean): void {
  if (resource.found.runningOn.includes(node)) return;
  resource.found.runningOn.push(node);
  if (resource.variant === "primitive") {
    addPriority(resource, node, failed);
    if (node.maintenance) {
      resource.managed = false;
      resource.maintenance = true;
    }
  }
  if (!resource.managed) {
    addLocation(ws, resource, node, INFINITY_SCORE, "not managed");
    for (let up = resource.parent; up !== undefined; up = up.parent) up.found.runningOn.push(node);
    return;
  }
  if (resource.variant === "primitive" && activeCount(resource) > 1)
    applyMultipleActive(ws, resource);
  if (resource.parent !== undefined) addRunning(ws, resource.parent, node, false);
}

/** Adds the resource's priority to the node's, for `priority-fencing-delay`. */
function addPriority(resource: Resource, node: Node, failed: boolean): void {
  const { assignment } = resource;
  if (assignment.priority === 0 || failed) return;
  const promoted = resource.found.role === ROLE.promoted ? 1 : 0;
  node.priority += assignment.priority + promoted;
  const container = node.connection?.container;
  for (const host of container?.found.runningOn ?? [])
    host.priority += assignment.priority + promoted;
}

/** Counts the resource's active nodes. If it needs no fencing, only clean online nodes count. */
export function activeCount(resource: Resource): number {
  if (resource.config.needsFencing) return resource.found.runningOn.length;
  return resource.found.runningOn.filter((node) => node.online && !node.unclean).length;
}

function applyMultipleActive(ws: WorkingSet, resource: Resource): void {
  const { multipleActive } = resource.config;
  if (multipleActive === "stop_only" || (multipleActive === "block" && mustGiveUp(ws, resource))) {
    forbidEverywhere(ws, resource.assignment, "active on several nodes");
  } else if (multipleActive === "block") {
    block(resource);
    const { parent } = resource;
    const whole = parent?.variant === "group" || parent?.variant === "bundle";
    if (whole && parent.config.multipleActive === "block")
      for (const each of parent.children) block(each);
  }
}

/** Stops managing the resource until an operator intervenes. */
export function block(resource: Resource): void {
  resource.managed = false;
  resource.blocked = true;
}

/** Sets the lowest active role. */
export function setActive(found: FoundState, cloneConfig: CloneConfig): void {
  found.role = cloneConfig.isPromotable ? ROLE.unpromoted : ROLE.started;
}
