import { REPLICATION_STATES, type Replication } from "../model/agents/agent-report.ts";
import type { StatusReport } from "../model/reports/status-report.ts";
import { gauge, type Metric, sample } from "./metric.ts";

/** Instances are labelled by node, because their numbers can change with any plan. */
export function replicationMetrics({ resources }: StatusReport): Metric[] {
  const instances = resources.flatMap(({ resource, nodes: [node = ""], replication }) =>
    replication === undefined ? [] : [{ labels: { resource, node }, replication }],
  );
  // A unique clone may have several instances on one node, which share one report.
  const all = [...new Map(instances.map((each) => [JSON.stringify(each.labels), each])).values()];
  const of = (pick: (replication: Replication) => number | boolean | undefined) =>
    all.flatMap(({ labels, replication }) => {
      const value = pick(replication);
      return value === undefined ? [] : [sample(labels, value)];
    });
  const states = all.flatMap(({ labels, replication }) =>
    REPLICATION_STATES.map((state) => sample({ ...labels, state }, state === replication.state)),
  );
  return [
    gauge("replication_state", "1 for the replication state that the agent reports.", states),
    gauge(
      "replication_lag_bytes",
      "The replica's lag as an amount of data.",
      of(({ lagBytes }) => lagBytes),
    ),
    gauge(
      "replication_lag_seconds",
      "The replica's lag in time.",
      of(({ lagSeconds }) => lagSeconds),
    ),
    gauge(
      "replication_copy_ratio",
      "The progress of a full copy, from 0 to 1.",
      of(({ progress }) => (progress === undefined ? undefined : progress / 100)),
    ),
    gauge(
      "replication_can_take_over",
      "1: the agent would allow this replica to be promoted.",
      of(({ canTakeOver }) => canTakeOver),
    ),
  ];
}
