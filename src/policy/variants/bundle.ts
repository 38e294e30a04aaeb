import { INFINITY_SCORE } from "../../model/definition/score.ts";
import { assignResource } from "../placement/assign.ts";
import { intersectNodes } from "../placement/colocation.ts";
import { newColocation } from "../placement/colocation-unpack.ts";
import { instanceMatches } from "../placement/instance-match.ts";
import { thresholdReached } from "../placement/location.ts";
import { ORDER } from "../state/action-flags.ts";
import { pseudoAction } from "../state/action-index.ts";
import type { Assignment, BundleReplica, Colocation, Node, Resource } from "../state/entities.ts";
import { sortedNodes } from "../state/nodes.ts";
import { addOrdering } from "../state/ordering.ts";
import {
  anyBlocked,
  instancesOf,
  isBundled,
  isCollective,
  locationOf,
} from "../state/resource-state.ts";
import { ROLE } from "../state/roles.ts";
import type { NestedWork } from "../state/work.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { assignInstances, createInstanceActions, sortInstances } from "./instances.ts";
import { orderRestarts } from "./promotable.ts";
import { addInternalConstraints, applyColocation, assign, createActions } from "./variant.ts";

/**
 * Bundles: replicas of a container, each with an address, a connection and an instance of the
 * contained resource (Pacemaker Explained, "Bundles"). For other resources, a bundle is located
 * where its containers run. The contained resource sees only the nodes that the containers provide.
 */

/** The contained instance runs on its own replica's node and nowhere else. */
function* assignContent(ws: WorkingSet, replica: BundleReplica, stopIfFail: boolean): NestedWork {
  const { child, node } = replica;
  if (!child || !node) return;
  for (const each of ws.nodes) {
    if (!child.assignment.allowed.has(each.index)) continue;
    if (each !== node) child.assignment.allowed.ban(each.index, `only on ${node.name}`);
    else if (!thresholdReached(ws, child, node)) {
      child.assignment.allowed.overrule(each.index, INFINITY_SCORE, "the replica's own node");
    }
  }
  const clone = child.parent;
  if (clone) clone.assignment.assigning = true;
  yield* assign(ws, child, node, stopIfFail);
  if (clone) clone.assignment.assigning = false;
}

function* assignReplica(ws: WorkingSet, replica: BundleReplica): NestedWork {
  const { ip, remote, container } = replica;
  if (ip) yield* assign(ws, ip, undefined, true);
  if (remote) {
    const host = container.assignment.node;
    if (host?.connection) {
      // A remote host supports only one connection, so both connections must share a node.
      newColocation(ws, {
        id: "#replica-remote-with-host-remote",
        dependent: remote,
        primary: host.connection,
        score: INFINITY_SCORE,
        influence: true,
        explicit: false,
      });
      remote.constraints.thisWith = undefined;
      host.connection.constraints.withThis = undefined;
    }
    yield* assign(ws, remote, undefined, true);
  }
  yield* assignContent(ws, replica, true);
}

/** Assigns the containers first, then the resources that depend on their placement. */
export function* assignBundle(ws: WorkingSet, bundle: Resource): NestedWork<undefined> {
  const state = bundle.bundle;
  if (!state || !bundle.assignment.provisional || bundle.assignment.assigning) return;
  bundle.assignment.assigning = true;
  const containers = [...instancesOf(bundle)];
  sortInstances(ws, containers);
  yield* assignInstances(
    ws,
    bundle.assignment,
    containers,
    state.replicas.length,
    state.replicasPerHost,
  );
  for (const replica of state.replicas) yield* assignReplica(ws, replica);
  if (state.childClone) {
    allowInside(
      ws,
      state.childClone.assignment,
      new Set(state.replicas.map((replica) => replica.node)),
    );
    yield* assign(ws, state.childClone, undefined, true);
  }
  bundle.assignment.provisional = false;
  bundle.assignment.assigning = false;
}

function allowInside(
  ws: WorkingSet,
  { allowed }: Assignment,
  inside: ReadonlySet<Node | undefined>,
): void {
  for (const node of ws.nodes) {
    if (!allowed.has(node.index)) continue;
    if (inside.has(node)) allowed.overrule(node.index, 0, "a replica's own node");
    else allowed.ban(node.index, "only inside the bundle");
  }
}

export function createBundleActions(ws: WorkingSet, bundle: Resource): void {
  const state = bundle.bundle;
  if (!state) return;
  for (const { ip, remote } of state.replicas) {
    if (ip) createActions(ws, ip);
    if (remote) createActions(ws, remote);
  }
  createInstanceActions(ws, bundle, instancesOf(bundle));
  if (!state.childClone) return;
  createActions(ws, state.childClone);
  if (!state.childClone.cloneConfig.isPromotable) return;
  for (const [task, done] of [
    ["promote", "promoted"],
    ["demote", "demoted"],
  ] as const) {
    pseudoAction(ws, bundle, task, true, true);
    pseudoAction(ws, bundle, done, true, true).priority = INFINITY_SCORE;
  }
}

