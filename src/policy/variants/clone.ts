import { addScores, INFINITY_SCORE } from "../../model/definition/score.ts";
import { assignResource } from "../placement/assign.ts";
import { intersectNodes } from "../placement/colocation.ts";
import { thisWithColocations, withThisColocations } from "../placement/colocation-lists.ts";
import { compatibleInstance } from "../placement/instance-match.ts";
import { addDependentScores } from "../placement/score-merging.ts";
import { ORDER } from "../state/action-flags.ts";
import type { Colocation, Node, Resource } from "../state/entities.ts";
import { addOrdering } from "../state/ordering.ts";
import { anyBlocked, locationOf } from "../state/resource-state.ts";
import { ROLE } from "../state/roles.ts";
import type { NestedWork } from "../state/work.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { assignInstances, createInstanceActions, sortInstances } from "./instances.ts";
import {
  addPromotionScores,
  applyToPromotable,
  createPromotableActions,
  orderPromotable,
  setInstanceRoles,
} from "./promotable.ts";
import { addInternalConstraints, applyColocation, assign } from "./variant.ts";

/** Clones: several instances of one primitive or group. */

export function* assignClone(ws: WorkingSet, clone: Resource): NestedWork<undefined> {
  const { assignment, cloneConfig } = clone;
  if (!assignment.provisional || assignment.assigning) return;
  assignment.assigning = true;
  if (cloneConfig.isPromotable) addPromotionScores(ws, clone);
  for (const c of thisWithColocations(clone)) yield* assign(ws, c.primary, undefined, true);
  for (const c of withThisColocations(clone)) yield* addDependentScores(ws, c, clone);
  sortInstances(ws, clone.children);
  yield* assignInstances(ws, assignment, clone.children, cloneConfig.max, cloneConfig.maxPerNode);
  if (cloneConfig.isPromotable) setInstanceRoles(ws, clone);
  assignment.provisional = false;
  assignment.assigning = false;
}

export function createCloneActions(ws: WorkingSet, clone: Resource): void {
  createInstanceActions(ws, clone, clone.children);
  if (clone.cloneConfig.isPromotable) createPromotableActions(ws, clone);
}

export function constrainClone(ws: WorkingSet, clone: Resource): void {
  const { cloneConfig } = clone;
  addOrdering(ws, clone.task("stopped"), clone.task("start"), ORDER.ordered);
  addOrdering(ws, clone.task("start"), clone.task("running"), ORDER.unrunnableFirstBlocks);
  addOrdering(ws, clone.task("stop"), clone.task("stopped"), ORDER.unrunnableFirstBlocks);
  if (cloneConfig.isPromotable) {
    addOrdering(ws, clone.task("demoted"), clone.task("stop"), ORDER.ordered);
    addOrdering(ws, clone.task("running"), clone.task("promote"), ORDER.unrunnableFirstBlocks);
  }
  clone.children.forEach((instance, i) => {
    addInternalConstraints(ws, instance);
    const up = ORDER.unrunnableFirstBlocks | ORDER.nextGraphsFirst;
    addOrdering(ws, clone.task("start"), instance.task("start"), up);
    addOrdering(ws, instance.task("start"), clone.task("running"), ORDER.firstGraphsNext);
    addOrdering(ws, clone.task("stop"), instance.task("stop"), ORDER.nextGraphsFirst);
    addOrdering(ws, instance.task("stop"), clone.task("stopped"), ORDER.firstGraphsNext);
    if (!cloneConfig.ordered) return;
    // Any subset may start or stop, so each instance is ordered against every later one.
    for (const later of clone.children.slice(i + 1)) {
      addOrdering(ws, instance.task("start"), later.task("start"), ORDER.ordered);
      addOrdering(ws, later.task("stop"), instance.task("stop"), ORDER.ordered);
    }
  });
  if (cloneConfig.isPromotable) orderPromotable(ws, clone);
}

/** Interleaving needs equal numbers of instances per node, so that each has exactly one partner. */
export function canInterleaveColocation(ws: WorkingSet, colocation: Colocation): boolean {
  const { dependent, primary } = colocation;
  if (dependent.variant !== "clone" && dependent.variant !== "bundle") return false;
  if (!dependent.cloneConfig.interleave) return false;
  if (perNode(dependent) === perNode(primary)) return true;
  ws.notice(
    "error",
    "INTERLEAVE",
    `${dependent.id} and ${primary.id} differ in instances per node and cannot be interleaved`,
  );
  return false;
}

function perNode(resource: Resource): number {
  return resource.bundle ? resource.bundle.replicasPerHost : resource.cloneConfig.maxPerNode;
}

/** Colocates a resource with a clone: with its partner instance if interleaved, otherwise with any. */
export function applyCloneColocation(
  ws: WorkingSet,
  dependent: Resource,
  clone: Resource,
  colocation: Colocation,
): number {
  if (clone.assignment.provisional) return 0;
  if (clone.cloneConfig.isPromotable && colocation.primaryRole !== ROLE.unknown) {
    const delta = applyToPromotable(ws, dependent, clone, colocation);
    if (delta !== undefined) return delta;
  }
  const mandatory = colocation.score >= INFINITY_SCORE;
  if (canInterleaveColocation(ws, colocation)) {
    const partner = compatibleInstance(ws, dependent, clone, { current: false });
    if (partner) return applyColocation(ws, dependent, partner, colocation);
    if (mandatory) assignResource(ws, dependent, undefined, true, true);
    return 0;
  }
  if (mandatory) {
    const nodes = new Map<Node, number>();
    for (const instance of clone.children) {
      const node = locationOf(instance, false);
      if (node && !anyBlocked(instance))
        nodes.set(node, instance.assignment.allowed.get(node.index));
    }
    intersectNodes(ws, dependent.assignment, colocation, nodes, false);
    return 0;
  }
  let delta = 0;
  for (const instance of clone.children) {
    delta = addScores(delta, applyColocation(ws, dependent, instance, colocation));
  }
  return delta;
}
