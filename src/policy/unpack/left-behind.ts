import type { Resource } from "../state/entities.ts";
import { ROLE, type RoleRank } from "../state/roles.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { addRunning, block } from "./active.ts";
import { findStatusNode } from "./node-status.ts";
import { findRecorded } from "./resource-lookup.ts";

/**
 * Resources that nodes left active when they went (Pacemaker has nothing like it: there a node that
 * shut down runs nothing). Each counts as running there, where nobody can stop it, so that it starts
 * nowhere else; also where a member has it too, or cannot tell (a failed probe): to recover it there
 * would start it beside the one that was left. Comes after all histories.
 */
export function unpackLeftActive(ws: WorkingSet): void {
  for (const status of ws.status.nodes) {
    const node = findStatusNode(ws, status);
    if (node === undefined || node.online) continue;
    for (const { resource: id, role } of status.leftActive ?? []) {
      const resource = findRecorded(ws, node, id, true);
      if (resource === undefined) continue;
      if (resource.found.runningOn.length === 0) {
        resource.found.role = role === "Promoted" ? ROLE.promoted : activeRole(resource);
      }
      resource.leftOn = node;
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
