import type { Node } from "./entities.ts";
import type { WorkingSet } from "./working-set.ts";

/**
 * Whether and why a node must be fenced. This only marks nodes; fencing.ts makes the actions.
 */

/** Whether a fence device exists and this partition may use it against the node. */
export function canFence(ws: WorkingSet, node: Node): boolean {
  if (node.kind === "guest") {
    const hosts = node.connection?.container?.found.runningOn ?? [];
    // Nested guests are not supported, and a history may even claim that a guest hosts itself.
    return hosts.every((host) => host.online || (host.kind !== "guest" && canFence(ws, host)));
  }
  if (!ws.options.fencingEnabled || !ws.haveFenceDevice) return false;
  if (ws.quorate || ws.options.noQuorumPolicy === "ignore") return true;
  // A remote node counts as online once its connection is assigned, which may also be true in
  // another partition.
  return node.online && (node.kind !== "remote" || ws.options.fenceRemoteWithoutQuorum);
}

/** Marks a node for fencing. An earlier reason is kept. */
export function fenceNode(ws: WorkingSet, node: Node, reason: string): void {
  if (node.kind === "guest") {
    const container = node.connection?.container;
    if (container && !container.found.failed && container.managed) {
      // A guest is fenced by recovering its container.
      container.found.failed = true;
      container.found.stopIfFailed = true;
      node.remoteRequiresReset = true;
    }
    return;
  }
  const connection = node.connection;
  if (node.kind === "remote" && connection?.found.orphanOfContainer) {
    // The container no longer exists, so only the connection remains to be stopped.
    connection.found.failed = true;
    connection.found.stopIfFailed = true;
    return;
  }
  if (node.kind === "remote") {
    if (connection && !connection.managed) {
      ws.notice(
        "warn",
        "remote-unmanaged",
        `${node.name} would be fenced (${reason}) but is unmanaged`,
      );
    } else {
      node.remoteRequiresReset = true;
    }
    node.unclean = true;
    node.fenceReason ??= reason;
    return;
  }
  node.unclean = true;
  node.fenceReason ??= reason;
}
