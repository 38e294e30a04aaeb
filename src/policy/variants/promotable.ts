import { isAsExpected, OCF } from "../../model/agents/exit-code.ts";
import { addScores, INFINITY_SCORE, parseLooseScore } from "../../model/definition/score.ts";
import { createPromotionNotifications } from "../actions/notify.ts";
import {
  colocationValue,
  hasInfluence,
  intersectNodes,
  sameValue,
} from "../placement/colocation.ts";
import { thisWithColocations, withThisColocations } from "../placement/colocation-lists.ts";
import { compatibleInstance } from "../placement/instance-match.ts";
import { compareInstances } from "../placement/instance-order.ts";
import { mergeScores } from "../placement/score-merging.ts";
import { promotionBonus } from "../placement/site-scores.ts";
import { banPromotionWithoutTicket } from "../placement/tickets.ts";
import { ACT, ORDER } from "../state/action-flags.ts";
import { pseudoAction } from "../state/action-index.ts";
import type { Assignment, Colocation, Node, Resource } from "../state/entities.ts";
import { guestWillRun, isAvailable } from "../state/nodes.ts";
import { addOrdering } from "../state/ordering.ts";
import { locationOf, primitivesOf, roleOf, topOf } from "../state/resource-state.ts";
import { ROLE } from "../state/roles.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { applyColocation, createActions } from "./variant.ts";

/**
 * Selects the instances of a promotable clone to promote. Each agent sets a promotion score (the
 * node attribute `master-<resource>`), and constraints for the promoted role add to it.
 */

function counterpart(instance: Resource, baseId: string): Resource | undefined {
  return primitivesOf(instance).find((primitive) => primitive.baseId === baseId);
}

/** An instance's promotion score applies only on allowed nodes where its state is known. */
function scoreApplies(resource: Resource, node: Node): boolean {
  const table = resource.assignment.allowed;
  const allowed = table.has(node.index) && table.get(node.index) >= 0;
  const clone = topOf(resource);
  if (!clone.cloneConfig.isUnique) {
    const peers = clone.children.map((instance) => counterpart(instance, resource.baseId));
    const active = peers.find((peer) => peer?.found.runningOn.includes(node));
    if (active === resource) return allowed;
    if (!active && peers.some((peer) => peer?.found.knownOn.has(node))) return allowed;
  }
  if (resource.found.runningOn.length === 0 && resource.found.knownOn.size === 0) return allowed;
  return allowed && (resource.found.knownOn.has(node) || resource.found.runningOn.includes(node));
}

/** Reads a promotion score attribute. For a resource in a container, the host's value may apply. */
function attributeOf(resource: Resource, node: Node, name: string): string | undefined {
  if (node.kind === "guest" && resource.config.attributeTarget === "host") {
    const container = node.connection?.container;
    const host = resource.assignment.provisional
      ? container?.found.runningOn[0]
      : container?.assignment.node;
    return host?.attributes.get(name);
  }
  return node.attributes.get(name);
}

/** Returns the promotion score of an instance on a node, if one is set. */
function promotionScore(resource: Resource, node: Node): number | undefined {
  if (resource.children.length > 0) {
    let sum: number | undefined;
    for (const child of resource.children) {
      const score = promotionScore(child, node);
      if (score !== undefined) sum = (sum ?? 0) + score;
    }
    return sum;
  }
  if (!scoreApplies(resource, node)) return undefined;
  const recorded = resource.found.historyId ?? resource.id;
  let text = attributeOf(resource, node, `master-${recorded}`);
  if (text === undefined && !resource.cloneConfig.isUnique)
    text = attributeOf(resource, node, `master-${resource.baseId}`);
  if (text === undefined) return undefined;
  return parseLooseScore(text) ?? 0;
}

/** Lets instances prefer the nodes where they would be promoted. */
export function addPromotionScores(ws: WorkingSet, clone: Resource): void {
  if (clone.assignment.promotionAdded) return;
  clone.assignment.promotionAdded = true;
  for (const instance of clone.children) {
    for (const node of ws.nodes) {
      if (!instance.assignment.allowed.has(node.index) || !isAvailable(node)) continue;
      const score = promotionScore(instance, node) ?? 0;
      if (score > 0) instance.assignment.allowed.add(node.index, score, "promotion score");
      if (score > instance.assignment.priority) instance.assignment.priority = score;
    }
  }
}

