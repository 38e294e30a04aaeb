import { addScores, INFINITY_SCORE } from "../../model/definition/score.ts";
import { colocationSource, noInstanceOf } from "../explain/reason-text.ts";
import type { Assignment, Colocation, Node, Resource } from "../state/entities.ts";
import { anyAllowed } from "../state/nodes.ts";
import { isBundled, outermost, topOf } from "../state/resource-state.ts";
import { ROLE } from "../state/roles.ts";
import type { WorkingSet } from "../state/working-set.ts";

/**
 * Applies the placement of a primary to its dependent (Pacemaker Explained, "Colocation"). For the
 * dependent's influence on the primary, see score-merging.ts.
 */

/** Whether this is a bundle's contained resource, as opposed to an implicit one. */
function isContent(resource: Resource): boolean {
  return isBundled(resource) && outermost(resource).bundle?.childClone === topOf(resource);
}

/** Returns the node whose attributes apply. For a resource in a container, this may be the host. */
function attributeNode(node: Node, resource: Resource): Node | undefined {
  if (node.kind !== "guest") return node;
  const inBundle = node.connection !== undefined && isBundled(node.connection);
  const host = (inBundle && isContent(resource)) || resource.config.attributeTarget === "host";
  return host ? node.connection?.container?.assignment.node : node;
}

/** Returns a node's value of a colocation attribute. In a guest, the host's value may apply. */
export function colocationValue(
  node: Node,
  attribute: string,
  resource: Resource,
): string | undefined {
  const owner = attributeNode(node, resource);
  return attribute === "#uname" ? owner?.name : owner?.attributes.get(attribute);
}

/** Compares values of a colocation attribute, ignoring case. */
export function sameValue(a: string | undefined, b: string | undefined): boolean {
  return a === b || (a !== undefined && b !== undefined && a.toLowerCase() === b.toLowerCase());
}

function roleResource(resource: Resource): Resource {
  return resource.replica?.child ?? resource;
}

/** Whether the dependent's preferences affect the primary (options `influence` and `critical`). */
export function hasInfluence(colocation: Colocation, resource?: Resource): boolean {
  const primary = resource ?? colocation.primary;
  // A bundle's connection must not cause a healthy container to move.
  if (colocation.dependent.config.isRemoteConnection && isBundled(colocation.dependent)) {
    if (!primary.found.failed && primary.found.runningOn.length === 1) return false;
  }
  return colocation.influence || primary.found.runningOn.length === 0;
}

/** Determines whether a colocation affects the dependent's location or role at this stage. */
export function colocationAffects(
  dependent: Resource,
  primary: Resource,
  colocation: Colocation,
  preview: boolean,
): "nothing" | "location" | "role" {
  if (!preview && primary.assignment.provisional) return "nothing";
  const dependentRole = roleResource(dependent);
  const primaryRole = roleResource(primary);
  if (
    colocation.dependentRole >= ROLE.unpromoted &&
    dependentRole.parent?.cloneConfig.isPromotable &&
    !dependentRole.assignment.provisional
  ) {
    return "role";
  }
  if (!preview && !dependent.assignment.provisional) return "nothing";
  if (
    colocation.dependentRole !== ROLE.unknown &&
    colocation.dependentRole !== dependentRole.assignment.nextRole
  ) {
    return "nothing";
  }
  if (
    colocation.primaryRole !== ROLE.unknown &&
    colocation.primaryRole !== primaryRole.assignment.nextRole
  ) {
    return "nothing";
  }
  return "location";
}

/** Applies the score of an assigned primary to the dependent's nodes. */
export function applyToScores(
  ws: WorkingSet,
  dependent: Resource,
  primary: Resource,
  colocation: Colocation,
): void {
  const where = primary.assignment.node;
  const { score, nodeAttribute } = colocation;
  if (!where && score < 0) return;
  const value = where && colocationValue(where, nodeAttribute, primary);
  const work = dependent.assignment.allowed.copyWithParts();
  const source = colocationSource(colocation);
  const detail = `with ${primary.id}`;
  for (const node of ws.nodes) {
    if (!work.has(node.index)) continue;
    if (!where) {
      work.add(node.index, -score, source, `${detail}, which will not run`);
    } else if (sameValue(colocationValue(node, nodeAttribute, dependent), value)) {
      if (score < INFINITY_SCORE) work.add(node.index, score, source, detail);
    } else if (score >= INFINITY_SCORE) {
      work.ban(node.index, source, `${detail} on ${where.name}`);
    }
  }
  if (Math.abs(score) >= INFINITY_SCORE || anyAllowed(ws, work))
    dependent.assignment.allowed = work;
}

/**
 * Applies a role-specific colocation to the promotion priority of an assigned instance. Returns the
 * amount added, which also applies to the instance's group.
 */
export function applyToPriority(
  dependent: Resource,
  primary: Resource,
  colocation: Colocation,
): number {
  const where = primary.assignment.node;
  const place = dependent.assignment.node;
  if (!place) return 0;
  if (where && colocation.primaryRole !== ROLE.unknown) {
    if (colocation.primaryRole !== roleResource(primary).assignment.nextRole) return 0;
  }
  const attribute = colocation.nodeAttribute;
  const primaryValue = where && colocationValue(where, attribute, primary);
  let sign = colocation.dependentRole === ROLE.unpromoted ? -1 : 1;
  if (!sameValue(colocationValue(place, attribute, dependent), primaryValue)) {
    const mandatory = colocation.score >= INFINITY_SCORE;
    if (!mandatory || colocation.dependentRole !== ROLE.promoted) return 0;
    sign = -1;
  }
  const delta = sign * colocation.score;
  dependent.assignment.priority = addScores(delta, dependent.assignment.priority);
  return delta;
}

/** Applies a colocation between two primitives to the dependent's location or role. */
export function applyPrimitiveColocation(
  ws: WorkingSet,
  dependent: Resource,
  primary: Resource,
  colocation: Colocation,
): number {
  const affects = colocationAffects(dependent, primary, colocation, false);
  if (affects === "role") return applyToPriority(dependent, primary, colocation);
  if (affects === "location") applyToScores(ws, dependent, primary, colocation);
  return 0;
}

/** Bans a dependent from all nodes except `nodes`, whose scores are added if `mergeScores` is set. */
export function intersectNodes(
  ws: WorkingSet,
  assignment: Assignment,
  colocation: Colocation,
  nodes: ReadonlyMap<Node, number>,
  mergeScores: boolean,
): void {
  const source = colocationSource(colocation);
  for (const node of ws.nodes) {
    if (!assignment.allowed.has(node.index)) continue;
    const score = nodes.get(node);
    if (score === undefined) {
      assignment.allowed.ban(node.index, source, noInstanceOf(colocation));
    } else if (mergeScores) {
      assignment.allowed.add(node.index, score, source, `with ${colocation.primary.id}`);
    }
  }
}
