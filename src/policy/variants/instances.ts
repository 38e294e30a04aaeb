import { INFINITY_SCORE } from "../../model/definition/score.ts";
import type { ScorePart } from "../../model/reports/plan.ts";
import { createCloneNotifications } from "../actions/notify.ts";
import { nodeProblem } from "../explain/reason-text.ts";
import { unassignResource } from "../placement/assign.ts";
import { compareInstances } from "../placement/instance-order.ts";
import { applySpread } from "../placement/site-scores.ts";
import { ACT } from "../state/action-flags.ts";
import { pseudoAction } from "../state/action-index.ts";
import type { Assignment, Node, Resource } from "../state/entities.ts";
import { addLocation, isAvailable } from "../state/nodes.ts";
import { currentNode } from "../state/resource-state.ts";
import type { ScoreTable } from "../state/score-table.ts";
import type { NestedWork } from "../state/work.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { assign, createActions } from "./variant.ts";

/**
 * Placing and running the instances of clones and the containers of bundles. The collective counts
 * how many instances each node has got (`counts`).
 */

/** Returns the resource that holds the instance counts: the parent, if there is one. */
function holder(instance: Resource): Resource {
  return instance.parent ?? instance;
}

function canRun(instance: Resource, node: Node, maxPerNode: number): boolean {
  if (instance.found.orphan || !isAvailable(node)) return false;
  const top = holder(instance);
  if (!top.assignment.allowed.has(node.index) || top.assignment.allowed.get(node.index) < 0)
    return false;
  return (top.assignment.counts?.[node.index] ?? 0) < maxPerNode;
}

function whyNotHere(instance: Resource, node: Node): Omit<ScorePart, "score"> {
  const whole = holder(instance);
  if (instance.found.orphan) return { source: `more instances than ${whole.id} allows` };
  const problem = nodeProblem(node);
  if (problem !== undefined) return { source: problem };
  if (whole.assignment.allowed.has(node.index) && whole.assignment.allowed.get(node.index) >= 0) {
    return { source: `another instance of ${whole.id} is here` };
  }
  const ban = whole.assignment.allowed.parts?.[node.index]?.find(
    ({ score }) => score <= -INFINITY_SCORE,
  );
  return ban ?? { source: `${whole.id} may not run here` };
}

function banUnavailable(ws: WorkingSet, instance: Resource, maxPerNode: number): void {
  for (const node of ws.nodes) {
    if (!instance.assignment.allowed.has(node.index) || canRun(instance, node, maxPerNode))
      continue;
    const { detail, ...source } = ws.explain ? whyNotHere(instance, node) : { source: "" };
    for (const { assignment } of [instance, ...instance.children]) {
      const { allowed } = assignment;
      // An existing ban already has its own explanation.
      if (allowed.has(node.index) && allowed.get(node.index) > -INFINITY_SCORE) {
        allowed.ban(node.index, source, detail);
      }
    }
  }
}

function countOn(instance: Resource, node: Node | undefined): void {
  const counts = holder(instance).assignment.counts;
  if (node && counts) counts[node.index]! += 1;
}

function* assignInstance(
  ws: WorkingSet,
  instance: Resource,
  prefer: Node | undefined,
  maxPerNode: number,
): NestedWork<Node | undefined> {
  if (instance.assignment.assigning) return undefined;
  banUnavailable(ws, instance, maxPerNode);
  applySpread(ws, instance);
  const chosen = yield* assign(ws, instance, prefer, prefer === undefined);
  countOn(instance, chosen);
  return chosen;
}

function backupTables(
  resource: Resource,
  backup = new Map<Resource, ScoreTable>(),
): Map<Resource, ScoreTable> {
  backup.set(resource, resource.assignment.allowed.copyWithParts());
  for (const child of resource.children) backupTables(child, backup);
  return backup;
}

function restoreTables(backup: ReadonlyMap<Resource, ScoreTable>): void {
  for (const [resource, table] of backup) resource.assignment.allowed = table.copyWithParts();
}

/**
 * Tries to keep an instance on its current node. If another node scores higher, reserves one
 * instance for that node and tries again, so that as few instances as possible move.
 */
function* assignEarly(
  ws: WorkingSet,
  instance: Resource,
  current: Node,
  maxPerNode: number,
  available: number,
): NestedWork<boolean> {
  const score = instance.assignment.allowed.has(current.index)
    ? instance.assignment.allowed.get(current.index)
    : -1;
  if (score < 0 || !isAvailable(current)) return false;
  const backup = backupTables(instance);
  const top = holder(instance);
  const counts = top.assignment.counts!;
  top.assignment.counts = counts.slice();
  let chosen: Node | undefined;
  let reserved = 0;
  while (reserved < available) {
    chosen = yield* assignInstance(ws, instance, current, maxPerNode);
    if (chosen === current) break;
    restoreTables(backup);
    if (!chosen) {
      unassignResource(instance);
      break;
    }
    reserved++;
    unassignResource(instance);
    chosen = undefined;
  }
  top.assignment.counts = counts;
  if (!chosen) return false;
  countOn(instance, chosen);
  return true;
}

