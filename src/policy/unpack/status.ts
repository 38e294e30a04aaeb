import type { Node } from "../state/entities.ts";
import { ROLE } from "../state/roles.ts";
import type { Work } from "../state/work.ts";
import { unpackBlocks } from "./blocked-starts.ts";
import { unpackNodeHistory } from "./history.ts";
import type { HistoryTools } from "./history-state.ts";
import { unpackLeftActive } from "./left-behind.ts";
import { findStatusNode, unpackHealth, unpackNodeStatus } from "./node-status.ts";
import { determineRemoteOnline, finishRemoteNodes, unpackRemoteState } from "./remote-status.ts";

/**
 * Unpacks the nodes' states, then their histories. The history of a remote or guest node can be
 * read only once its connection and container are known to be up, so passes repeat until one makes
 * no progress. The remaining histories belong to nodes that are down.
 */
export function* unpackStatus(tools: HistoryTools): Work {
  const { ws } = tools;
  unpackNodeStatus(ws);
  while (yield* historyPass(tools, false)) {
    // Another node's history may have become readable.
  }
  yield* historyPass(tools, ws.options.fencingEnabled);
  unpackLeftActive(ws);
  unpackBlocks(ws);
  for (const container of ws.containersToStop) {
    const node = container.found.runningOn[0];
    const reason = `${container.id} must be restarted`;
    if (node !== undefined) {
      ws.demands.push({ task: "stop", resource: container, node, reason });
    }
  }
  finishRemoteNodes(ws);
  unpackHealth(ws);
}

function* historyPass(tools: HistoryTools, all: boolean): Work<boolean> {
  let progress = false;
  for (const status of tools.ws.status.nodes) {
    const node = findStatusNode(tools.ws, status);
    if (node === undefined || node.unpacked || !(all || isReadable(tools, node))) continue;
    const remote = node.kind === "remote" || node.kind === "guest";
    if (remote) {
      determineRemoteOnline(node);
      unpackRemoteState(tools.ws, node, status);
    }
    node.unpacked = true;
    yield* unpackNodeHistory(tools, node, status);
    progress = true;
  }
  return progress;
}

/** Without fencing or shutdown locks, the histories of offline nodes are skipped. */
function isReadable({ ws }: HistoryTools, node: Node): boolean {
  const { connection } = node;
  const { fencingEnabled, shutdownLock } = ws.options;
  if (node.kind === "guest") {
    const container = connection?.container;
    return connection?.found.role === ROLE.started && container?.found.role === ROLE.started;
  }
  if (node.kind === "remote") {
    return connection !== undefined && (shutdownLock || connection.found.role === ROLE.started);
  }
  return fencingEnabled || shutdownLock || node.online;
}
