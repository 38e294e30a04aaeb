import { ACT, ORDER } from "../state/action-flags.ts";
import type { Action, Node, Resource } from "../state/entities.ts";
import { fenceNode } from "../state/fencing-need.ts";
import { addOrdering } from "../state/ordering.ts";
import { currentNode } from "../state/resource-state.ts";
import { ROLE } from "../state/roles.ts";
import type { WorkingSet } from "../state/working-set.ts";

/**
 * Remote and guest nodes are reached through a connection, which is itself a resource. It must
 * start before any action on the node and stay up until all resources there have stopped. If it
 * cannot be recovered, the node must be fenced.
 */

type ConnectionState = "unknown" | "alive" | "resting" | "failed" | "stopped";

function stateOf(node: Node, connection: Resource): ConnectionState {
  const { assignment, found } = connection;
  const host = currentNode(connection);
  if (assignment.nextRole === ROLE.stopped || !assignment.node) {
    if (host?.unclean) return "failed";
    if (!found.failed) return "stopped";
    const waiting = connection.config.remoteReconnectMs > 0 && node.remoteWasFenced;
    const stopped = assignment.nextRole === ROLE.stopped;
    if (stopped && waiting && node.shutdownRequestedAt === 0) return "unknown";
    return "failed";
  }
  if (!host) return "unknown";
  if (host.unclean || !host.online) return "resting";
  const migrating = found.partialMigrationSource && found.partialMigrationTarget;
  return migrating && found.runningOn.length > 1 ? "resting" : "alive";
}

/** Whether this is a remote node whose connection cannot be recovered. */
export function isFailedRemote(node: Node): boolean {
  if (node.kind !== "remote" || !node.connection) return false;
  return stateOf(node, node.connection) === "failed";
}

function startThen(ws: WorkingSet, connection: Resource, action: Action, extra: number): void {
  const flags = ORDER.guestAllowed | ORDER.unrunnableFirstBlocks | extra;
  addOrdering(ws, connection.task("start"), action, flags);
}

function thenStop(ws: WorkingSet, action: Action, connection: Resource, extra: number): void {
  const next = connection.task("stop");
  addOrdering(ws, action, next, ORDER.guestAllowed | extra);
}

/** Migrations are ordered like stops, because they need the existing connection. */
function taskOf(action: Action): string {
  return action.task === "migrate_to" || action.task === "migrate_from" ? "stop" : action.task;
}

/** Includes cancellations of recurring operations. */
function isRecurring(action: Action): boolean {
  return action.intervalMs > 0;
}

function orderStop(ws: WorkingSet, action: Action, node: Node, connection: Resource): void {
  const state = stateOf(node, connection);
  if (state === "alive") {
    thenStop(ws, action, connection, ORDER.nextImpliesFirst);
  } else if (state === "failed") {
    fenceNode(ws, node, "resources are active but connection is unrecoverable");
  } else if (connection.assignment.nextRole === ROLE.stopped) {
    thenStop(ws, action, connection, ORDER.nextImpliesFirst);
  } else {
    startThen(ws, connection, action, ORDER.none);
  }
}

function orderOther(ws: WorkingSet, action: Action, node: Node, connection: Resource): void {
  if (isRecurring(action)) {
    startThen(ws, connection, action, ORDER.firstImpliesNext);
    return;
  }
  const state = stateOf(node, connection);
  if (action.task === "monitor" && state === "failed") {
    fenceNode(ws, node, "resources are in unknown state and connection is unrecoverable");
  }
  if (currentNode(connection) && state === "stopped") {
    thenStop(ws, action, connection, ORDER.unrunnableFirstBlocks);
  } else {
    startThen(ws, connection, action, ORDER.none);
  }
}

function orderOnRemote(ws: WorkingSet, action: Action, node: Node, connection: Resource): void {
  const state = stateOf(node, connection);
  switch (taskOf(action)) {
    case "start":
    case "promote": {
      const recover = state === "failed" ? ORDER.firstImpliesNext : ORDER.none;
      startThen(ws, connection, action, recover);
      return;
    }
    case "stop":
      orderStop(ws, action, node, connection);
      return;
    case "demote":
      if (state === "resting" || state === "unknown") startThen(ws, connection, action, ORDER.none);
      return;
    default:
      orderOther(ws, action, node, connection);
  }
}

/** Orders an action in a guest relative to the guest's container and connection. */
function orderInGuest(
  ws: WorkingSet,
  action: Action,
  node: Node,
  connection: Resource,
  container: Resource,
): void {
  if (container.found.failed) fenceNode(ws, node, "container failed");
  switch (taskOf(action)) {
    case "start":
    case "promote":
      startThen(ws, container, action, ORDER.firstImpliesNext);
      startThen(ws, connection, action, ORDER.none);
      return;
    case "stop":
    case "demote":
      // Stopping a failed container implies stopping the resources in it.
      if (!container.found.failed) thenStop(ws, action, connection, ORDER.none);
      return;
    case "cancel":
      return;
    default:
      startThen(ws, connection, action, isRecurring(action) ? ORDER.firstImpliesNext : ORDER.none);
  }
}

/** A resource that moves to a remote node is stopped only after the connection has started. */
function orderStopsElsewhere(ws: WorkingSet, action: Action, connection: Resource): void {
  for (const stop of action.resource?.actions.tasks.get("stop") ?? []) {
    if (stop.node === action.node) continue;
    addOrdering(ws, connection.task("start"), stop, ORDER.ordered);
  }
}

/** Orders actions on remote and guest nodes relative to their connections. */
export function orderRemoteConnections(ws: WorkingSet): void {
  if (!ws.haveRemoteNodes) return;
  for (let i = ws.actions.length - 1; i >= 0; i--) {
    const action = ws.actions[i]!;
    const resource = action.resource;
    if (!resource) continue;
    if (resource.config.isRemoteConnection && action.task === "clear_failcount") {
      addOrdering(ws, action, resource.task("start"), ORDER.ordered);
      continue;
    }
    const node = action.node;
    const connection = node?.connection;
    if (!node || !connection || action.is(ACT.pseudo)) continue;
    if (action.task === "start") orderStopsElsewhere(ws, action, connection);
    if (connection.container) {
      orderInGuest(ws, action, node, connection, connection.container);
    } else {
      orderOnRemote(ws, action, node, connection);
    }
  }
}