/** Returns the node of an active, healthy, unassigned instance, unless that node is already full. */
function preferredNode(instance: Resource, optimalPerNode: number): Node | undefined {
  if (
    instance.found.runningOn.length === 0 ||
    !instance.assignment.provisional ||
    instance.found.failed
  )
    return undefined;
  const node = currentNode(instance);
  if (!node || !isAvailable(node)) return undefined;
  const top = holder(instance);
  if (
    top.assignment.allowed.has(node.index) &&
    (top.assignment.counts?.[node.index] ?? 0) >= optimalPerNode
  )
    return undefined;
  return node;
}

function resetCounts(ws: WorkingSet, assignment: Assignment): number {
  assignment.counts = new Int32Array(ws.nodes.length);
  let available = 0;
  for (const node of ws.nodes) {
    if (assignment.allowed.has(node.index) && isAvailable(node)) available++;
  }
  return available;
}

/** Assigns up to `maxTotal` instances, at most `maxPerNode` to a node, preferably where they are. */
export function* assignInstances(
  ws: WorkingSet,
  assignment: Assignment,
  instances: readonly Resource[],
  maxTotal: number,
  maxPerNode: number,
): NestedWork {
  const nodes = resetCounts(ws, assignment);
  const optimal = Math.max(1, nodes > 0 ? Math.trunc(maxTotal / nodes) : 0);
  let assigned = 0;
  for (const instance of instances) {
    if (assigned >= maxTotal) break;
    if (!instance.assignment.provisional) continue;
    const current = preferredNode(instance, optimal);
    if (!current) continue;
    if (yield* assignEarly(ws, instance, current, maxPerNode, maxTotal - assigned)) assigned++;
  }
  for (const instance of instances) {
    if (!instance.assignment.provisional) continue;
    if (assigned >= maxTotal) {
      addLocation(ws, instance, undefined, -INFINITY_SCORE, "enough instances elsewhere");
      // The instance stays unassigned, and is stopped when its actions are created.
    } else if (yield* assignInstance(ws, instance, undefined, maxPerNode)) {
      assigned++;
    }
  }
}

/** Each flag is set if it applies to at least one instance. */
interface InstanceStates {
  starting: boolean;
  stopping: boolean;
  restarting: boolean;
  active: boolean;
}

function checkInstance(instance: Resource, states: InstanceStates): void {
  if (instance.variant !== "primitive") {
    for (const child of instance.children) checkInstance(child, states);
    return;
  }
  if (instance.found.runningOn.length > 0) states.active = true;
  let starting = false;
  let stopping = false;
  for (const action of instance.actions.tasks.get("start") ?? []) {
    if (!action.is(ACT.optional) && action.is(ACT.runnable)) starting = true;
  }
  for (const action of instance.actions.tasks.get("stop") ?? []) {
    if (!action.is(ACT.optional) && action.flags & (ACT.pseudo | ACT.runnable)) stopping = true;
  }
  if (starting) states.starting = true;
  if (stopping) states.stopping = true;
  if (starting && stopping) states.restarting = true;
}

/** Creates the actions of the instances and the pseudo-actions of the collective. */
export function createInstanceActions(
  ws: WorkingSet,
  collective: Resource,
  instances: readonly Resource[],
): void {
  const states: InstanceStates = {
    starting: false,
    stopping: false,
    restarting: false,
    active: false,
  };
  for (const instance of instances) {
    createActions(ws, instance);
    checkInstance(instance, states);
  }
  const start = pseudoAction(ws, collective, "start", !states.starting, true);
  const started = pseudoAction(ws, collective, "running", !states.starting, false);
  started.priority = INFINITY_SCORE;
  if (states.active || states.starting) started.set(ACT.runnable);
  else started.clear(ACT.runnable);
  const stop = pseudoAction(ws, collective, "stop", !states.stopping, true);
  const stopped = pseudoAction(ws, collective, "stopped", !states.stopping, true);
  stopped.priority = INFINITY_SCORE;
  if (!states.restarting) stop.set(ACT.migratable);
  if (collective.variant === "clone") {
    createCloneNotifications(ws, collective, { start, started, stop, stopped });
  }
}

/** Sorts instances into the order in which they are to be assigned. */
export function sortInstances(ws: WorkingSet, instances: Resource[]): void {
  instances.sort((a, b) => compareInstances(ws, a, b));
}
