import { EXECUTION, OCF } from "../../model/agents/exit-code.ts";
import type { OperationRecord } from "../../model/cluster/cluster-status.ts";
import { INFINITY_SCORE } from "../../model/definition/score.ts";
import { canFence } from "../state/fencing-need.ts";
import type { OperationConfig } from "../state/history-entries.ts";
import { addLocation } from "../state/nodes.ts";
import { mustGiveUp } from "../state/quorum-loss.ts";
import { isAnonymousClone, isBundled, topOf } from "../state/resource-state.ts";
import { ROLE } from "../state/roles.ts";
import { failedBan } from "../state/score-table.ts";
import { block, forbidEverywhere, setActive } from "./active.ts";
import { checkExpiry, skipExpired } from "./expiry.ts";
import { isMaskedProbe, isProbe, recordKey } from "./history-index.ts";
import { type HistoryState, type HistoryTools, isMilder, type Result } from "./history-state.ts";
import { migrateFromFailed, migrateToFailed, migrateToSucceeded } from "./migration-history.ts";

/**
 * Interprets one recorded result in two steps: remaps its exit code and status, then updates the
 * resource's role and applies the consequences of a failure (on-fail, bans, next role).
 */
const COUNTED = new Set([
  "monitor",
  "start",
  "stop",
  "promote",
  "demote",
  "migrate_to",
  "migrate_from",
  "asyncmon",
]);

const NOTHING = { failed: false, expired: false };

/** Interprets one result. Returns whether it is a failure that counts, and whether it expired. */
export function interpretResult(
  tools: HistoryTools,
  state: HistoryState,
  record: OperationRecord,
): { readonly failed: boolean; readonly expired: boolean } {
  if (!COUNTED.has(record.operation) || !isReadable(record)) return NOTHING;
  const result: Result = {
    record,
    expectedRc: record.expectedRc ?? -1,
    rc: record.rc,
    status: record.status,
  };
  const expired = checkExpiry(tools, state, result);
  const originalRc = result.rc;
  remap(tools, state, result, expired);
  if (expired && skipExpired(tools, state, result, originalRc)) return { failed: false, expired };
  if (!isBundled(state.resource) && isMaskedProbe(record)) {
    maskProbe(tools, state, result);
    return NOTHING;
  }
  return { failed: conclude(tools, state, result), expired };
}

function isReadable({ status, rc }: OperationRecord): boolean {
  if (
    status < EXECUTION.pending ||
    status > EXECUTION.noSecrets ||
    status === EXECUTION.cancelled
  ) {
    return false;
  }
  return rc >= 0 && rc <= 255;
}

// --- remapping ---

function remap(tools: HistoryTools, state: HistoryState, result: Result, expired: boolean): void {
  const { record } = result;
  if (result.rc === OCF.degraded) result.rc = OCF.success;
  if (result.rc === OCF.degradedPromoted) result.rc = OCF.runningPromoted;
  const masked = !isBundled(state.resource) && isMaskedProbe(record);
  if (masked && (result.status !== EXECUTION.done || result.rc !== OCF.notRunning)) {
    result.status = EXECUTION.done;
    result.rc = OCF.notRunning;
  }
  if (result.status === EXECUTION.noFenceDevice || result.status === EXECUTION.noSecrets) {
    result.status = EXECUTION.hardError;
    return;
  }
  if (result.status !== EXECUTION.done && result.status !== EXECUTION.error) return;
  result.status = result.rc === result.expectedRc ? EXECUTION.done : EXECUTION.error;
  remapByCode(tools, state, result, expired);
}

function remapByCode(
  tools: HistoryTools,
  state: HistoryState,
  result: Result,
  expired: boolean,
): void {
  const { record, expectedRc, rc } = result;
  const { resource } = state;
  switch (rc) {
    case OCF.success:
      if (isProbe(record) && expectedRc === OCF.notRunning) result.status = EXECUTION.done;
      return;
    case OCF.notRunning:
      if (isProbe(record) || expectedRc === rc || !resource.managed) {
        result.status = EXECUTION.done;
        resource.found.role = ROLE.stopped;
        state.onFail = "ignore";
        resource.assignment.nextRole = ROLE.unknown;
      }
      return;
    case OCF.runningPromoted:
      if (isProbe(record) && rc !== expectedRc) result.status = EXECUTION.done;
      if (!expired || rc === expectedRc) resource.found.role = ROLE.promoted;
      return;
    case OCF.failedPromoted:
      if (!expired) resource.found.role = ROLE.promoted;
      result.status = EXECUTION.error;
      return;
    case OCF.notConfigured:
      result.status = EXECUTION.fatalError;
      return;
    case OCF.unimplemented:
      if (record.intervalMs === 0 && !expired) blockIfUnrecoverable(tools, state, record);
      result.status = record.intervalMs === 0 ? EXECUTION.hardError : EXECUTION.notSupported;
      return;
    case OCF.notInstalled:
    case OCF.badArguments:
    case OCF.insufficientPermission:
      if (!expired) blockIfUnrecoverable(tools, state, record);
      result.status = EXECUTION.hardError;
      return;
    default:
      if (result.status === EXECUTION.done) result.status = EXECUTION.error;
  }
}

