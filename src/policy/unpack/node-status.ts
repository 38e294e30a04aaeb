import { isTrue, parseBoolean } from "../../core/written-boolean.ts";
import type { NodeStatus } from "../../model/cluster/cluster-status.ts";
import { addScores, parseLooseScore } from "../../model/definition/score.ts";
import type { Node } from "../state/entities.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { siteName, utilizationValue } from "./config-nodes.ts";
import { requestFencing } from "./fence-request.ts";

/**
 * The first pass over the status reads each cluster node's attributes and whether it is online,
 * offline, pending or unclean. Remote nodes depend on the history (see remote-status.ts).
 */
export function unpackNodeStatus(ws: WorkingSet): void {
  for (const status of ws.status.nodes) {
    const node = findStatusNode(ws, status);
    if (node === undefined) continue;
    if (node.kind === "remote" || node.kind === "guest") {
      node.remoteWasFenced = status.fencedRemotely === true;
      continue;
    }
    transientAttributes(ws, node, status);
    node.standby ||= isTrue(node.attributes.get("standby"));
    node.maintenance = isTrue(node.attributes.get("maintenance"));
    // The cluster has seen this node.
    node.unclean = false;
    node.fenceReason = undefined;
    node.unseen = false;
    determineOnline(ws, node, status);
    const untrusted = node.attributes.get("#untrusted");
    if (untrusted !== undefined && node.online) requestFencing(ws, node, untrusted);
    if (!ws.quorate && node.online && ws.options.noQuorumPolicy === "suicide") {
      requestFencing(ws, node, "cluster does not have quorum");
    }
  }
}

/** Finds a node by name, or by id if it has been renamed. */
export function findStatusNode(ws: WorkingSet, status: NodeStatus): Node | undefined {
  const byId = status.id === undefined ? undefined : ws.nodeById.get(status.id);
  return ws.nodeByName.get(status.name) ?? byId;
}

/** Transient attributes override permanent ones. */
export function transientAttributes(ws: WorkingSet, node: Node, status: NodeStatus): void {
  for (const [name, value] of status.attributes) {
    if (!/^#default$/i.test(value)) node.attributes.set(name, value);
  }
  for (const [name, value] of status.utilization ?? []) {
    node.utilization.set(name, utilizationValue(value));
  }
  siteName(ws, node);
}

/** The attribute `shutdown` holds the time of the request, or 0 if there is none. */
export function shutdownRequested(node: Node): boolean {
  const text = node.attributes.get("shutdown");
  if (text === undefined || text === "0") return false;
  node.shutdownRequestedAt = Number.parseInt(text, 10) || 0;
  return true;
}

function determineOnline(ws: WorkingSet, node: Node, status: NodeStatus): void {
  node.shutdown = shutdownRequested(node);
  node.expectedUp = !node.shutdown && status.expected === "member";
  node.online = ws.options.fencingEnabled
    ? onlineWithFencing(ws, node, status)
    : onlineWithoutFencing(ws, node, status);
}

function onlineWithoutFencing(ws: WorkingSet, node: Node, status: NodeStatus): boolean {
  if (status.member !== true) return false;
  if (status.daemonOnline === true) return status.join === "member";
  if (node.expectedUp) requestFencing(ws, node, "peer is unexpectedly down");
  return false;
}

/** Returns whether the node is online, and requests fencing if it is down unexpectedly. */
function onlineWithFencing(ws: WorkingSet, node: Node, status: NodeStatus): boolean {
  const member = status.member === true;
  const daemon = status.daemonOnline === true;
  if (node.shutdown) return daemon;
  if (status.member === undefined) {
    requestFencing(ws, node, "peer has not been seen by the cluster");
    return false;
  }
  const wanted = terminationRequested(node);
  if (status.join === "banned") {
    requestFencing(ws, node, "peer failed Pacemaker membership criteria");
  } else if (wanted) {
    if (!member && !daemon && status.join === "down") return false;
    requestFencing(ws, node, "fencing was requested");
  } else if (status.expected === undefined || status.expected === "down") {
    comingUp(ws, node, status, member || daemon);
  } else if (!member) {
    requestFencing(ws, node, "it is no longer part of the cluster", true);
  } else if (!daemon) {
    requestFencing(ws, node, "peer process is no longer available");
  } else if (status.join === "pending" || status.join === "down") {
    becomePending(node);
  } else if (status.join !== "member") {
    requestFencing(ws, node, "peer was in an unknown state");
  }
  return member;
}

function comingUp(ws: WorkingSet, node: Node, status: NodeStatus, visible: boolean): void {
  if (pendingTooLong(ws, status)) {
    requestFencing(ws, node, "peer pending timed out on joining the process group");
  } else if (visible) becomePending(node);
}

/** A pending node is joining and cannot run resources yet. */
function becomePending(node: Node): void {
  node.standby = true;
  node.pending = true;
}

/** Whether a member has exceeded `node-pending-timeout` while joining. */
function pendingTooLong(ws: WorkingSet, status: NodeStatus): boolean {
  const timeout = ws.options.nodePendingTimeoutMs;
  if (timeout === 0 || status.member !== true || status.daemonOnline === true) return false;
  const deadline = (status.memberSince ?? ws.nowSeconds) + Math.ceil(timeout / 1000);
  if (ws.nowSeconds >= deadline) return true;
  ws.recheckBy(deadline);
  return false;
}

/** The attribute is a boolean or the time of the request. */
function terminationRequested(node: Node): boolean {
  const text = node.attributes.get("terminate");
  if (text === undefined) return false;
  return parseBoolean(text) ?? (/^\s*\d+\s*$/.test(text) && Number(text) > 0);
}

/** Sums the health attributes (`#health…`) of every node, by the strategy in force. */
export function unpackHealth(ws: WorkingSet): void {
  const { options } = ws;
  if (options.nodeHealthStrategy === "none") return;
  for (const node of ws.nodes) {
    let sum = options.nodeHealthBase;
    for (const [name, value] of node.attributes) {
      if (name.startsWith("#health")) sum = addScores(sum, healthScore(ws, value));
    }
    node.healthScore = sum;
  }
}

function healthScore(ws: WorkingSet, value: string): number {
  switch (value.toLowerCase()) {
    case "green":
      return ws.options.nodeHealthGreen;
    case "yellow":
      return ws.options.nodeHealthYellow;
    case "red":
      return ws.options.nodeHealthRed;
    default:
      return parseLooseScore(value) ?? 0;
  }
}
