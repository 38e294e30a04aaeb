import type { ResourceReport, StatusReport } from "./status-report.ts";

/** Whether an instance can serve clients now. */
export function isServing({ role, failed, pending, mayRunOn }: ResourceReport): boolean {
  if (role === "Stopped" || failed || mayRunOn !== undefined) return false;
  return !["start", "stop"].includes(pending?.operation ?? "");
}

export function servingInstances({ resources }: StatusReport, primitive: string): ResourceReport[] {
  return resources.filter((row) => row.resource === primitive && isServing(row));
}
