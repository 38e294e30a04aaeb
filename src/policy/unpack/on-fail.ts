import { INFINITY_SCORE } from "../../model/definition/score.ts";
import type { Node, Resource } from "../state/entities.ts";
import type { OperationConfig } from "../state/history-entries.ts";
import { addLocation } from "../state/nodes.ts";
import { isBundled } from "../state/resource-state.ts";
import { ROLE } from "../state/roles.ts";
import { failedBan } from "../state/score-table.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { block } from "./active.ts";
import { requestFencing } from "./fence-request.ts";

/** Applies the `on-fail` policy to an unresolved failure (Pacemaker Explained, `on-fail`). */
export function applyOnFail(
  ws: WorkingSet,
  resource: Resource,
  node: Node,
  onFail: OperationConfig["onFail"],
  active: boolean,
): void {
  switch (onFail) {
    case "ignore":
      return;
    case "demote":
      resource.found.failed = true;
      demand(ws, "demote", resource, node);
      return;
    case "fence":
      requestFencing(ws, node, `${resource.id} failed there`);
      return;
    case "standby":
      node.standby = true;
      node.standbyOnFail = true;
      return;
    case "block":
      block(resource);
      return;
    case "ban":
      addLocation(ws, resource, node, -INFINITY_SCORE, failedBan("failed there"));
      return;
    case "stop":
      resource.assignment.nextRole = ROLE.stopped;
      return;
    case "restart":
      if (active) recover(ws, resource, node);
      return;
    case "restart-container":
      restartContainer(ws, resource, node, active);
      return;
    case "reset-remote":
      resetRemote(ws, resource, node, active);
  }
}

function recover(ws: WorkingSet, resource: Resource, node: Node): void {
  resource.found.failed = true;
  resource.found.stopIfFailed = true;
  demand(ws, "stop", resource, node);
}

function demand(ws: WorkingSet, task: "stop" | "demote", resource: Resource, node: Node): void {
  ws.demands.push({ task, resource, node, reason: `${resource.id} failed` });
}

function restartContainer(ws: WorkingSet, resource: Resource, node: Node, active: boolean): void {
  resource.found.failed = true;
  resource.found.stopIfFailed = true;
  const { container } = resource;
  // A bundle's connection may run on another node than its container, whose node may be unknown
  // yet.
  if (container !== undefined && isBundled(resource)) ws.containersToStop.push(container);
  else if (container !== undefined) demand(ws, "stop", container, node);
  else if (active) demand(ws, "stop", resource, node);
}

/** Handles a failed connection, which leaves its remote node unmonitored. */
function resetRemote(ws: WorkingSet, resource: Resource, node: Node, active: boolean): void {
  resource.found.failed = true;
  resource.found.stopIfFailed = true;
  const remote = resource.config.isRemoteConnection ? ws.nodeByName.get(resource.id) : undefined;
  if (ws.options.fencingEnabled && remote?.kind === "remote" && !remote.remoteWasFenced) {
    requestFencing(ws, remote, "remote connection is unrecoverable");
  }
  if (active) demand(ws, "stop", resource, node);
  if (resource.config.remoteReconnectMs > 0) resource.assignment.nextRole = ROLE.stopped;
}
