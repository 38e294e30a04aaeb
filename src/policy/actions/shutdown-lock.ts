import { INFINITY_SCORE } from "../../model/definition/score.ts";
import type { Resource } from "../state/entities.ts";
import { addLocation } from "../state/nodes.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { clearHistory } from "./cleanup.ts";

/**
 * Shutdown locks: a resource whose node was shut down cleanly waits for that node instead of
 * moving (Pacemaker Explained, "shutdown-lock").
 */

function lock(ws: WorkingSet, resource: Resource): void {
  const { config, found } = resource;
  if (config.agent === undefined || config.agent.class === "stonith") return;
  if (config.isRemoteConnection) return;
  if (found.lockNode) {
    if (found.runningOn.length > 0) {
      clearHistory(ws, resource, found.lockNode);
      found.lockNode = undefined;
      found.lockTime = 0;
    }
  } else if (found.runningOn.length === 1) {
    const node = found.runningOn[0]!;
    if (node.shutdown && !node.unclean) {
      found.lockNode = node;
      found.lockTime = node.shutdownRequestedAt || ws.nowSeconds;
    }
  }
  if (!found.lockNode) return;
  const limit = ws.options.shutdownLockLimitMs;
  if (limit > 0) ws.recheckBy(found.lockTime + Math.trunc(limit / 1000) + 1);
  for (const node of ws.nodes) {
    if (node === found.lockNode) continue;
    addLocation(ws, resource, node, -INFINITY_SCORE, "shutdown lock");
  }
}

function lockTree(ws: WorkingSet, resource: Resource): void {
  if (resource.variant === "primitive") lock(ws, resource);
  if (resource.variant !== "group") return;
  for (const member of resource.children) lock(ws, member);
}

/** Locks resources to their nodes if those are shutting down. Clones are never locked. */
export function applyShutdownLocks(ws: WorkingSet): void {
  for (const resource of ws.resources) lockTree(ws, resource);
}
