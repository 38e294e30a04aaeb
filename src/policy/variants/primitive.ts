import { INFINITY_SCORE } from "../../model/definition/score.ts";
import { orderRestartAfterUnfencing } from "../actions/unfencing.ts";
import { assignResource } from "../placement/assign.ts";
import { thisWithColocations, withThisColocations } from "../placement/colocation-lists.ts";
import { newColocation } from "../placement/colocation-unpack.ts";
import { addDependentScores } from "../placement/score-merging.ts";
import { applySameSite } from "../placement/site-scores.ts";
import { banInsufficientCapacity, orderByLoad } from "../placement/utilization.ts";
import { ORDER } from "../state/action-flags.ts";
import type { Assignment, Colocation, Node, Resource } from "../state/entities.ts";
import { addLocation, anyAllowed, bestNode, isAllowed, isAvailable } from "../state/nodes.ts";
import { addOrdering } from "../state/ordering.ts";
import { currentNode, isUniqueClone, topOf } from "../state/resource-state.ts";
import { ROLE } from "../state/roles.ts";
import type { NestedWork } from "../state/work.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { applyColocation, assign } from "./variant.ts";

/** Primitives: node assignment and implicit constraints. */

function isMandatory(colocation: Colocation): boolean {
  return Math.abs(colocation.score) >= INFINITY_SCORE;
}

/** Assigns the primary if need be and applies the colocation to the dependent's scores. */
function* applyThisWith(ws: WorkingSet, colocation: Colocation, resource: Resource): NestedWork {
  const { primary, score, dependentRole } = colocation;
  const revertible = dependentRole >= ROLE.promoted || (score < 0 && score > -INFINITY_SCORE);
  const backup = revertible ? resource.assignment.allowed.copyWithParts() : undefined;
  if (primary.assignment.provisional) yield* assign(ws, primary, undefined, true);
  applyColocation(ws, resource, primary, colocation);
  if (backup && !anyAllowed(ws, resource.assignment.allowed)) resource.assignment.allowed = backup;
}

function* applyColocations(ws: WorkingSet, resource: Resource): NestedWork {
  const mine = thisWithColocations(resource);
  const theirs = withThisColocations(resource);
  if (mine.length + theirs.length === 0) return;
  // The mandatory ones first, to satisfy as many of them as possible.
  for (const mandatory of [true, false]) {
    for (const c of mine) if (isMandatory(c) === mandatory) yield* applyThisWith(ws, c, resource);
    for (const c of theirs) {
      if (isMandatory(c) === mandatory) yield* addDependentScores(ws, c, resource);
    }
  }
}

/** Assigns a primitive after the resources that it depends on. Dependency cycles are cut. */
export function* assignPrimitive(
  ws: WorkingSet,
  resource: Resource,
  prefer: Node | undefined,
  stopIfFail: boolean,
): NestedWork<Node | undefined> {
  const { found } = resource;
  const parent = resource.parent;
  if (parent && !parent.assignment.assigning) yield* assign(ws, parent, prefer, stopIfFail);
  if (!resource.assignment.provisional) return resource.assignment.node;
  if (resource.assignment.assigning) return undefined;
  resource.assignment.assigning = true;
  yield* applyColocations(ws, resource);
  if (resource.assignment.nextRole === ROLE.stopped) {
    addLocation(ws, resource, undefined, -INFINITY_SCORE, "target-role is Stopped");
  } else if (
    resource.assignment.nextRole > found.role &&
    !ws.quorate &&
    ws.options.noQuorumPolicy === "freeze"
  ) {
    resource.assignment.nextRole = found.role;
  }
  if (ws.options.fencingEnabled && !ws.haveFenceDevice) resource.managed = false;
  if (!resource.managed) {
    resource.assignment.nextRole = found.role;
    assignResource(ws, resource, currentNode(resource), true, stopIfFail);
  } else if (ws.options.stopAllResources) {
    assignResource(ws, resource, undefined, true, stopIfFail);
  } else {
    applySameSite(ws, resource);
    assignBestNode(ws, resource, prefer, stopIfFail);
  }
  resource.assignment.assigning = false;
  if (resource.config.isRemoteConnection) connectionAssigned(ws, resource);
  return resource.assignment.node;
}