/** Without fencing, only an operator can resolve a failed stop. */
function blockIfUnrecoverable(
  tools: HistoryTools,
  state: HistoryState,
  record: OperationRecord,
): void {
  if (record.operation !== "stop" || canFence(tools.ws, state.node)) return;
  block(state.resource);
}

// --- consequences ---

/** True if it is a failure that counts. */
function conclude(tools: HistoryTools, state: HistoryState, result: Result): boolean {
  const { resource, node } = state;
  const { record } = result;
  const banned = resource.cloneConfig.isUnique ? resource : topOf(resource);
  if (result.status === EXECUTION.pending) {
    processPending(tools, state, record);
    return false;
  }
  if (result.status === EXECUTION.done) {
    updateState(tools, state, result, result.rc);
    return false;
  }
  const config = tools.configs.config(resource, record.operation, record.intervalMs);
  const { failRole } = config;
  const canStop = config.onFail === "block" && record.operation !== "stop";
  const onFail = canStop && mustGiveUp(tools.ws, resource) ? "ban" : config.onFail;
  if (result.status === EXECUTION.notInstalled) {
    if (onFail === "ignore") state.onFail = "ban";
    addLocation(tools.ws, banned, node, -INFINITY_SCORE, failedBan("hard error"));
    recordFailure(tools, state, result, onFail, failRole);
    return true;
  }
  const connection = node.connection;
  if (result.status === EXECUTION.notConnected && connection?.managed) {
    connection.found.failed = true;
    connection.found.stopIfFailed = true;
  }
  const pretend =
    onFail === "ignore" || (onFail === "restart-container" && record.operation === "stop");
  if (pretend) {
    updateState(tools, state, result, result.expectedRc);
    resource.found.failureIgnored = true;
    const mild = state.onFail === "restart" || isMilder(state.onFail, "restart");
    if (onFail === "restart-container" && mild) state.onFail = onFail;
    return true;
  }
  recordFailure(tools, state, result, onFail, failRole);
  if (result.status === EXECUTION.hardError) {
    addLocation(tools.ws, banned, node, -INFINITY_SCORE, failedBan("hard error"));
  } else if (result.status === EXECUTION.fatalError) {
    addLocation(tools.ws, banned, undefined, -INFINITY_SCORE, failedBan("fatal error"));
  }
  return true;
}

function maskProbe(tools: HistoryTools, state: HistoryState, result: Result): void {
  const { resource, node } = state;
  const banned = resource.cloneConfig.isUnique ? resource : topOf(resource);
  updateState(tools, state, result, result.expectedRc);
  addLocation(tools.ws, banned, node, -INFINITY_SCORE, failedBan("probe found it not installed"));
}

/** The role that a successful result leaves the resource in. */
function updateState(tools: HistoryTools, state: HistoryState, result: Result, rc: number): void {
  const { resource } = state;
  const { record } = result;
  let clears = false;
  const masked = !isBundled(resource) && isMaskedProbe(record);
  if (rc === OCF.notInstalled || masked) resource.found.role = ROLE.stopped;
  else if (rc === OCF.notRunning) clears = true;
  else clears = roleAfter(tools, state, record);
  if (clears) clearPastFailure(state);
}

