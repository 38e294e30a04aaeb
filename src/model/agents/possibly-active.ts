import type { NodeStatus, OperationRecord, StartedAs } from "../cluster/cluster-status.ts";
import { EXECUTION, OCF } from "./exit-code.ts";

/** The last operation that is not recurring. Of the orders that the node has not reported, only a start counts. */
export function lastOneShot(records: readonly OperationRecord[]): OperationRecord | undefined {
  let last: OperationRecord | undefined;
  for (const record of records) {
    if (record.intervalMs > 0 || record.operation === "notify") continue;
    // The DC adds pending records, whose digests are those of the current definition.
    const isOrdered = record.status === EXECUTION.pending && record.transitionMagic === undefined;
    if (isOrdered && record.operation !== "start" && last !== undefined) continue;
    if (last === undefined || rankOf(record) >= rankOf(last)) last = record;
  }
  return last;
}

function rankOf({ callId }: OperationRecord): number {
  return callId < 0 ? Number.POSITIVE_INFINITY : callId;
}

/** The instances that are not known to be stopped on a node, whether or not the definition has them. */
export function possiblyActive({
  history,
  unprobed = [],
  leftActive = [],
}: Pick<NodeStatus, "history" | "unprobed" | "leftActive">): StartedAs[] {
  const found: StartedAs[] = [...unprobed];
  for (const { resource, operations, agentClass, agentProvider: provider, agentType } of history) {
    const last = lastOneShot(operations);
    if (last === undefined || showsStopped(last)) continue;
    const agent = { class: agentClass, type: agentType, ...(provider && { provider }) };
    found.push({ resource, agent, digest: last.digest });
  }
  return [...found, ...leftActive];
}

function showsStopped({ operation, rc, status }: OperationRecord): boolean {
  if (operation === "monitor") return rc === OCF.notRunning || rc === OCF.notInstalled;
  return operation === "stop" && status === EXECUTION.done && rc === OCF.success;
}