/** The best node, unless the preferred one or the present one is just as good. */
function assignBestNode(
  ws: WorkingSet,
  resource: Resource,
  preferred: Node | undefined,
  stopIfFail: boolean,
): void {
  const mostFree = banInsufficientCapacity(ws, resource);
  const prefer = preferred ?? mostFree;
  if (!resource.assignment.provisional) return;
  const table = resource.assignment.allowed;
  const current = currentNode(resource);
  const best = bestNode(ws, table, current);
  let chosen: Node | undefined;
  if (prefer && best && table.has(prefer.index)) {
    const enough = table.get(prefer.index) >= table.get(best.index);
    if (enough && isAllowed(table, prefer)) chosen = prefer;
  }
  if (!chosen && best) {
    chosen = best;
    const score = table.get(best.index);
    const mayStay =
      !isUniqueClone(resource.parent) &&
      score > 0 &&
      isAvailable(best) &&
      current &&
      isAvailable(current);
    if (mayStay && table.has(current.index) && table.get(current.index) === score) chosen = current;
  }
  assignResource(ws, resource, chosen, false, stopIfFail);
}

/** A remote node is online if its connection will be, and shut down if not. */
function connectionAssigned(ws: WorkingSet, connection: Resource): void {
  const node = connection.remoteNode ?? ws.nodeByName.get(connection.id);
  if (!node) return;
  if (connection.assignment.node && connection.assignment.nextRole !== ROLE.stopped) {
    node.online = true;
    if (node.unseen) node.unclean = false;
  } else {
    node.shutdown = true;
  }
}

/** Adds the implicit constraints for restarts, promotion, unfencing, utilization and containers. */
export function constrainPrimitive(ws: WorkingSet, resource: Resource): void {
  const { config } = resource;
  if (!resource.managed) return;
  addOrdering(
    ws,
    resource.task("stop"),
    resource.task("start"),
    ORDER.ordered | ORDER.firstImpliesNext | ORDER.restart,
  );
  if (topOf(resource).cloneConfig.isPromotable || resource.found.role > ROLE.unpromoted) {
    addOrdering(ws, resource.task("demote"), resource.task("stop"), ORDER.promotedNextImpliesFirst);
    addOrdering(ws, resource.task("start"), resource.task("promote"), ORDER.unrunnableFirstBlocks);
  }
  // A probe on the same node cancels the deletion of the history, so that its result is kept.
  const unlessProbed = ORDER.ifOnSameNode | ORDER.nextCancelsFirst;
  addOrdering(ws, resource.task("lrm_delete"), resource.task("monitor"), unlessProbed);
  addOrdering(ws, resource.task("delete"), resource.task("monitor"), unlessProbed);
  if (!config.isFenceDevice && ws.enableUnfencing && config.needsUnfencing) {
    for (const node of ws.nodes) {
      if (resource.assignment.allowed.has(node.index))
        orderRestartAfterUnfencing(ws, node, resource);
    }
  }
  const balanced = ws.options.placementStrategy !== "default";
  if (balanced && config.utilization.size > 0) orderByLoad(ws, resource);
  if (resource.container) constrainToContainer(ws, resource, resource.container);
  if (config.isRemoteConnection || config.isFenceDevice) avoidRemoteNodes(ws, resource.assignment);
}

function avoidRemoteNodes(ws: WorkingSet, assignment: Assignment): void {
  for (const node of ws.nodes) {
    if (node.kind !== "remote" && node.kind !== "guest") continue;
    if (assignment.allowed.has(node.index))
      assignment.allowed.ban(node.index, "on cluster nodes only");
  }
}

function guestConnectionIn(container: Resource): Resource | undefined {
  return container.fillers.find((filler) => filler.config.isRemoteConnection);
}

function constrainToContainer(ws: WorkingSet, resource: Resource, container: Resource): void {
  let remote: Resource | undefined;
  const nested = resource.config.isRemoteConnection && topOf(resource).parent?.variant === "bundle";
  const inBundle = resource.parent?.variant === "bundle" || nested;
  if (resource.config.isRemoteConnection) {
    if (!inBundle) avoidRemoteNodes(ws, container.assignment);
    addOrdering(ws, container.task("monitor"), resource.task("stop"), ORDER.ordered);
  } else if (container.config.isRemoteConnection) {
    remote = container;
  } else {
    remote = guestConnectionIn(container);
  }
  if (remote) {
    for (const node of ws.nodes) {
      if (node.connection !== remote && resource.assignment.allowed.has(node.index)) {
        resource.assignment.allowed.ban(node.index, `only on ${remote.id}`);
      }
    }
    return;
  }
  addOrdering(
    ws,
    container.task("start"),
    resource.task("start"),
    ORDER.firstImpliesNext | ORDER.unrunnableFirstBlocks,
  );
  addOrdering(ws, resource.task("stop"), container.task("stop"), ORDER.nextImpliesFirst);
  newColocation(ws, {
    id: "#resource-with-container",
    dependent: resource,
    primary: container,
    score: resource.config.isRemoteConnection && inBundle ? 10000 : INFINITY_SCORE,
    influence: true,
    explicit: false,
  });
}
