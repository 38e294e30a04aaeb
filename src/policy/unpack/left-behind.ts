import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { Resource } from "../state/entities.ts";
import { ROLE, type RoleRank } from "../state/roles.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { addRunning, block } from "./active.ts";
import { findStatusNode } from "./node-status.ts";
import { findRecorded } from "./resource-lookup.ts";

/**
 * Blocks the resources that departed nodes left active, so that they start nowhere else. This
 * applies even if a member also runs the resource or its probe failed, because recovery would start
 * a second copy. Must run after all histories are unpacked. Pacemaker has no equivalent: it assumes
 * that a node that shut down runs nothing.
 */
export function unpackLeftActive(ws: WorkingSet): void {
  for (const status of ws.status.nodes) {
    const node = findStatusNode(ws, status);
    if (node === undefined || node.online) continue;
    for (const { resource: id, role } of status.leftActive ?? []) {
      // The history of a lost node may have placed it there already.
      const resource =
        ws.byBaseId
          .get(resourceIdOf(id))
          ?.find((each) => !each.cloneConfig.isUnique && each.found.runningOn.includes(node)) ??
        findRecorded(ws, node, id, true) ??
        // An edit may have turned the clone into a primitive.
        findRecorded(ws, node, resourceIdOf(id), true);
      if (resource === undefined) continue;
      if (resource.found.runningOn.length === 0) {
        resource.found.role = role === "Promoted" ? ROLE.promoted : activeRole(resource);
      }
      resource.leftOn = node;
      resource.isManagedOnceOff ||= resource.managed && !node.maintenance;
      block(resource);
      addRunning(ws, resource, node, false);
    }
  }
}

function activeRole(resource: Resource): RoleRank {
  for (let up = resource.parent; up !== undefined; up = up.parent) {
    if (up.cloneConfig.isPromotable) return ROLE.unpromoted;
  }
  return ROLE.started;
}
