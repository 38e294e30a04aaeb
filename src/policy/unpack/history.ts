import { isSameAgent } from "../../model/agents/agent-name.ts";
import { EXECUTION, OCF } from "../../model/agents/exit-code.ts";
import { isLastFailure } from "../../model/agents/last-failure.ts";
import type {
  NodeStatus,
  OperationRecord,
  ResourceHistory,
} from "../../model/cluster/cluster-status.ts";
import type { AgentName } from "../../model/definition/policy-definition.ts";
import { INFINITY_SCORE } from "../../model/definition/score.ts";
import type { Node, Resource } from "../state/entities.ts";
import { NodeHistory } from "../state/history-entries.ts";
import { addLocation } from "../state/nodes.ts";
import type { ResourceConfig } from "../state/resource-config.ts";
import { ROLE } from "../state/roles.ts";
import type { Work } from "../state/work.ts";
import { addRunning } from "./active.ts";
import { requestFencing } from "./fence-request.ts";
import { compareRecords, isMaskedProbe } from "./history-index.ts";
import type { HistoryState, HistoryTools } from "./history-state.ts";
import { applyOnFail } from "./on-fail.ts";
import { interpretResult } from "./operation-result.ts";
import { findRecorded } from "./resource-lookup.ts";
import { linkConnection, unpackResource } from "./resources.ts";

/** Yielding after every history would cost as much as the work itself. */
const HISTORIES_PER_SLICE = 50;

/** Interprets everything that one node has recorded. */
export function* unpackNodeHistory(tools: HistoryTools, node: Node, status: NodeStatus): Work {
  const orphaned: ResourceHistory[] = [];
  let done = 0;
  for (const history of status.history) {
    const resource = unpackResourceHistory(tools, node, history);
    if (resource?.found.orphanOfContainer) orphaned.push(history);
    if (++done % HISTORIES_PER_SLICE === 0) yield HISTORIES_PER_SLICE / 2;
  }
  for (const history of orphaned) adoptOrphan(tools, history);
}

function unpackResourceHistory(
  tools: HistoryTools,
  node: Node,
  history: ResourceHistory,
): Resource | undefined {
  const { ws } = tools;
  const empty = history.operations.length === 0;
  if (empty && !ws.options.shutdownLock) return undefined;
  let resource = findRecorded(ws, node, history.resource);
  if (resource === undefined) {
    if (empty) return undefined;
    resource = createOrphan(tools, history);
    if (resource === undefined) return undefined;
  }
  if (ws.options.shutdownLock) unpackLock(tools, resource, node, history);
  if (isObsolete(tools, resource, history)) return resource;
  if (isQuietProbe(history) && isSimple(tools, resource, node)) {
    interpretQuiet(tools, resource, node, history);
  } else {
    interpret(tools, { resource, node, onFail: "ignore", lastFailure: undefined }, history);
  }
  return resource;
}

/**
 * Whether the history only says that a replaced agent was missing or had nothing running. The new agent may find a
 * copy, so a running cluster probes the node again, which replaces the history. Pacemaker deletes it and starts at
 * once. That also lifts the bans on one node after the other, and draws the resource's group to the first.
 */
function isObsolete({ ws }: HistoryTools, { config }: Resource, history: ResourceHistory): boolean {
  if (ws.definition.earlier === undefined || config.agent === undefined) return false;
  if (isSameAgent(recordedAgent(config, history), config.agent)) return false;
  return isQuietProbe(history) || history.operations.every(showsInactive);
}

function showsInactive(record: OperationRecord): boolean {
  const { operation, status, rc } = record;
  const hasStopped = operation === "stop" && status === EXECUTION.done && rc === OCF.success;
  return hasStopped || isMaskedProbe(record);
}

function interpret(tools: HistoryTools, state: HistoryState, history: ResourceHistory): void {
  const { resource, node } = state;
  const roleBefore = resource.found.role;
  resource.found.role = ROLE.unknown;
  const { operations } = history;
  // As in Pacemaker, records that compare equal are taken in reverse order.
  const newer = (a: OperationRecord, b: OperationRecord) => compareRecords(a, b, true);
  const records = operations.length < 2 ? operations : operations.toReversed().sort(newer);
  const { entries } = noteHistory(resource, node, history, records, false);
  for (const entry of entries) {
    const { failed, expired } = interpretResult(tools, state, entry.record);
    entry.failed = failed;
    entry.expired = expired;
  }
  conclude(tools, state);
  if (resource.config.targetRole !== undefined) applyTargetRole(resource);
  if (roleBefore > resource.found.role) resource.found.role = roleBefore;
}