/** Sets the role after a successful operation; returns true if that resolves earlier failures. */
function roleAfter(tools: HistoryTools, state: HistoryState, record: OperationRecord): boolean {
  const { resource } = state;
  switch (record.operation) {
    case "monitor": {
      const healed =
        state.lastFailure !== undefined && recordKey(record) === recordKey(state.lastFailure);
      if (resource.found.role < ROLE.started)
        setActive(resource.found, topOf(resource).cloneConfig);
      return healed;
    }
    case "start":
    case "migrate_from":
      resource.found.role = ROLE.started;
      return true;
    case "stop":
      resource.found.role = ROLE.stopped;
      return true;
    case "promote":
      resource.found.role = ROLE.promoted;
      return true;
    case "demote":
      resource.found.role = ROLE.unpromoted;
      return state.onFail === "demote";
    case "migrate_to":
      migrateToSucceeded(tools, state, record);
      return false;
    default:
      if (resource.found.role < ROLE.started)
        setActive(resource.found, topOf(resource).cloneConfig);
      return false;
  }
}

function clearPastFailure(state: HistoryState): void {
  switch (state.onFail) {
    case "stop":
    case "ban":
    case "standby":
    case "fence":
      return;
    case "reset-remote":
      if (state.resource.config.remoteReconnectMs > 0) return;
  }
  state.onFail = "ignore";
  state.resource.assignment.nextRole = ROLE.unknown;
}

function processPending(tools: HistoryTools, state: HistoryState, record: OperationRecord): void {
  const { resource, node } = state;
  if (failureIsNewer(state, record)) return;
  if (record.operation === "start") {
    resource.found.startPending = true;
    setActive(resource.found, topOf(resource).cloneConfig);
  } else if (record.operation === "promote") {
    resource.found.role = ROLE.promoted;
  } else if (record.operation === "migrate_to" && node.unclean) {
    const target = tools.ws.nodeByName.get(record.migrateTarget ?? "");
    if (target !== undefined) {
      const reason = `migration from ${node.name} is unfinished`;
      tools.ws.demands.push({ task: "stop", resource, node: target, reason });
    }
  }
  if (resource.found.pendingTask !== undefined || isProbe(record)) return;
  resource.found.pendingTask = record.operation;
  resource.found.pendingNode = node;
}

/** Whether the same operation failed after it was recorded as pending. */
function failureIsNewer({ lastFailure }: HistoryState, record: OperationRecord): boolean {
  if (lastFailure === undefined || lastFailure.operation !== record.operation) return false;
  if (lastFailure.intervalMs !== record.intervalMs) return false;
  const [before, after] = [record.lastRcChange, lastFailure.lastRcChange];
  return before !== undefined && after !== undefined && after >= before;
}

function recordFailure(
  tools: HistoryTools,
  state: HistoryState,
  result: Result,
  onFail: OperationConfig["onFail"],
  failRole: OperationConfig["failRole"],
): void {
  const { resource } = state;
  const { record } = result;
  state.lastFailure = record;
  if (isMilder(state.onFail, onFail)) state.onFail = onFail;
  roleAfterFailure(tools, state, result, onFail);
  if (isProbe(record) && result.rc === OCF.notInstalled) resource.found.role = ROLE.stopped;
  else if (resource.found.role < ROLE.started)
    setActive(resource.found, topOf(resource).cloneConfig);
  if (failRole !== ROLE.started && resource.assignment.nextRole < failRole) {
    resource.assignment.nextRole = failRole;
  }
  if (failRole === ROLE.stopped) banEverywhere(tools, state);
}

function roleAfterFailure(
  tools: HistoryTools,
  state: HistoryState,
  result: Result,
  onFail: OperationConfig["onFail"],
): void {
  const { resource, node } = state;
  const { record } = result;
  switch (record.operation) {
    case "stop":
      addLocation(tools.ws, resource, node, -INFINITY_SCORE, failedBan("failed stop"));
      return;
    case "migrate_to":
      migrateToFailed(tools, state, record);
      return;
    case "migrate_from":
      migrateFromFailed(tools, state, record);
      return;
    case "promote":
      resource.found.role = ROLE.promoted;
      return;
    case "demote":
      if (onFail === "block") {
        resource.found.role = ROLE.promoted;
        resource.assignment.nextRole = ROLE.stopped;
      } else {
        // Keeping the role Promoted would repeat the demote forever. Unpromoted is safe, because
        // recovery stops the resource.
        resource.found.role = result.rc === OCF.notRunning ? ROLE.stopped : ROLE.unpromoted;
      }
  }
}

/** Implements on-fail=stop. In an anonymous clone, all instances are banned. */
function banEverywhere(tools: HistoryTools, { resource }: HistoryState): void {
  const top = topOf(resource);
  const whole = resource.parent !== undefined && isAnonymousClone(top) ? top : resource;
  forbidEverywhere(tools.ws, whole.assignment, "on-fail=stop");
}
