import { EXECUTION, isActiveCode } from "../model/agents/exit-code.ts";
import { lastFailureId } from "../model/agents/last-failure.ts";
import type { ResourceHistory } from "../model/cluster/cluster-status.ts";

/**
 * Returns why an active instance cannot serve clients, or undefined if it can. An instance is active
 * from the beginning of its start to the end of its stop.
 */
export function reasonNotServing(history: ResourceHistory | undefined): string | undefined {
  const { resource = "", operations = [], runs = [] } = history ?? {};
  const once = operations.filter(({ intervalMs }) => intervalMs === 0);
  const pending = once.find(({ status }) => status === EXECUTION.pending);
  // A probe or a reload leaves the instance running.
  if (pending !== undefined && !/^(monitor|reload)/.test(pending.operation))
    return `${pending.operation} is in progress`;
  const last = pending ?? once.sort((a, b) => a.callId - b.callId).at(-1);
  if (last === undefined) return "its state is not known yet";
  if (last !== pending) {
    if (last.status !== EXECUTION.done || !isActiveCode(last.rc)) return `${last.operation} failed`;
    if (last.operation === "migrate_to") return "it has migrated to another node";
  }
  const failure = operations.find(({ id }) => id === lastFailureId(resource));
  if (failure === undefined || failure.intervalMs === 0 || failure.callId < last.callId)
    return undefined;
  // Besides the last failed run of an operation, only its latest run is kept.
  const hasRecovered = runs.some(
    (run) =>
      run.operation === failure.operation && run.intervalMs === failure.intervalMs && !run.failed,
  );
  return hasRecovered ? undefined : `${failure.operation} failed`;
}
