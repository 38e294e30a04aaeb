import type { Node } from "../state/entities.ts";
import type { WorkingSet } from "../state/working-set.ts";

/**
 * Marks a node as unclean: it must be fenced before its resources start elsewhere. A guest is
 * fenced by recovering its container. An unmanaged connection is not reset.
 */
export function requestFencing(
  ws: WorkingSet,
  node: Node,
  reason: string,
  priorityDelay = false,
): void {
  const connection = node.connection;
  const container = connection?.container;
  if (container !== undefined) {
    if (container.found.failed || !container.managed) return;
    node.remoteRequiresReset = true;
    node.fenceReason ??= reason;
    container.found.failed = true;
    container.found.stopIfFailed = true;
    return;
  }
  if (node.kind !== "member" && connection?.found.orphanOfContainer) {
    connection.found.failed = true;
    connection.found.stopIfFailed = true;
    return;
  }
  if (node.kind === "remote") {
    const managed = connection === undefined || connection.managed;
    if (managed) node.remoteRequiresReset = true;
    else ws.notice("info", "fencing-held-back", `${node.name} is not fenced: it is not managed`);
  } else if (node.unclean) return;
  node.unclean = true;
  node.fenceReason = reason;
  if (priorityDelay && node.kind === "member") node.fencePriorityDelay = true;
}
