import { mustStayOff } from "../../health/node-problems.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";

/** The losses that `fence confirm` can cause even if the node is really off. */
export function confirmRisks(report: StatusReport, node: string): string[] {
  const { quorum, definition } = report;
  if (quorum.mayBeOutdated !== true || definition === null) return [];
  const older = quorum.olderNodes ?? [];
  return [
    `${node} may have run without this side. Changes that only ${node} has (definition, overrides, tickets) are lost to the cluster, so a resource that was stopped there may start here.`,
    older.length === 0
      ? `When ${node} returns, it saves them and status lists them. A replicated database may lack confirmed writes: it is promoted only when ${node} is back, or after \`paceline resource choose-data RESOURCE NODE --accept-loss\`.`
      : `A replicated database may be promoted without confirmed writes. ${older.join(", ")} may run a release before 0.4: move the state directory of ${node} away before its daemon starts, or both sides may run the resources.`,
    ...(mustStayOff(report)
      ? [
          `The tie-breaker does not answer. Keep ${node} off until it does, or ${node} may start the resources too.`,
        ]
      : []),
  ];
}
