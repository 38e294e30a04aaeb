import type { NodeScore, Placement } from "../../model/reports/plan.ts";
import type { Assignment, Resource } from "../state/entities.ts";
import { isAvailable } from "../state/nodes.ts";
import { outermost } from "../state/resource-state.ts";
import { ROLE, roleName } from "../state/roles.ts";
import type { WorkingSet } from "../state/working-set.ts";

/** The current and planned location of each resource, with the scores behind the decision. */

function scoresOf(ws: WorkingSet, assignment: Assignment): NodeScore[] {
  if (!ws.explain) return [];
  const { allowed } = assignment;
  return ws.nodes
    .filter((node) => allowed.has(node.index))
    .map((node) => ({
      node: node.name,
      score: allowed.get(node.index),
      parts: allowed.parts?.[node.index] ?? [],
    }))
    .sort((a, b) => b.score - a.score || (a.node < b.node ? -1 : 1));
}

function promotionOf(ws: WorkingSet, resource: Resource): Pick<Placement, "promotion"> {
  const { node } = resource.assignment;
  const clone = outermost(resource);
  if (node?.site === undefined || !clone.cloneConfig.isPromotable) return {};
  const promotion = scoresOf(ws, clone.assignment).find((each) => each.node === node.name);
  return promotion?.parts.length ? { promotion } : {};
}

function placementOf(ws: WorkingSet, resource: Resource): Placement {
  const { assignment, found } = resource;
  const top = outermost(resource);
  const { parent } = resource;
  const next = assignment.node;
  const usable = next && assignment.nextRole > ROLE.stopped;
  const failback = ws.failbacks.get(resource.id);
  return {
    resource: resource.id,
    ...(top === resource ? {} : { collective: top.id }),
    ...(parent?.variant === "group" && parent !== top ? { group: parent.id } : {}),
    current: {
      role: roleName(found.role),
      nodes: found.runningOn.map((node) => node.name),
    },
    next: {
      role: usable ? roleName(assignment.nextRole) : "Stopped",
      nodes: usable && (isAvailable(next) || !resource.managed) ? [next.name] : [],
    },
    managed: resource.managed,
    blocked: resource.blocked,
    failed: found.failed,
    orphan: found.orphan,
    ...(found.isOutdated && !resource.managed ? { outdated: true } : {}),
    ...(failback === undefined ? {} : { failback }),
    scores: scoresOf(ws, assignment),
    ...promotionOf(ws, resource),
  };
}

function collect(ws: WorkingSet, resource: Resource, found: Placement[]): void {
  if (resource.variant === "primitive") found.push(placementOf(ws, resource));
  for (const child of resource.children) collect(ws, child, found);
}

/** One entry per primitive instance, by name. */
export function createPlacements(ws: WorkingSet): Placement[] {
  const found: Placement[] = [];
  for (const resource of ws.resources) collect(ws, resource, found);
  return found.sort((a, b) => (a.resource < b.resource ? -1 : a.resource > b.resource ? 1 : 0));
}
