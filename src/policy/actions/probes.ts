import { isTrue } from "../../core/written-boolean.ts";
import { readStartedAtBoot, STARTED_AT_BOOT } from "../../model/agents/boot-services.ts";
import { INFINITY_SCORE } from "../../model/definition/score.ts";
import { compareNumbers } from "../placement/instance-order.ts";
import { ACT, ORDER } from "../state/action-flags.ts";
import { clusterAction, findByTask, resourceAction } from "../state/action-index.ts";
import type {
  Action,
  Assignment,
  BundleReplica,
  Node,
  Resource,
  ResourceTask,
} from "../state/entities.ts";
import { fenceNode } from "../state/fencing-need.ts";
import { addOrdering } from "../state/ordering.ts";
import type { ResourceConfig } from "../state/resource-config.ts";
import { isBundled, isClone, locationOf, primitivesOf, topOf } from "../state/resource-state.ts";
import { ROLE } from "../state/roles.ts";
import type { Work } from "../state/work.ts";
import { DISCOVERY } from "../state/working-parts.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { isFailedRemote } from "./remote.ts";
import { orderAfterUnfencing } from "./unfencing.ts";

/**
 * Probes detect running resources before anything is started. A resource is probed on each node
 * where its state is unknown (Pacemaker Explained, "Resource Discovery").
 */

function isFenceAgent(config: ResourceConfig): boolean {
  return config.agent?.class === "stonith";
}

function containsGuest(resource: Resource): boolean {
  return resource.fillers.some((filler) => filler.config.isRemoteConnection);
}

function probeThenStart(ws: WorkingSet, first: Resource, next: Resource): void {
  if (!first.assignment.node || first.found.knownOn.has(first.assignment.node)) return;
  addOrdering(ws, first.task("monitor"), next.task("start"), ORDER.ordered);
}

function guestWillStop(node: Node, guest: Resource): boolean {
  const { assignment, found } = guest;
  return (
    node.remoteRequiresReset ||
    node.unclean ||
    found.failed ||
    assignment.nextRole === ROLE.stopped ||
    (found.role > ROLE.stopped &&
      assignment.node !== undefined &&
      !found.runningOn.includes(assignment.node))
  );
}

/** Whether this kind of resource can never run on this kind of node. */
function cannotRunOn(resource: Resource, node: Node): boolean {
  if (node.kind !== "remote" && node.kind !== "guest") return false;
  if (isFenceAgent(resource.config) || resource.config.isRemoteConnection) return true;
  return node.kind === "guest" && containsGuest(resource);
}

function isDiscoverable(resource: Resource, assignment: Assignment, node: Node): boolean {
  const mode = discoveryMode(resource.assignment, node);
  // A bundle node runs only the contained resource, which uses exclusive discovery.
  const inside = node.connection !== undefined && isBundled(node.connection);
  if (inside && mode !== DISCOVERY.exclusive) return false;
  if (resource.assignment.exclusiveDiscovery || assignment.exclusiveDiscovery) {
    return resource.assignment.allowed.has(node.index) && mode === DISCOVERY.exclusive;
  }
  return mode !== DISCOVERY.never;
}

/** A stopped or stopping guest is not probed. Orders the start after its recovery and returns true. */
function waitsForGuest(ws: WorkingSet, top: Resource, node: Node): boolean {
  const guest = node.kind === "guest" ? node.connection?.container : undefined;
  if (!guest) return false;
  if (guest.found.role === ROLE.stopped) {
    probeThenStart(ws, guest, top);
    return true;
  }
  if (!guestWillStop(node, guest)) return false;
  addOrdering(ws, guest.task("stop"), top.task("start"), ORDER.ordered);
  return true;
}

/** The highest priority that an abort still cancels: actions with INFINITY outlive it. */
const FIRST = INFINITY_SCORE - 1;

/** A node that has just booted may run a second copy of such a resource, so it is probed first. */
function isStartedAtBoot({ baseId }: Resource, { attributes }: Node): boolean {
  const text = attributes.get(STARTED_AT_BOOT);
  if (text === undefined) return false;
  return readStartedAtBoot(text).some(({ resources }) => resources.includes(baseId));
}

function createProbe(ws: WorkingSet, resource: Resource, node: Node): Action {
  const probe = resourceAction(ws, resource.task("monitor"), node, false);
  probe.clear(ACT.optional);
  if (isStartedAtBoot(resource, node)) probe.priority = FIRST;
  orderAfterUnfencing(ws, resource, node, probe, ORDER.ordered);
  if (!resource.found.runningOn.includes(node)) probe.expectedRc = 7;
  else if (resource.found.role === ROLE.promoted) probe.expectedRc = 8;
  return probe;
}