function setCurrentUnpromoted(resource: Resource): void {
  if (resource.found.role === ROLE.started) resource.found.role = ROLE.unpromoted;
  for (const child of resource.children) setCurrentUnpromoted(child);
}

function setNextUnpromoted(resource: Resource): void {
  const active = primitivesOf(resource).some((primitive) => primitive.assignment.node);
  if (active) resource.assignment.nextRole = ROLE.unpromoted;
  else resource.assignment.nextRole = ROLE.stopped;
  for (const child of resource.children) setNextUnpromoted(child);
}

function setNextPromoted(resource: Resource): void {
  if (resource.assignment.nextRole === ROLE.unknown) resource.assignment.nextRole = ROLE.promoted;
  for (const child of resource.children) setNextPromoted(child);
}

function addPromotedLocations(
  ws: WorkingSet,
  assignment: Assignment,
  owner: Resource,
  node: Node,
): void {
  for (const location of ws.promotedLocations.get(owner) ?? []) {
    for (const entry of location.scores) {
      if (entry.node === node) assignment.priority = addScores(assignment.priority, entry.score);
    }
  }
}

function setPriority(ws: WorkingSet, clone: Resource, instance: Resource): void {
  const { assignment } = instance;
  if (roleOf(instance, true) === ROLE.started) setCurrentUnpromoted(instance);
  const node = locationOf(instance, false);
  if (!node) return;
  const next = roleOf(instance, false);
  if (next === ROLE.started || next === ROLE.unknown) {
    assignment.priority = promotionScore(instance, node) ?? -1;
  } else if (next === ROLE.unpromoted || next === ROLE.stopped) {
    assignment.priority = -INFINITY_SCORE;
  }
  addPromotedLocations(ws, assignment, instance, node);
  addPromotedLocations(ws, assignment, clone, node);
  for (const c of thisWithColocations(instance)) applyColocation(ws, instance, c.primary, c);
  assignment.sortIndex = next === ROLE.promoted ? INFINITY_SCORE : assignment.priority;
}

function mergePromoted(ws: WorkingSet, clone: Resource, c: Colocation): void {
  const { assignment } = clone;
  const chain = { ws, target: clone, thisWith: false, nonNegative: true, active: true };
  const merged = mergeScores(chain, c.dependent, c, assignment.allowed);
  if (merged !== assignment.allowed) {
    merged.parts ??= assignment.allowed.parts;
    assignment.allowed = merged;
  }
}

/** Whether the running transition is about to promote this instance. */
function isDecided(ws: WorkingSet, clone: Resource, instance: Resource): boolean {
  const node = locationOf(instance, false);
  return node !== undefined && (ws.promoting.get(clone.id)?.includes(node.name) ?? false);
}

/**
 * A new member of a promoted group sets its score on one node after the other. Until it is promoted too, and has had
 * the chance to set its score here, the sums say nothing about the nodes.
 */
function isBeingCompleted(ws: WorkingSet, clone: Resource, instance: Resource): boolean {
  if (ws.definition.keepsPromotedGroup !== true || instance.assignment.sortIndex < 0) return false;
  const members = instance.children;
  const isPromoted = ({ found }: Resource): boolean => found.role === ROLE.promoted;
  if (!members.some(isPromoted) || members.some(({ found }) => found.failed)) return false;
  return members.every(isPromoted)
    ? members.some((member) => isScoreDue(ws, member))
    : isDecided(ws, clone, instance);
}

/** Whether a promoted member has a score only on other nodes, and has not been monitored in that role yet. */
function isScoreDue(ws: WorkingSet, member: Resource): boolean {
  const [node] = member.found.runningOn;
  const hasScore = (each: Node): boolean => each.attributes.has(`master-${member.baseId}`);
  if (node === undefined || hasScore(node) || !ws.nodes.some(hasScore)) return false;
  return !member.found.histories[node.index]?.entries.some(
    ({ record }) => record.intervalMs > 0 && isAsExpected(record.rc, OCF.runningPromoted),
  );
}

