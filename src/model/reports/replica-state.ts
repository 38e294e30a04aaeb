import type { ResourceReport } from "./status-report.ts";

/** Whether the instance runs as a replica, and is not changing its role. */
export function isSteadyReplica({ role, failed, pending }: ResourceReport): boolean {
  const isChanging = ["start", "stop", "promote", "demote"].includes(pending?.operation ?? "");
  return role === "Unpromoted" && !failed && !isChanging;
}

/** Whether the instance is a replica that its agent reports as able to take over. */
export function canTakeOver(row: ResourceReport): boolean {
  return isSteadyReplica(row) && row.replication?.canTakeOver === true;
}
