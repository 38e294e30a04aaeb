import { describeExitCode, EXECUTION, isActiveCode } from "../model/agents/exit-code.ts";
import type { OperationRecord } from "../model/cluster/cluster-status.ts";
import type { PlanAction } from "../model/reports/plan.ts";

/**
 * Whether the result is the one that the graph expects. A probe with an unexpected result fails in
 * this sense, because the plan rested on a wrong assumption. Notifications never fail a transition
 * (Pacemaker Explained, "Clone Notifications").
 */
export function isSuccess(action: PlanAction, record: OperationRecord): boolean {
  if (action.operation === "notify") return true;
  if (action.operation === "cancel" && record.status === EXECUTION.cancelled) return true;
  if (record.status === EXECUTION.timeout || record.status === EXECUTION.cancelled) return false;
  return record.rc === action.expectedRc;
}

/** Whether the action is a probe that found the resource running. */
export function foundRunning(
  action: Pick<PlanAction, "operation" | "intervalMs">,
  rc: number | undefined,
): boolean {
  const isProbe = action.operation === "monitor" && action.intervalMs === 0;
  return isProbe && rc !== undefined && isActiveCode(rc);
}

/** `start of web on node1`, `monitor/10000 of web on node1`, `reboot of node2`. */
export function describeAction(action: PlanAction): string {
  const interval = action.intervalMs > 0 ? `/${action.intervalMs}` : "";
  const operation = `${action.operation}${interval}`;
  if (action.kind === "fence") return `${operation} of ${action.node ?? "?"}`;
  const of = action.resource === undefined ? "" : ` of ${action.resource}`;
  const on = action.node === undefined ? "" : ` on ${action.node}`;
  return `${operation}${of}${on}`;
}

/**
 * Explains why a new plan is needed. Unsuccessful fencing may have been withdrawn rather than
 * failed.
 */
export function whyAborted(
  action: PlanAction,
  rc: number | undefined,
): { readonly reason: string; readonly isFinding: boolean } {
  if (foundRunning(action, rc)) {
    const { resource = "", node = "" } = action;
    return { reason: `${resource} was found running on ${node}`, isFinding: true };
  }
  const failed = action.kind === "fence" ? "did not succeed" : "failed";
  return { reason: `${describeAction(action)} ${failed}`, isFinding: false };
}

/** Describes an unexpected result for the user. */
export function describeOutcome(action: PlanAction, record: OperationRecord): string {
  if (record.status === EXECUTION.timeout) return `timed out after ${action.timeoutMs} ms`;
  if (record.status === EXECUTION.cancelled) return "was cancelled";
  const code = describeExitCode(record.rc);
  const wanted =
    action.expectedRc === 0 ? "" : ` instead of ${describeExitCode(action.expectedRc)}`;
  const because = record.exitReason && record.exitReason !== code ? `: ${record.exitReason}` : "";
  return `${code}${wanted}${because}`;
}