/** Sorts the instances with the best candidate for promotion first. */
function sortPromotable(ws: WorkingSet, clone: Resource): void {
  if (clone.assignment.promotionSorted) return;
  clone.assignment.promotionSorted = true;
  clone.assignment.mergingScores = true;
  for (const instance of clone.children) {
    const node = locationOf(instance, false);
    if (instance.assignment.sortIndex < 0 || !node) continue;
    clone.assignment.allowed.add(
      node.index,
      instance.assignment.sortIndex,
      `promotion of ${instance.id}`,
    );
    const bonus = promotionBonus(ws, clone, node);
    if (bonus > 0) clone.assignment.allowed.add(node.index, bonus, `stays at site ${node.site}`);
  }
  // "This with" colocations are in the priorities already.
  for (const c of withThisColocations(clone)) {
    if (c.primaryRole !== ROLE.promoted || !hasInfluence(c)) continue;
    mergePromoted(ws, clone, c);
  }
  banPromotionWithoutTicket(ws, clone);
  for (const instance of clone.children) {
    const node = locationOf(instance, false);
    if (!instance.managed && instance.assignment.nextRole === ROLE.promoted)
      instance.assignment.sortIndex = INFINITY_SCORE;
    else if (!node) instance.assignment.sortIndex = -INFINITY_SCORE;
    else if (instance.assignment.sortIndex >= 0)
      instance.assignment.sortIndex = clone.assignment.allowed.get(node.index);
    if (isBeingCompleted(ws, clone, instance))
      instance.assignment.sortIndex = Math.max(instance.assignment.sortIndex, INFINITY_SCORE - 1);
  }
  clone.children.sort((a, b) => {
    if (a.assignment.sortIndex !== b.assignment.sortIndex)
      return b.assignment.sortIndex - a.assignment.sortIndex;
    const roles = roleOf(b, true) - roleOf(a, true);
    if (roles !== 0) return roles;
    const decided = Number(isDecided(ws, clone, b)) - Number(isDecided(ws, clone, a));
    return decided !== 0 ? decided : compareInstances(ws, a, b);
  });
  clone.assignment.mergingScores = false;
}

/** The node where an instance (and every member of it) can be promoted. */
function promotionNode(ws: WorkingSet, clone: Resource, resource: Resource): Node | undefined {
  for (const child of resource.children) {
    if (!promotionNode(ws, clone, child)) return undefined;
  }
  const node = locationOf(resource, false);
  if (!node) return undefined;
  if (!resource.managed) {
    if (roleOf(resource, true) !== ROLE.promoted) return undefined;
  } else if (resource.assignment.priority < 0 || !isAvailable(node) || !guestWillRun(node)) {
    return undefined;
  }
  if (!clone.assignment.allowed.has(node.index)) return undefined;
  const full = (clone.assignment.counts?.[node.index] ?? 0) >= clone.cloneConfig.promotedMaxPerNode;
  return full && resource.managed ? undefined : node;
}

/** A group counts as managed even if it cannot be demoted, because its node is in maintenance or has left. */
function isFixedGroup(ws: WorkingSet, instance: Resource): boolean {
  return (
    ws.definition.keepsPromotedGroup === true &&
    instance.managed &&
    instance.children.some(({ managed, found }) => !managed && found.role === ROLE.promoted)
  );
}

/** Chooses the instances to be promoted, the best first, up to `promoted-max`. */
export function setInstanceRoles(ws: WorkingSet, clone: Resource): void {
  clone.assignment.counts = new Int32Array(ws.nodes.length);
  for (const instance of clone.children) setPriority(ws, clone, instance);
  sortPromotable(ws, clone);
  const fixed = clone.children.filter((instance) => isFixedGroup(ws, instance));
  for (const instance of fixed) setNextPromoted(instance);
  let promoted = fixed.length;
  for (const instance of clone.children) {
    if (fixed.includes(instance)) continue;
    let node: Node | undefined;
    if (
      instance.assignment.sortIndex >= 0 &&
      (promoted < clone.cloneConfig.promotedMax || !clone.managed)
    ) {
      node = promotionNode(ws, clone, instance);
    }
    const frozen = !ws.quorate && ws.options.noQuorumPolicy === "freeze";
    if (!node || (instance.found.role < ROLE.promoted && frozen)) {
      setNextUnpromoted(instance);
      continue;
    }
    clone.assignment.counts[node.index]! += 1;
    setNextPromoted(instance);
    promoted++;
  }
}

function roleChanges(resource: Resource): { promoting: boolean; demoting: boolean } {
  const required = (task: string): boolean =>
    primitivesOf(resource).some((p) => p.actions.tasks.get(task)?.some((a) => !a.is(ACT.optional)));
  return { promoting: required("promote"), demoting: required("demote") };
}