function probePrimitive(ws: WorkingSet, resource: Resource, node: Node): void {
  if (resource.container && !resource.config.isRemoteConnection) return;
  if (resource.found.orphan || resource.found.knownOn.has(node)) return;
  let top = topOf(resource);
  if (!isDiscoverable(resource, top.assignment, node)) return;
  if (waitsForGuest(ws, top, node)) return;
  const probe = createProbe(ws, resource, node);
  if (!isClone(top)) top = resource;
  // An unrunnable probe blocks the start, but does not stop a resource that is already running.
  const active = top.found.runningOn.length > 0;
  const blocks = !probe.is(ACT.runnable) && !active ? ORDER.unrunnableFirstBlocks : 0;
  addOrdering(ws, probe, startOf(top), ORDER.ordered | blocks);
  // The probe may find a promoted instance. If no instance has to start, nothing else delays a promotion.
  if (isClone(top) && top.cloneConfig.isPromotable) {
    addOrdering(ws, probe, top.task("promote"), ORDER.ordered);
  }
  if (top.actions.slots.has("reload-agent_0")) {
    addOrdering(ws, probe, top.task("reload-agent"), ORDER.ordered);
  }
}

/** Returns the start task that all probes of a resource share. */
function startOf(resource: Resource): ResourceTask {
  resource.actions.startTask ??= resource.task("start");
  return resource.actions.startTask;
}

function isKnownOn(resource: Resource, node: Node): boolean {
  return primitivesOf(resource).some((primitive) => primitive.found.knownOn.has(node));
}

function hasHistoryOn(resource: Resource, node: Node): boolean {
  return primitivesOf(resource).some(({ found }) => found.histories[node.index] !== undefined);
}

/** An anonymous clone needs only one probe per node. */
function probeClone(ws: WorkingSet, clone: Resource, node: Node): void {
  const { assignment } = clone;
  if (assignment.exclusiveDiscovery && assignment.allowed.has(node.index)) {
    if (discoveryMode(assignment, node) !== DISCOVERY.exclusive) {
      assignment.allowed.delete(node.index);
      return;
    }
  }
  if (clone.cloneConfig.isUnique) {
    for (const instance of clone.children) probeOnNode(ws, instance, node);
    return;
  }
  // A blocked member counts as known in every instance of its group, not only in the one with the node's history.
  const instance =
    (ws.status.blocks?.length
      ? clone.children.find((child) => hasHistoryOn(child, node))
      : undefined) ??
    clone.children.find((child) => isKnownOn(child, node)) ??
    clone.children.find((child) => locationOf(child, false) === node) ??
    clone.children[0];
  if (instance) probeOnNode(ws, instance, node);
}

/** Schedules the necessary probes of a resource and its descendants on a node. */
function probeOnNode(ws: WorkingSet, resource: Resource, node: Node): void {
  if (cannotRunOn(resource, node)) return;
  if (resource.bundle) {
    probeBundle(ws, resource, node);
  } else if (resource.variant === "clone") {
    probeClone(ws, resource, node);
  } else if (resource.children.length > 0) {
    for (const child of resource.children) probeOnNode(ws, child, node);
  } else {
    probePrimitive(ws, resource, node);
  }
}

function sortClones(resource: Resource): void {
  if (resource.variant === "clone") resource.children.sort(compareNumbers);
  for (const child of resource.children) sortClones(child);
}

/** Yielding after every probe would cost as much as the work itself. */
const PROBES_PER_SLICE = 50;

export function* scheduleProbes(ws: WorkingSet): Work {
  for (const resource of ws.resources) sortClones(resource);
  let done = 0;
  for (const node of ws.nodes) {
    if (!node.online) {
      if (isFailedRemote(node)) fenceNode(ws, node, "the connection is unrecoverable");
      continue;
    }
    if (node.unclean || !node.discoveryEnabled) continue;
    const probed = node.attributes.get("probe_complete");
    if (probed !== undefined && !isTrue(probed)) {
      clusterAction(ws, `probe_complete-${node.name}`, "probe_complete", node, false);
      continue;
    }
    for (const resource of ws.resources) {
      probeOnNode(ws, resource, node);
      if (++done % PROBES_PER_SLICE === 0) yield PROBES_PER_SLICE / 5;
    }
  }
}

/** Returns a value of DISCOVERY. */
function discoveryMode(assignment: Assignment, node: Node): number {
  return assignment.discovery?.[node.index] ?? 0;
}

function probeBundle(ws: WorkingSet, bundle: Resource, node: Node): void {
  for (const replica of bundle.bundle?.replicas ?? []) probeReplica(ws, bundle, replica, node);
}

/** Probes of one replica on a node; a connection is probed once its container may run. */
function probeReplica(ws: WorkingSet, bundle: Resource, replica: BundleReplica, node: Node): void {
  const { ip, child, container, remote } = replica;
  const state = bundle.bundle!;
  if (ip) probeOnNode(ws, ip, node);
  if (child && node === replica.node) probeOnNode(ws, child, node);
  probeOnNode(ws, container, node);
  if (findByTask(container.actions, "monitor", node) && state.replicasPerHost === 1) {
    // With one replica per host, other replicas must wait for this probe before they start there.
    for (const other of state.replicas) {
      if (other === replica) continue;
      const flags = ORDER.ordered | ORDER.ifOnSameNode;
      addOrdering(ws, container.task("monitor"), other.container.task("start"), flags);
    }
  }
  if (!remote) return;
  probeOnNode(ws, remote, node);
  const probe = (remote.actions.slots.get("monitor_0") ?? []).find(
    (action) => action.node === node,
  );
  if (!probe) return;
  const start = container.task("start");
  addOrdering(ws, start, probe, ORDER.nestedProbe);
}
