import type { WallTime } from "../core/units.ts";
import type { RunningOperation } from "../model/agents/running-operation.ts";
import type { ClusterStatus } from "../model/cluster/cluster-status.ts";
import type { Failback } from "../model/definition/failback.ts";
import type { PolicyDefinition } from "../model/definition/policy-definition.ts";
import type { Plan } from "../model/reports/plan.ts";
import { clearFailcount, clearHistory, clearOrphanFailcounts } from "./actions/cleanup.ts";
import { fenceAction } from "./actions/fence-action.ts";
import { awaitFencingOfMembers } from "./actions/fenced-members.ts";
import { scheduleFencingAndShutdowns } from "./actions/fencing.ts";
import { checkHistories, checkLate, noteRecurring } from "./actions/history-check.ts";
import { scheduleProbes } from "./actions/probes.ts";
import { orderRemoteConnections } from "./actions/remote.ts";
import { copiesToRestart, restartCopies } from "./actions/retained-copies.ts";
import { applyShutdownLocks } from "./actions/shutdown-lock.ts";
import { Changeover } from "./change/changeover.ts";
import { unpackRemoved } from "./change/removed-resources.ts";
import { chooseSurplusInstances } from "./change/surplus-instances.ts";
import { noteBlocked } from "./explain/notices.ts";
import { createPlacements } from "./explain/placement.ts";
import { createSummary } from "./explain/summary.ts";
import { createGraph } from "./graph/graph.ts";
import { applyOrderings } from "./ordering/apply-orderings.ts";
import { unpackOrder } from "./ordering/ordering-unpack.ts";
import { afterRunning } from "./ordering/running-order.ts";
import { unpackColocation } from "./placement/colocation-unpack.ts";
import { findFailbacks, waitingAt } from "./placement/failback-waits.ts";
import { applyInterfaceFaults } from "./placement/interface-faults.ts";
import { applyHealth, applyNodeCriteria, unpackLocation } from "./placement/location.ts";
import { sortByAssignment } from "./placement/resource-order.ts";
import { unpackTicket } from "./placement/tickets.ts";
import { preferReadyNodes } from "./placement/unready-nodes.ts";
import { ORDER } from "./state/action-flags.ts";
import { orderActions, resourceAction } from "./state/action-index.ts";
import type { Node, Resource } from "./state/entities.ts";
import { isBundled } from "./state/resource-state.ts";
import { finish, flat, forEach, type Work } from "./state/work.ts";
import { WorkingSet } from "./state/working-set.ts";
import { withoutBlockedRestarts } from "./unpack/blocked-starts.ts";
import { unpack } from "./unpack/unpack.ts";
import { addInternalConstraints, assign, createActions } from "./variants/variant.ts";
import { VARIANTS } from "./variants/variant-table.ts";

/**
 * The policy engine: what should run where, and how to get there. Pacemaker's scheduler in stages:
 *
 *     unpack        definition and status become the working set
 *     constrain     constraints, health, stickiness, failures become scores and orderings
 *     assign        every resource gets a node and a role
 *     act           every change becomes actions; probes, fencing, shutdown
 *     order         orderings make actions necessary or impossible, until nothing changes
 *     read out      graph, summary, placements
 */

export interface PlanOptions {
  /** Record the components of every score. This makes planning slower. */
  readonly explain?: boolean;
  /** The input may have its secrets masked, as reports do; for simulations only. */
  readonly sanitized?: boolean;
  /**
   * Maps each promotable clone to the nodes on which the running transition promotes it. This
   * breaks ties, so that a score that was just set does not reverse the decision.
   */
  readonly promoting?: ReadonlyMap<string, readonly string[]>;
  /** For a second pass: the multiply active resources of which no copy may stay. */
  readonly restarted?: readonly string[];
  /**
   * The partition has no quorum and may know nothing about the other nodes. A resource that counts
   * as active here only because its probe failed may be running elsewhere, so `no-quorum-policy:
   * freeze` stops it instead of recovering it.
   */
  readonly wary?: boolean;
  /** The due and pending failbacks of the previous plan, by resource. */
  readonly failbacks?: ReadonlyMap<string, Failback> | undefined;
  /** The operations under way. Actions that are ordered after them name them in `awaits`. */
  readonly running?: readonly RunningOperation[];
  /** Operations that have ended, and of which the other instances of a clone were not notified. */
  readonly unnotified?: readonly RunningOperation[];
}

