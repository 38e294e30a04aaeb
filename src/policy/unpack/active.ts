import { INFINITY_SCORE } from "../../model/score.ts";
import type { Assignment, FoundState, Node, Resource } from "../state/entities.ts";
import { addLocation } from "../state/nodes.ts";
import type { CloneConfig } from "../state/resource-config.ts";
import { ROLE } from "../state/roles.ts";
import { ScoreTable } from "../state/score-table.ts";
import type { WorkingSet } from "../state/working-set.ts";

/** Forbids every node, whatever was said before. */
export function forbidEverywhere(ws: WorkingSet, assignment: Assignment, source: string): void {
  assignment.allowed = ScoreTable.empty(ws.nodes.length, ws.explain);
  for (const { index } of ws.nodes) assignment.allowed.add(index, -INFINITY_SCORE, source);
}

/** Notes that a resource, and so what it is part of, is active on a node. */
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
  if (resource.variant === "primitive" && activeCount(resource) > 1) tooActive(ws, resource);
  if (resource.parent !== undefined) addRunning(ws, resource.parent, node, false);
}

/** What a node's resources are worth decides who is fenced later (priority-fencing-delay). */
function addPriority(resource: Resource, node: Node, failed: boolean): void {
  const { assignment } = resource;
  if (assignment.priority === 0 || failed) return;
  const promoted = resource.found.role === ROLE.promoted ? 1 : 0;
  node.priority += assignment.priority + promoted;
  const container = node.connection?.container;
  for (const host of container?.found.runningOn ?? [])
    host.priority += assignment.priority + promoted;
}

/** Nodes it is active on; without fencing only those that can be trusted count. */
export function activeCount(resource: Resource): number {
  if (resource.config.needsFencing) return resource.found.runningOn.length;
  return resource.found.runningOn.filter((node) => node.online && !node.unclean).length;
}

function tooActive(ws: WorkingSet, resource: Resource): void {
  if (resource.config.multipleActive === "stop_only") {
    forbidEverywhere(ws, resource.assignment, "active on several nodes");
  } else if (resource.config.multipleActive === "block") {
    block(resource);
    const { parent } = resource;
    const whole = parent?.variant === "group" || parent?.variant === "bundle";
    if (whole && parent.config.multipleActive === "block")
      for (const each of parent.children) block(each);
  }
}

/** Leaves it to the operator. */
export function block(resource: Resource): void {
  resource.managed = false;
  resource.blocked = true;
}

/** Active in the least role that its kind has. */
export function setActive(found: FoundState, cloneConfig: CloneConfig): void {
  found.role = cloneConfig.isPromotable ? ROLE.unpromoted : ROLE.started;
}
