import { mustStayOff } from "../../health/node-problems.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";

/** The losses that `fence confirm` can cause even if the node is really off. */
export function confirmRisks(report: StatusReport, node: string): string[] {
  const { quorum, definition } = report;
  if (quorum.mayBeOutdated !== true || definition === null) return [];
  return [
    `${node} may have run without this side. Changes that only ${node} has (definition, overrides, tickets) are lost to the cluster, so a resource that was stopped there may start here.`,
    `When ${node} returns, it saves them and status lists them. A replicated database may lack confirmed writes: it is promoted only when ${node} is back, or after \`paceline resource choose-data RESOURCE NODE --accept-loss\`.`,
    ...(mustStayOff(report)
      ? [
          `The tie-breaker does not answer. Keep ${node} off until it does, or ${node} may start the resources too.`,
        ]
      : []),
  ];
}
