import type { Millis } from "../../core/units.ts";
import type { LocalStatus } from "../../model/agents/operation.ts";
import type { FencingRecord } from "../../model/cluster/cib.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { MeasuredTimes } from "./failover-times.ts";

/** The durations of operations and fencings, as recorded by the nodes and the CIB. */
export function measuredTimes(
  statuses: readonly LocalStatus[],
  fencings: readonly FencingRecord[],
): MeasuredTimes {
  const operations = new Map<string, Millis>();
  for (const { resource, runs = [] } of statuses.flatMap(({ history }) => history)) {
    for (const { operation, failed, tookMs } of runs) {
      if (failed || tookMs === undefined) continue;
      const key = `${operation} ${resourceIdOf(resource)}`;
      operations.set(key, Math.max(tookMs, operations.get(key) ?? 0));
    }
  }
  const spans = fencings.flatMap(({ action, outcome, startedAt, finishedAt }) =>
    action !== "on" && outcome === "succeeded" && finishedAt !== undefined
      ? [finishedAt - startedAt]
      : [],
  );
  const timeouts = Object.assign({}, ...statuses.map((status) => status.timeouts ?? {}));
  return {
    operations,
    timeouts,
    ...(spans.length === 0 ? {} : { fencingMs: Math.max(0, ...spans) }),
  };
}