function constrainReplica(ws: WorkingSet, bundle: Resource, replica: BundleReplica): void {
  const { container, ip, remote, child } = replica;
  addInternalConstraints(ws, container);
  const up = ORDER.unrunnableFirstBlocks | ORDER.nextGraphsFirst;
  addOrdering(ws, bundle.task("start"), container.task("start"), up);
  if (child) addOrdering(ws, bundle.task("stop"), child.task("stop"), ORDER.nextGraphsFirst);
  addOrdering(ws, bundle.task("stop"), container.task("stop"), ORDER.nextGraphsFirst);
  addOrdering(ws, container.task("start"), bundle.task("running"), ORDER.firstGraphsNext);
  addOrdering(ws, container.task("stop"), bundle.task("stopped"), ORDER.firstGraphsNext);
  if (ip) {
    addInternalConstraints(ws, ip);
    const first = ORDER.unrunnableFirstBlocks | ORDER.guestAllowed;
    addOrdering(ws, ip.task("start"), container.task("start"), first);
    addOrdering(
      ws,
      container.task("stop"),
      ip.task("stop"),
      ORDER.nextImpliesFirst | ORDER.guestAllowed,
    );
    newColocation(ws, {
      id: "#ip-with-container",
      dependent: ip,
      primary: container,
      score: INFINITY_SCORE,
      influence: true,
      explicit: false,
    });
  }
  if (remote) addInternalConstraints(ws, remote);
}

export function constrainBundle(ws: WorkingSet, bundle: Resource): void {
  const state = bundle.bundle;
  if (!state) return;
  const inner = state.childClone;
  if (inner) {
    addOrdering(ws, bundle.task("start"), inner.task("start"), ORDER.nextGraphsFirst);
    addOrdering(ws, bundle.task("stop"), inner.task("stop"), ORDER.nextGraphsFirst);
    addOrdering(ws, inner.task("running"), bundle.task("running"), ORDER.firstGraphsNext);
    addOrdering(ws, inner.task("stopped"), bundle.task("stopped"), ORDER.firstGraphsNext);
  }
  for (const replica of state.replicas) constrainReplica(ws, bundle, replica);
  if (!inner) return;
  addInternalConstraints(ws, inner);
  if (!inner.cloneConfig.isPromotable) return;
  orderRestarts(ws, bundle);
  addOrdering(ws, inner.task("demoted"), bundle.task("demoted"), ORDER.firstGraphsNext);
  addOrdering(ws, bundle.task("demote"), inner.task("demote"), ORDER.nextGraphsFirst);
  addOrdering(ws, inner.task("promoted"), bundle.task("promoted"), ORDER.firstGraphsNext);
  addOrdering(ws, bundle.task("promote"), inner.task("promote"), ORDER.nextGraphsFirst);
}

/** Maps a bundle node to the host assigned to its container. Other nodes map to themselves. */
function hostOf(node: Node | undefined): Node | undefined {
  const connection = node?.connection;
  if (!node || !connection || !isBundled(connection)) return node;
  return connection.container && locationOf(connection.container, false);
}

/** The container that shares the (host) node of a dependent instance. */
function compatibleContainer(
  ws: WorkingSet,
  dependent: Resource,
  bundle: Resource,
): Resource | undefined {
  const containerOn = (node: Node | undefined): Resource | undefined =>
    node && instancesOf(bundle).find((c) => instanceMatches(c, node, { current: false }));
  const place = locationOf(dependent, false);
  if (place) return containerOn(hostOf(place));
  for (const node of sortedNodes(ws, dependent.assignment.allowed, undefined)) {
    const container = containerOn(hostOf(node));
    if (container) return container;
  }
  return undefined;
}

/**
 * Colocates a resource with a bundle's containers. For the promoted role, only containers with a
 * promoted instance count.
 */
export function applyBundleColocation(
  ws: WorkingSet,
  dependent: Resource,
  bundle: Resource,
  colocation: Colocation,
): number {
  if (bundle.assignment.provisional || !bundle.bundle) return 0;
  const mandatory = colocation.score >= INFINITY_SCORE;
  if (isCollective(colocation.dependent)) {
    const partner = compatibleContainer(ws, dependent, bundle);
    if (partner) return applyColocation(ws, dependent, partner, colocation);
    if (mandatory) assignResource(ws, dependent, undefined, true, true);
    return 0;
  }
  let delta = 0;
  const hosts = new Map<Node, number>();
  for (const { container, child } of bundle.bundle.replicas) {
    if (!mandatory) {
      delta += applyColocation(ws, dependent, container, colocation);
      continue;
    }
    const host = locationOf(container, false);
    if (!host || anyBlocked(container)) continue;
    const promoted = child !== undefined && child.assignment.nextRole >= ROLE.promoted;
    if (colocation.primaryRole >= ROLE.promoted && !promoted) continue;
    hosts.set(host, container.assignment.allowed.get(host.index));
  }
  if (mandatory) intersectNodes(ws, dependent.assignment, colocation, hosts, false);
  return delta;
}
