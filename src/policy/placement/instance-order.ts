import type { Assignment, Node, Resource } from "../state/entities.ts";
import { isAvailable } from "../state/nodes.ts";
import { activeNode, didFail } from "../state/resource-state.ts";
import { ScoreTable } from "../state/score-table.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { hasInfluence } from "./colocation.ts";
import { thisWithColocations, withThisColocations } from "./colocation-lists.ts";
import { mergeScores } from "./score-merging.ts";

/** The order in which instances are assigned. */

/** `web:3` → 3; a bundle's `web-docker-2` → 2. */
export function instanceNumber(resource: Resource): number {
  if (resource.instance !== undefined) return resource.instance;
  const match = /[:-](\d+)$/.exec(resource.id);
  return match ? Number(match[1]) : 0;
}

export function compareNumbers(a: Resource, b: Resource): number {
  return instanceNumber(a) - instanceNumber(b);
}

/** Returns the node if the instance is still allowed there. */
function allowedPlace(assignment: Assignment, node: Node | undefined): Node | undefined {
  if (!node) return undefined;
  const table = assignment.allowed;
  return table.has(node.index) && table.get(node.index) >= 0 ? node : undefined;
}

function preferTrue(a: boolean, b: boolean): number {
  return a === b ? 0 : a ? -1 : 1;
}

/** Returns the score that colocations give an instance on its current node. */
function colocatedScore(ws: WorkingSet, instance: Resource, node: Node): number {
  let table: ScoreTable = ScoreTable.empty(ws.nodes.length, false);
  table.set(node.index, 0);
  const chain = { ws, target: instance, thisWith: false, active: false };
  for (const c of thisWithColocations(instance)) {
    table = mergeScores({ ...chain, nonNegative: false }, c.primary, c, table);
  }
  for (const c of withThisColocations(instance)) {
    if (!hasInfluence(c, instance)) continue;
    table = mergeScores({ ...chain, nonNegative: true }, c.dependent, c, table);
  }
  return table.get(node.index);
}

function hasColocations(instance: Resource): boolean {
  return thisWithColocations(instance).length + withThisColocations(instance).length > 0;
}

/**
 * Sorts by these criteria, in order: active on fewer nodes, on an allowed node, higher priority,
 * active, on an available node, fewer instances on that node, not failed, higher colocation score,
 * lower number.
 */
export function compareInstances(ws: WorkingSet, a: Resource, b: Resource): number {
  const activeA = activeNode(a);
  const activeB = activeNode(b);
  if (activeA.all > 0 && activeB.all > 0 && activeA.all !== activeB.all)
    return activeA.all - activeB.all;
  const nodeA = allowedPlace(a.assignment, activeA.node);
  const nodeB = allowedPlace(b.assignment, activeB.node);
  const okA = activeA.node === undefined || nodeA !== undefined;
  const okB = activeB.node === undefined || nodeB !== undefined;
  if (okA !== okB) return preferTrue(okA, okB);
  if (a.assignment.priority !== b.assignment.priority)
    return b.assignment.priority - a.assignment.priority;
  // Inactive instances keep their existing order.
  if (!nodeA && !nodeB) return 0;
  if (!nodeA || !nodeB) return nodeA ? -1 : 1;
  const usable = preferTrue(isAvailable(nodeA), isAvailable(nodeB));
  if (usable !== 0) return usable;
  return compareActive(ws, a, b, nodeA, nodeB);
}

function compareActive(ws: WorkingSet, a: Resource, b: Resource, nodeA: Node, nodeB: Node): number {
  const topA = (a.parent ?? a).assignment.allowed.has(nodeA.index);
  const topB = (b.parent ?? b).assignment.allowed.has(nodeB.index);
  if (!topA && !topB) return compareNumbers(a, b);
  if (topA !== topB) return preferTrue(topA, topB);
  const countA = a.parent?.assignment.counts?.[nodeA.index] ?? 0;
  const countB = b.parent?.assignment.counts?.[nodeB.index] ?? 0;
  if (countA !== countB) return countA - countB;
  const healthy = preferTrue(!didFail(a), !didFail(b));
  if (healthy !== 0) return healthy;
  if (nodeA !== nodeB && (hasColocations(a) || hasColocations(b))) {
    const difference = colocatedScore(ws, b, nodeB) - colocatedScore(ws, a, nodeA);
    if (difference !== 0) return difference;
  }
  return compareNumbers(a, b);
}
