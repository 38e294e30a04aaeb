import type { Millis } from "../../core/units.ts";
import type { FencingRecord } from "../../model/cluster/cib.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { RunReport, UnmeasuredAction } from "../../model/reports/control.ts";
import type { PlanAction } from "../../model/reports/plan.ts";
import { isChange } from "../../model/text/operation-words.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import { lastRuns } from "./last-runs.ts";

export interface ActionTimes {
  /** By the id of the action. */
  readonly times: ReadonlyMap<number, Millis>;
  readonly unmeasured: readonly UnmeasuredAction[];
}

/** The duration of each action's last successful run, on the same node if possible, otherwise on another. */
export function actionTimes(
  node: NodeFacts,
  status: CollectedStatus,
  actions: readonly PlanAction[],
): ActionTimes {
  const names = new Set(actions.flatMap(({ resource }) => resource ?? []));
  const runs = timesOfRuns(lastRuns(status, [...names]));
  const times = new Map<number, Millis>();
  const unmeasured: UnmeasuredAction[] = [];
  for (const { id, kind, operation, resource = "", node: target = "" } of actions) {
    const isFencing = kind === "fence" && operation !== "on";
    if (!isFencing && (kind !== "resource" || !isChange(operation))) continue;
    const ms = isFencing
      ? fencingMs(node.cib.fencing, target)
      : (runs.get(`${operation} ${resourceIdOf(resource)} ${target}`) ??
        runs.get(`${operation} ${resourceIdOf(resource)}`));
    if (ms !== undefined) times.set(id, ms);
    else if (isFencing) unmeasured.push({ operation: "fencing", of: target });
    else unmeasured.push({ operation, of: resource });
  }
  return { times, unmeasured };
}

/** The latest durations, keyed by operation and resource, both with and without the node. */
function timesOfRuns(newestFirst: readonly RunReport[]): Map<string, Millis> {
  const times = new Map<string, Millis>();
  for (const { resource, node, operation, failed, tookMs } of newestFirst) {
    if (failed || tookMs === undefined) continue;
    const key = `${operation} ${resourceIdOf(resource)}`;
    for (const each of [key, `${key} ${node}`]) if (!times.has(each)) times.set(each, tookMs);
  }
  return times;
}

function fencingMs(records: readonly FencingRecord[], target: string): Millis | undefined {
  const done = records.flatMap(({ target: of, action, outcome, startedAt, finishedAt }) => {
    const isDone = outcome === "succeeded" && action !== "on" && finishedAt !== undefined;
    return isDone ? [{ of, ms: finishedAt - startedAt }] : [];
  });
  return (done.findLast(({ of }) => of === target) ?? done.at(-1))?.ms;
}
