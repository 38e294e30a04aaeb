import { isActiveCode } from "../../model/agents/exit-code.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { Plan } from "../../model/reports/plan.ts";
import type {
  NodeReport,
  ResourceReport,
  StatusReport,
} from "../../model/reports/status-report.ts";
import { TIMELINE_KEPT } from "../../model/reports/timeline-retention.ts";
import { isUnreachable } from "../../model/text/status-words.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import { spareInstances } from "../state/placed-instances.ts";
import type { Timeline } from "../timeline/timeline.ts";

/** Marks the resources that an absent node may still run, and the clone instances that it lacks. */
export function withAbsentNodes(
  report: StatusReport,
  plan: Plan | undefined,
  status: CollectedStatus,
  timeline: Timeline,
): StatusReport {
  const absent = report.nodes.filter(
    ({ role, state }) => role === "full" && (state === "offline" || state === "unclean"),
  );
  if (absent.length === 0 || plan === undefined) return report;
  const spare = new Set([...spareInstances(plan)].map(({ resource }) => resource));
  const taken = new Set(
    report.resources.flatMap(({ resource, nodes }) => nodes.map((node) => `${resource} ${node}`)),
  );
  const active = lastActive(absent, status, timeline);
  const mark = (row: ResourceReport): ResourceReport => {
    if (!spare.has(row.id) || row.role !== "Stopped" || row.targetRole === "Stopped") return row;
    const home = absent.find(({ name }) => {
      const key = `${row.resource} ${name}`;
      return active.has(key) && !taken.has(key);
    });
    if (home === undefined) return row;
    taken.add(`${row.resource} ${home.name}`);
    return { ...row, missingOn: home.name };
  };
  const mayRun = (row: ResourceReport, node: NodeReport): boolean => {
    if (!isUnreachable(node)) return false;
    if (row.nodes.includes(node.name)) return true;
    if (row.whyStopped === undefined && row.missingOn !== node.name) return false;
    if (!report.quorum.quorate) return report.quorum.policy !== "ignore";
    // The plan uses the last status of an unclean node, if this DC has one.
    if (node.state === "unclean") return status.get(node.name) === undefined;
    return node.why?.code === "LOST" && node.why.grace !== undefined && row.grace?.ms !== 0;
  };
  const resources = report.resources.map(mark).map((row) => {
    const mayRunOn = absent.filter((node) => mayRun(row, node)).map(({ name }) => name);
    return mayRunOn.length === 0 ? row : { ...row, mayRunOn };
  });
  return { ...report, resources };
}

/**
 * The resources that nodes ran when they were last heard, as `RESOURCE NODE`. The last status of a node
 * is dropped by a fencing or a change of DC; the timeline survives both.
 */
function lastActive(
  nodes: readonly NodeReport[],
  status: CollectedStatus,
  timeline: Timeline,
): Set<string> {
  const active = new Set<string>();
  for (const { fact } of timeline.last(TIMELINE_KEPT)) {
    if (fact?.code !== "OPERATION_DONE") continue;
    const key = `${resourceIdOf(fact.resource)} ${fact.node}`;
    if (fact.operation === "stop") active.delete(key);
    else active.add(key);
  }
  for (const { name } of nodes) {
    for (const { resource, operations } of status.get(name)?.history ?? []) {
      const isMonitored = operations.some(
        ({ intervalMs, rc }) => intervalMs > 0 && isActiveCode(rc),
      );
      if (isMonitored) active.add(`${resourceIdOf(resource)} ${name}`);
    }
  }
  return active;
}
