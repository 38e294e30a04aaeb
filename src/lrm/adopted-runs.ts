import type { AgentOutcome, StartedResource } from "../model/agents/operation.ts";
import { ownRequest } from "./as-started.ts";
import type { InstanceTable } from "./instance-table.ts";
import type { AgentRun, LocalInstance } from "./local-instance.ts";
import type { LocalRecords } from "./local-records.ts";

/**
 * Queues the operations of the previous daemon that are still running. They are reported as pending, so the DC
 * waits for them like for any other, and they keep the rest of their timeout.
 */
export function adoptRuns(instances: InstanceTable, resources: readonly StartedResource[]): void {
  for (const { request: started, running } of resources) {
    if (running === undefined) continue;
    const { operation, timeoutMs, meta, pid: adoptedPid } = running;
    const fatalFailure = operation === "stop" || (operation === "start" && started.fatalFailure);
    const request = { ...ownRequest(started, operation, 0), timeoutMs, meta, fatalFailure };
    const { queue } = instances.of(started.resource);
    queue.push({ request, callId: 0, eligibleAt: 0, own: true, adoptedPid });
  }
}

/**
 * The exit code of an adopted run is lost, so the probe behind it decides; returns true in that case. A timeout is
 * a failure. So is a migration, because a probe on the source would miss the resource on the target.
 */
export function leavesToProbe(
  records: LocalRecords,
  instance: LocalInstance,
  { adoptedPid, request: { operation } }: AgentRun,
  { reason }: AgentOutcome,
): boolean {
  if (adoptedPid === undefined) return false;
  const hasFailed = operation === "migrate_to" || (reason === "timeout" && operation !== "notify");
  if (hasFailed) instance.dropLocalProbe();
  else records.forgetHistory(instance.resource);
  return !hasFailed;
}