function noteHistory(
  resource: Resource,
  node: Node,
  history: ResourceHistory,
  records: readonly OperationRecord[],
  quiet: boolean,
): NodeHistory {
  const { found } = resource;
  const agent = recordedAgent(resource.config, history);
  while (found.histories.length < node.index) found.histories.push(undefined);
  const earlier = found.histories[node.index];
  const noted = new NodeHistory({
    nodeIndex: node.index,
    recordedId: history.resource,
    agent,
    records,
    quiet,
    earlier,
  });
  found.histories[node.index] = noted;
  return noted;
}

/** The fast path of `interpret` for histories that satisfy `isQuietProbe`. */
function interpretQuiet(
  tools: HistoryTools,
  resource: Resource,
  node: Node,
  history: ResourceHistory,
): void {
  noteHistory(resource, node, history, history.operations, true);
  if (resource.found.role < ROLE.stopped) resource.found.role = ROLE.stopped;
  resource.assignment.nextRole = ROLE.unknown;
  markKnown(resource, node);
  concludeInactive(tools, resource, node);
  if (resource.config.targetRole !== undefined) applyTargetRole(resource);
}

/** The fast path is valid only if no failure can expire and no migration is in progress. */
function isSimple(tools: HistoryTools, resource: Resource, node: Node): boolean {
  if (resource.found.partialMigrationSource !== undefined) return false;
  return resource.config.failureTimeoutMs === 0 || tools.failcounts.noneOn(node);
}

/** Returns the recorded agent. An unchanged agent reuses the configured object to save memory. */
function recordedAgent(config: ResourceConfig, history: ResourceHistory): AgentName {
  const { agentClass, agentProvider, agentType } = history;
  const { agent } = config;
  const same =
    agent?.type === agentType && agent.class === agentClass && agent.provider === agentProvider;
  if (same) return agent;
  const provider = agentProvider === undefined ? {} : { provider: agentProvider };
  return { class: agentClass, type: agentType, ...provider };
}

/** Applies `target-role` unless the history already calls for a lower role. */
function applyTargetRole(resource: Resource): void {
  const { assignment } = resource;
  const role = resource.config.targetRole!;
  if (assignment.nextRole === ROLE.unknown || role < assignment.nextRole) {
    assignment.nextRole = role;
  }
}

/** Applies the outcome of the resource's whole history on this node. */
function conclude(tools: HistoryTools, state: HistoryState): void {
  const { resource, node } = state;
  const { ws } = tools;
  const active = resource.found.role > ROLE.stopped;
  if (resource.found.role !== ROLE.unknown) markKnown(resource, node);
  if (active && !node.online && !node.maintenance && resource.managed) {
    suspectNode(tools, resource, node);
  }
  const failed = state.onFail !== "ignore";
  // Fencing the node makes any other recovery unnecessary.
  const onFail = node.unclean ? "ignore" : state.onFail;
  applyOnFail(ws, resource, node, onFail, active);
  if (resource.found.failed && resource.config.isRemoteConnection && resource.remoteNode?.unclean) {
    resource.remoteNode.unseen = false;
  }
  if (active) {
    addRunning(ws, resource, node, failed);
    if (onFail !== "ignore") {
      resource.found.failed = true;
      if (onFail !== "demote" && onFail !== "block") resource.found.stopIfFailed = true;
    }
  } else concludeInactive(tools, resource, node);
  const source = resource.found.partialMigrationSource;
  if (
    resource.found.role === ROLE.stopped &&
    resource.found.runningOn.length > 0 &&
    source === node
  ) {
    // A stop at the source of a half-done migration does not stop it at the target.
    if (resource.found.partialMigrationTarget !== undefined) resource.found.role = ROLE.started;
  }
}

/** Releases a history id that belongs to another instance, or else drops the required stops. */
function concludeInactive(tools: HistoryTools, resource: Resource, node: Node): void {
  if (resource.found.historyId?.includes(":")) resource.found.historyId = undefined;
  else dropDemands(tools, resource, node);
}