/** A plan and the working set that produced it, for outcomes and explanations. */
export interface Schedule {
  readonly plan: Plan;
  readonly workingSet: WorkingSet;
}

function propagateRunning(resource: Resource): void {
  for (const child of resource.children) {
    propagateRunning(child);
    for (const node of child.found.runningOn) {
      if (!resource.found.runningOn.includes(node)) resource.found.runningOn.push(node);
    }
  }
}

/** Removes bundle nodes from the score tables of all resources except the contained ones. */
function hideBundleNodes(ws: WorkingSet, resource: Resource, nodes: readonly Node[]): void {
  if (resource.bundle?.childClone) {
    for (const child of resource.children) {
      if (child !== resource.bundle.childClone) hideBundleNodes(ws, child, nodes);
    }
  } else {
    for (const child of resource.children) hideBundleNodes(ws, child, nodes);
  }
  for (const node of nodes) resource.assignment.allowed.delete(node.index);
}

function* constrain(ws: WorkingSet): Work {
  applyHealth(ws);
  for (const constraint of ws.definition.constraints) {
    yield 2;
    switch (constraint.kind) {
      case "location":
        unpackLocation(ws, constraint);
        break;
      case "colocation":
        unpackColocation(ws, constraint);
        break;
      case "order":
        unpackOrder(ws, constraint);
        break;
      case "ticket":
        unpackTicket(ws, constraint);
        break;
    }
  }
  if (ws.options.shutdownLock) applyShutdownLocks(ws);
  applyNodeCriteria(ws);
  applyInterfaceFaults(ws);
  preferReadyNodes(ws);
  yield ws.resources.length;
  yield* forEach(ws.resources, 2, (resource) => addInternalConstraints(ws, resource));
}

/** Creates the actions that the history requires regardless of placement. */
function* actOnHistory(ws: WorkingSet): Work {
  yield* noteRecurring(ws);
  for (const clear of ws.failcountClears) {
    const action = clearFailcount(ws, clear.resource, clear.node, clear.reason);
    const remote = clear.resource.remoteNode;
    if (!remote || clear.resource.config.remoteReconnectMs === 0 || !ws.options.fencingEnabled)
      continue;
    // Reconnecting must wait for any fencing of the node.
    const fencing = fenceAction(ws, remote, undefined, true, undefined);
    orderActions(fencing, action, ORDER.firstImpliesNext);
  }
  for (const demand of ws.demands) {
    if (demand.task === "lrm_delete") {
      clearHistory(ws, demand.resource, demand.node);
      continue;
    }
    const optional = demand.optional ?? false;
    const action = resourceAction(ws, demand.resource.task(demand.task), demand.node, optional);
    if (demand.reason !== undefined) action.because(demand.reason);
  }
}

/** Excludes score merging, which `mergingUnits` counts. */
const UNITS_PER_ASSIGNMENT = 5;

function* assignAll(ws: WorkingSet): Work {
  for (const node of ws.nodes) node.remaining = new Map(node.utilization);
  if (ws.options.placementStrategy !== "default") yield* sortByAssignment(ws);
  if (ws.haveRemoteNodes) {
    for (const resource of ws.resources) {
      if (!resource.config.isRemoteConnection) continue;
      yield* flat(assign(ws, resource, resource.found.partialMigrationTarget, true));
    }
  }
  for (const resource of ws.resources) {
    if (!resource.config.isRemoteConnection) yield* flat(assign(ws, resource, undefined, true));
    yield UNITS_PER_ASSIGNMENT * (1 + resource.children.length);
  }
}

function* act(ws: WorkingSet, changeover: Changeover): Work {
  checkLate(ws);
  if (ws.options.enableStartupProbes) yield* scheduleProbes(ws);
  if (ws.options.stopOrphanResources) {
    for (const resource of ws.resources) clearOrphanFailcounts(ws, resource);
  }
  yield* forEach(ws.resources, 5, (resource) => createActions(ws, resource));
  orderRemoteConnections(ws);
  scheduleFencingAndShutdowns(ws);
  yield* applyOrderings(ws, () => changeover.order());
}

