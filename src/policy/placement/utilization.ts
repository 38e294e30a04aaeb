import { INFINITY_SCORE } from "../../model/definition/score.ts";
import { ACT, ORDER } from "../state/action-flags.ts";
import { clusterPseudoAction } from "../state/action-index.ts";
import type { Action, Node, Resource } from "../state/entities.ts";
import { addLocation, compareCapacity, isAllowed, sortedNodes } from "../state/nodes.ts";
import { addOrdering } from "../state/ordering.ts";
import type { ResourceConfig } from "../state/resource-config.ts";
import { isClone } from "../state/resource-state.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { colocationAffects } from "./colocation.ts";
import { thisWithColocations, withThisColocations } from "./colocation-lists.ts";

/** Node capacity and its use by resources (Pacemaker Explained, "Utilization"). */

type Amounts = Map<string, number>;

export function consumeCapacity(node: Node, config: ResourceConfig): void {
  change(node.remaining, config.utilization, -1);
}

export function releaseCapacity(node: Node, config: ResourceConfig): void {
  change(node.remaining, config.utilization, 1);
}

/** Only attributes that the node has count. */
function change(remaining: Amounts, amounts: Amounts, sign: number): void {
  for (const [name, amount] of amounts) {
    const left = remaining.get(name);
    if (left !== undefined) remaining.set(name, left + sign * amount);
  }
}

function sumInto(sum: Amounts, config: ResourceConfig): void {
  for (const [name, amount] of config.utilization) sum.set(name, (sum.get(name) ?? 0) + amount);
}

function fits(node: Node, amounts: Amounts): boolean {
  for (const [name, amount] of amounts) if (amount > (node.remaining.get(name) ?? 0)) return false;
  return true;
}

/** Every resource that must be where this one is, through any chain of mandatory colocations. */
function colocatedResources(resource: Resource, asker: Resource, found: Set<Resource>): void {
  if (found.has(resource)) return;
  if (resource.variant === "group") {
    const together = resource.config.isColocatedGroup || isClone(resource.parent);
    const members = together ? resource.children : resource.children.slice(0, 1);
    for (const member of members) colocatedResources(member, asker, found);
  }
  found.add(resource);
  for (const colocation of thisWithColocations(resource)) {
    const primary = colocation.primary;
    if (primary === asker || colocation.score !== INFINITY_SCORE) continue;
    if (colocationAffects(resource, primary, colocation, true) !== "location") continue;
    colocatedResources(primary, asker, found);
  }
  for (const colocation of withThisColocations(resource)) {
    const dependent = colocation.dependent;
    if (dependent === asker || colocation.score !== INFINITY_SCORE) continue;
    if (isClone(resource) && !isClone(dependent)) continue;
    if (colocationAffects(dependent, resource, colocation, true) !== "location") continue;
    colocatedResources(dependent, asker, found);
  }
}

/** Adds the utilization of an unassigned resource to `sum`. */
function addUnassigned(resource: Resource, all: ReadonlySet<Resource>, sum: Amounts): void {
  if (!resource.assignment.provisional) return;
  switch (resource.variant) {
    case "primitive":
      sumInto(sum, resource.config);
      return;
    case "group":
      addGroup(resource, all, sum);
      return;
    case "clone":
      addOneInstance(resource, all, sum);
      return;
    case "bundle": {
      const container = resource.bundle?.replicas[0]?.container;
      if (container) sumInto(sum, container.config);
    }
  }
}

function addGroup(group: Resource, all: ReadonlySet<Resource>, sum: Amounts): void {
  const together = group.config.isColocatedGroup || isClone(group.parent);
  const members = together ? group.children : group.children.slice(0, 1);
  for (const member of members) {
    if (member.assignment.provisional && !all.has(member)) addUnassigned(member, all, sum);
  }
}

function addOneInstance(clone: Resource, all: ReadonlySet<Resource>, sum: Amounts): void {
  let found = false;
  for (const instance of clone.children) {
    if (all.has(instance)) {
      found = true;
    } else if (instance.children.some((child) => all.has(child))) {
      addUnassigned(instance, all, sum);
      found = true;
    }
  }
  const first = clone.children[0];
  if (!found && first) addUnassigned(first, all, sum);
}

function neededTogether(colocated: ReadonlySet<Resource>): Amounts {
  const sum: Amounts = new Map();
  for (const resource of colocated) addUnassigned(resource, colocated, sum);
  return sum;
}

/**
 * Bans the nodes that lack the capacity for a resource and its colocated resources. If no node can
 * hold them all, considers the resource alone and returns the node with the most free capacity.
 */
export function banInsufficientCapacity(ws: WorkingSet, resource: Resource): Node | undefined {
  const { assignment } = resource;
  if (!ws.haveUtilization || ws.options.placementStrategy === "default") return undefined;
  const colocated = new Set<Resource>();
  colocatedResources(resource, resource, colocated);
  colocated.add(resource);
  const together = neededTogether(colocated);
  let mostFree: Node | undefined;
  let anyFits = false;
  for (const node of ws.nodes) {
    if (!assignment.allowed.has(node.index) || !isAllowed(assignment.allowed, node)) continue;
    if (fits(node, together)) anyFits = true;
    if (!mostFree || compareCapacity(node, mostFree) < 0) mostFree = node;
  }
  const needed = anyFits ? together : resource.config.utilization;
  const source = anyFits ? "utilization of all that must run together" : "utilization";
  for (const node of sortedNodes(ws, assignment.allowed, undefined)) {
    if (isAllowed(assignment.allowed, node) && !fits(node, needed)) {
      addLocation(ws, resource, node, -INFINITY_SCORE, source);
    }
  }
  return anyFits ? undefined : mostFree;
}

/** Returns the pseudo-action that follows all stops on a node, when their capacity is free. */
function loadStopped(ws: WorkingSet, node: Node): Action {
  const mark = clusterPseudoAction(ws, `load_stopped_${node.name}`);
  if (!mark.node) {
    mark.node = node;
    mark.clear(ACT.optional);
  }
  return mark;
}

/** Orders the stops on a node before any start or migration to it, to respect its capacity. */
export function orderByLoad(ws: WorkingSet, resource: Resource): void {
  for (const node of resource.found.runningOn) {
    addOrdering(ws, resource.task("stop"), loadStopped(ws, node), ORDER.load);
  }
  for (const node of ws.nodes) {
    if (!resource.assignment.allowed.has(node.index)) continue;
    const mark = loadStopped(ws, node);
    addOrdering(ws, mark, resource.task("start"), ORDER.load);
    addOrdering(ws, mark, resource.task("migrate_to"), ORDER.load);
  }
}
