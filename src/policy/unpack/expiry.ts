import { EXECUTION, OCF } from "../../model/agents/exit-code.ts";
import { isLastFailure } from "../../model/agents/last-failure.ts";
import type { Node } from "../state/entities.ts";
import { followsContainer, isBundled } from "../state/resource-state.ts";
import { ROLE } from "../state/roles.ts";
import { isMaskedProbe, isProbe } from "./history-index.ts";
import type { HistoryState, HistoryTools, Result } from "./history-state.ts";

/**
 * Returns whether a result is older than the resource's `failure-timeout`. Also schedules clearing
 * the failcount if it has expired or the parameters have changed.
 */
export function checkExpiry(tools: HistoryTools, state: HistoryState, result: Result): boolean {
  const { record } = result;
  // A missing agent is a permanent failure.
  if (result.status === EXECUTION.notInstalled) return false;
  const lastFailure = isLastFailure(record);
  const timed = timeoutState(tools, state, result);
  let expired = timed.expired;
  let reason: string | undefined;
  if (expired) {
    const { count } = failcount(tools, state, result, false);
    if (count !== 0) {
      if (timed.unexpired === 0) reason = "it expired";
      else expired = false;
    } else if (lastFailure && state.resource.config.remoteReconnectMs > 0) {
      reason = "reconnect interval is set";
    }
  }
  if (!expired && lastFailure && parametersChanged(tools, state, result)) {
    reason = "resource parameters have changed";
  }
  if (reason !== undefined) clearFailcount(tools, state, reason);
  return expired && !tellsState(result);
}

function failcount(tools: HistoryTools, state: HistoryState, result: Result, effective: boolean) {
  const query = { effective, fillers: false, record: result.record };
  return tools.failcounts.failcount(state.resource, state.node, query);
}

function timeoutState(
  tools: HistoryTools,
  state: HistoryState,
  result: Result,
): { expired: boolean; unexpired: number } {
  const timeout = Math.ceil(state.resource.config.failureTimeoutMs / 1000);
  const { lastRcChange } = result.record;
  if (timeout === 0 || lastRcChange === undefined) return { expired: false, unexpired: 0 };
  const { ws } = tools;
  const expired = ws.nowSeconds >= lastRcChange + timeout && !waitsForFencing(tools, state, result);
  const { count, lastFailure } = failcount(tools, state, result, true);
  if (count !== 0) ws.recheckBy(lastFailure + timeout + 1);
  return { expired, unexpired: count };
}

/** A lost remote node must be fenced before its connection's failure may be forgotten. */
function waitsForFencing(tools: HistoryTools, { resource }: HistoryState, { record }: Result) {
  const isMonitor = record.operation === "monitor" && record.intervalMs > 0;
  if (resource.config.remoteReconnectMs === 0 || !tools.ws.options.fencingEnabled || !isMonitor) {
    return false;
  }
  const node: Node | undefined = tools.ws.nodeByName.get(resource.id);
  return node !== undefined && !node.remoteWasFenced;
}

function parametersChanged(tools: HistoryTools, state: HistoryState, { record }: Result): boolean {
  if (record.operation !== "start" && record.operation !== "monitor") return false;
  if (followsContainer(state.resource.config)) {
    const entry = { record, failed: true, expired: false };
    tools.ws.lateChecks.push({
      resource: state.resource,
      node: state.node,
      entry,
      isLastFailure: true,
    });
    return false;
  }
  const verdict = tools.digests.compareAll(state.resource, state.node, record);
  return verdict !== "match" && verdict !== "unknown";
}

function clearFailcount(tools: HistoryTools, state: HistoryState, reason: string): void {
  const { resource, node } = state;
  const { failcountClears } = tools.ws;
  if (failcountClears.some((each) => each.resource === resource && each.node === node)) return;
  failcountClears.push({ resource, node, reason });
}

/** Whether this is a probe with a conclusive result. Such results never expire. */
function tellsState({ record, rc }: Result): boolean {
  const plain: readonly number[] = [
    OCF.success,
    OCF.notRunning,
    OCF.runningPromoted,
    OCF.degraded,
    OCF.degradedPromoted,
  ];
  return isProbe(record) && plain.includes(rc);
}

/** Handles an expired result; returns true if it needs no further processing. */
export function skipExpired(
  tools: HistoryTools,
  state: HistoryState,
  result: Result,
  originalRc: number,
): boolean {
  const { record, expectedRc } = result;
  if (!isBundled(state.resource) && isMaskedProbe(record) && originalRc !== expectedRc) {
    if (state.resource.found.role <= ROLE.stopped) state.resource.found.role = ROLE.unknown;
    return true;
  }
  if (result.rc === expectedRc) return false;
  if (record.intervalMs === 0) return true;
  if (!state.node.online || state.node.unclean) return false;
  // Restart the failed monitor.
  tools.digests.outdated.add(record);
  return true;
}