/** Runs the stages up to assignment. `waiting` lists the resources whose failback is not yet due. */
function* assigned(
  definition: PolicyDefinition,
  status: ClusterStatus,
  now: WallTime,
  options: PlanOptions,
  waiting: ReadonlySet<string>,
): Work<WorkingSet> {
  const ws = new WorkingSet(definition, status, Math.floor(now / 1000));
  ws.variants = VARIANTS;
  ws.waiting = waiting;
  ws.explain = options.explain ?? false;
  ws.sanitized = options.sanitized ?? false;
  ws.promoting = options.promoting ?? ws.promoting;
  ws.unnotified = options.unnotified ?? [];
  ws.wary = options.wary ?? false;
  yield* unpack(ws, unpackRemoved);
  for (const resource of ws.resources) propagateRunning(resource);
  const inside = ws.nodes.filter((node) => node.connection && isBundled(node.connection));
  if (inside.length > 0) for (const resource of ws.resources) hideBundleNodes(ws, resource, inside);
  yield* actOnHistory(ws);
  yield* constrain(ws);
  awaitFencingOfMembers(ws);
  chooseSurplusInstances(ws);
  yield* checkHistories(ws);
  yield* assignAll(ws);
  return ws;
}

/** As `schedule`, in slices. */
export function* scheduling(
  definition: PolicyDefinition,
  status: ClusterStatus,
  now: WallTime,
  options: PlanOptions = {},
): Work<Schedule> {
  let ws = yield* assigned(definition, status, now, options, new Set());
  const failbacks = findFailbacks(ws, options.failbacks ?? new Map(), now);
  const waiting = waitingAt(ws, failbacks, now);
  if (waiting.size > 0) ws = yield* assigned(definition, status, now, options, waiting);
  ws.failbacks = failbacks;
  for (const { at } of failbacks.values()) ws.recheckBy(Math.ceil(at / 1000));
  const { restarted = [] } = options;
  restartCopies(ws, restarted);
  const changeover = new Changeover(ws);
  yield* act(ws, changeover);
  const stricter = withoutBlockedRestarts(ws);
  const copies = copiesToRestart(ws).filter((id) => !restarted.includes(id));
  if (stricter || copies.length > 0)
    return yield* scheduling(definition, stricter ?? status, now, {
      ...options,
      restarted: [...restarted, ...copies],
    });
  const actions = afterRunning(ws, yield* createGraph(ws), options.running ?? []);
  const summary = createSummary(ws);
  changeover.markBlocked();
  noteBlocked(ws);
  const failedNodes = ws.nodes.filter((node) => node.standbyOnFail).map(({ name }) => name);
  const plan: Plan = {
    actions,
    placements: createPlacements(ws),
    summary,
    notices: ws.notices,
    ...(ws.options.stopAllResources && { stopsAll: true }),
    ...(!ws.options.startupFencing && { trustsUnseen: true }),
    ...(failedNodes.length > 0 && { failedNodes }),
    ...(ws.recheckAt === undefined ? {} : { recheckAt: ws.recheckAt }),
  };
  return { plan, workingSet: ws };
}

/** Like `plan`, but also returns the working set. */
export function schedule(
  definition: PolicyDefinition,
  status: ClusterStatus,
  now: WallTime,
  options: PlanOptions = {},
): Schedule {
  return finish(scheduling(definition, status, now, options));
}

/** Like `plan`, in slices. The input must not change between slices. */
export function* planning(
  definition: PolicyDefinition,
  status: ClusterStatus,
  now: WallTime,
  options: PlanOptions = {},
): Work<Plan> {
  return (yield* scheduling(definition, status, now, options)).plan;
}

/** The plan for a definition and a status at a time. Pure: the same input gives the same plan. */
export function plan(
  definition: PolicyDefinition,
  status: ClusterStatus,
  now: WallTime,
  options: PlanOptions = {},
): Plan {
  return schedule(definition, status, now, options).plan;
}