/** Marks the state on the node as known, also for an enclosing anonymous clone. */
export function markKnown(resource: Resource, node: Node): void {
  for (let up: Resource | undefined = resource; up !== undefined; up = up.parent) {
    up.found.knownOn.add(node);
    if (up.cloneConfig.isUnique) return;
  }
}

/** Requests fencing of an offline node on which the resource may still be active. */
function suspectNode(tools: HistoryTools, resource: Resource, node: Node): void {
  const { ws } = tools;
  let reason = `${resource.id} is thought to be active there`;
  if (node.kind === "guest") {
    resource.found.failed = true;
    resource.found.stopIfFailed = true;
  } else if (!ws.options.fencingEnabled) {
    return;
  } else if (
    node.kind === "remote" &&
    node.connection !== undefined &&
    !node.connection.found.failed
  ) {
    // The node is fenced only if no other node can reconnect to it.
    node.unseen = true;
    reason = `${resource.id} is active there (fencing will be revoked if remote connection can be re-established elsewhere)`;
  }
  requestFencing(ws, node, reason);
}

/** Makes the required stops optional, because the resource turned out to be inactive. */
function dropDemands(tools: HistoryTools, resource: Resource, node: Node): void {
  for (const demand of tools.ws.demands) {
    if (demand.task !== "stop" || demand.resource !== resource || demand.node !== node) continue;
    demand.optional = true;
  }
}

/** Creates a resource that appears only in the history. By default it is stopped wherever it runs. */
function createOrphan(tools: HistoryTools, history: ResourceHistory): Resource | undefined {
  const { ws } = tools;
  const provider = history.agentProvider === undefined ? {} : { provider: history.agentProvider };
  const resource = unpackResource(
    ws,
    {
      kind: "primitive",
      id: history.resource,
      agent: { class: history.agentClass, type: history.agentType, ...provider },
      meta: [],
      params: [],
      operations: [],
      utilization: [],
    },
    undefined,
  );
  if (resource === undefined) return undefined;
  resource.found.orphan = true;
  resource.found.orphanOfContainer = history.container !== undefined;
  ws.resources.push(resource);
  ws.register(resource);
  linkConnection(ws, resource);
  if (resource.remoteNode !== undefined) {
    ws.hiddenNodes.delete(resource.remoteNode);
    resource.remoteNode.shutdown = true;
  }
  if (ws.options.stopOrphanResources) {
    addLocation(ws, resource, undefined, -INFINITY_SCORE, "no longer defined");
  } else resource.managed = false;
  return resource;
}

/** Attaches an orphan to its container, if that still exists. */
function adoptOrphan(tools: HistoryTools, history: ResourceHistory): void {
  const { ws } = tools;
  const resource = ws.resourceById.get(history.resource);
  const container = ws.resourceById.get(history.container ?? "");
  if (resource === undefined || container === undefined) return;
  if (resource.container !== undefined || !resource.found.orphanOfContainer) return;
  resource.container = container;
  container.fillers.push(resource);
  if (resource.remoteNode !== undefined) resource.remoteNode.kind = "guest";
}

/** Shutdown locks (Pacemaker Explained, `shutdown-lock`): held until they expire. */
function unpackLock(
  tools: HistoryTools,
  resource: Resource,
  node: Node,
  { shutdownLock }: ResourceHistory,
): void {
  if (shutdownLock === undefined) return;
  const { ws } = tools;
  const limit = ws.options.shutdownLockLimitMs;
  if (limit > 0 && ws.nowSeconds > shutdownLock + Math.ceil(limit / 1000)) {
    ws.demands.push({ task: "lrm_delete", resource, node, reason: "shutdown lock expired" });
    return;
  }
  resource.found.lockNode = node;
  resource.found.lockTime = shutdownLock;
}

/**
 * Recognizes the most common history: a single probe that found the resource stopped. A fast path
 * gives the same result for it as operation-result.ts at a fraction of the cost.
 */
function isQuietProbe({ operations }: ResourceHistory): boolean {
  if (operations.length !== 1) return false;
  const record = operations[0]!;
  return (
    record.rc === OCF.notRunning &&
    record.status === EXECUTION.done &&
    record.intervalMs === 0 &&
    record.operation === "monitor" &&
    !isLastFailure(record)
  );
}