export function createPromotableActions(ws: WorkingSet, clone: Resource): void {
  let promoting = false;
  let demoting = false;
  for (const instance of clone.children) {
    createActions(ws, instance);
    const changes = roleChanges(instance);
    promoting ||= changes.promoting;
    demoting ||= changes.demoting;
  }
  const promote = pseudoAction(ws, clone, "promote", !promoting, true);
  const promoted = pseudoAction(ws, clone, "promoted", !promoting, true);
  promoted.priority = INFINITY_SCORE;
  const demote = pseudoAction(ws, clone, "demote", !demoting, true);
  const demoted = pseudoAction(ws, clone, "demoted", !demoting, true);
  demoted.priority = INFINITY_SCORE;
  createPromotionNotifications(ws, clone, { promote, promoted, demote, demoted });
  for (const instance of clone.children) instance.assignment.priority = clone.assignment.priority;
}

/** Orders the phases of a promotable clone or bundle: demote, stop, start, promote. */
export function orderRestarts(ws: WorkingSet, clone: Resource): void {
  for (const [first, next] of [
    ["stopped", "start"],
    ["stopped", "promote"],
    ["demoted", "stop"],
    ["demoted", "start"],
    ["demoted", "promote"],
    ["running", "promote"],
    ["demote", "demoted"],
  ] as const) {
    addOrdering(ws, clone.task(first), clone.task(next), ORDER.ordered);
  }
}

export function orderPromotable(ws: WorkingSet, clone: Resource): void {
  orderRestarts(ws, clone);
  let previous: Resource | undefined;
  for (const instance of clone.children) {
    addOrdering(ws, instance.task("demote"), instance.task("promote"), ORDER.ordered);
    addOrdering(ws, clone.task("promote"), instance.task("promote"), ORDER.ordered);
    addOrdering(ws, instance.task("promote"), clone.task("promoted"), ORDER.ordered);
    addOrdering(ws, clone.task("demote"), instance.task("demote"), ORDER.nextGraphsFirst);
    addOrdering(ws, instance.task("demote"), clone.task("demoted"), ORDER.firstGraphsNext);
    if (previous && clone.cloneConfig.ordered) {
      addOrdering(ws, previous.task("promote"), instance.task("promote"), ORDER.ordered);
      addOrdering(ws, instance.task("demote"), previous.task("demote"), ORDER.ordered);
    }
    previous = instance;
  }
}

/** Colocates a resource with one role of a clone. Returns undefined if the ordinary rules apply. */
export function applyToPromotable(
  ws: WorkingSet,
  dependent: Resource,
  clone: Resource,
  c: Colocation,
): number | undefined {
  const { assignment } = dependent;
  if (assignment.provisional) {
    colocateDependent(ws, dependent, clone, c);
    return 0;
  }
  if (c.dependentRole !== ROLE.promoted) return undefined;
  const wanted = { current: false, role: c.primaryRole, attribute: c.nodeAttribute };
  const partner = compatibleInstance(ws, dependent, clone, wanted);
  let delta = 0;
  if (partner) delta = c.score;
  else if (c.score >= INFINITY_SCORE) delta = -INFINITY_SCORE;
  assignment.priority = addScores(delta, assignment.priority);
  return delta;
}

function colocateDependent(
  ws: WorkingSet,
  dependent: Resource,
  clone: Resource,
  c: Colocation,
): void {
  const { assignment } = dependent;
  const nodes = new Map<Node, number>();
  for (const instance of clone.children) {
    const place = locationOf(instance, false);
    if (!place || roleOf(instance, false) !== c.primaryRole) continue;
    nodes.set(place, instanceScore(instance, place));
    if (c.score >= INFINITY_SCORE) continue;
    const value = colocationValue(place, c.nodeAttribute, clone);
    for (const node of ws.nodes) {
      if (!assignment.allowed.has(node.index)) continue;
      if (!sameValue(colocationValue(node, c.nodeAttribute, dependent), value)) continue;
      assignment.allowed.add(node.index, c.score, `colocation ${c.id}`, `with ${instance.id}`);
    }
  }
  const bothPromoted = c.dependentRole === ROLE.promoted && c.primaryRole === ROLE.promoted;
  if (c.score >= INFINITY_SCORE && !bothPromoted) intersectNodes(ws, assignment, c, nodes, true);
}

/** Returns an instance's score on its assigned node; 0 for an unmanaged instance. */
function instanceScore(instance: Resource, node: Node): number {
  const primitive = primitivesOf(instance)[0] ?? instance;
  if (!primitive.managed) return 0;
  return primitive.assignment.allowed.has(node.index)
    ? primitive.assignment.allowed.get(node.index)
    : 0;
}
