import { describeResult, EXECUTION } from "../../model/agents/exit-code.ts";
import type { LocalStatus } from "../../model/agents/operation.ts";
import type { OperationRecord } from "../../model/cluster/cluster-status.ts";
import type {
  PolicyDefinition,
  ResourceDefinition,
} from "../../model/definition/policy-definition.ts";
import { optionsOf } from "../../model/definition/resolved-resources.ts";
import { parseScore } from "../../model/definition/score.ts";
import type { FailcountReport, FailureReport } from "../../model/reports/status-report.ts";
import { foundRunning } from "../../transition/outcome.ts";

interface FailureSource {
  readonly definition: { readonly policy: PolicyDefinition };
  readonly collected:
    | { memberNames(): string[]; get(node: string): LocalStatus | undefined }
    | undefined;
}

/**
 * The recorded failures of all members, newest first. Probes that found a resource running are
 * skipped; as in Pacemaker, they are recorded like failures.
 */
export function failuresOf(source: FailureSource): FailureReport[] {
  const failures: FailureReport[] = [];
  for (const node of source.collected?.memberNames() ?? []) {
    for (const history of source.collected?.get(node)?.history ?? []) {
      for (const record of history.operations) {
        if (record.id.includes("_last_failure_") && !foundRunning(record, record.rc)) {
          const timeout = failureTimeoutMs(source.definition.policy, history.resource);
          failures.push(failureReport(node, history.resource, record, timeout));
        }
      }
    }
  }
  return failures.sort((a, b) => b.at - a.at || (a.resource < b.resource ? -1 : 1));
}

function failureReport(
  node: string,
  resource: string,
  record: OperationRecord,
  timeoutMs: number,
): FailureReport {
  const at = (record.lastRcChange ?? 0) * 1000;
  return {
    resource,
    node,
    operation: record.operation,
    intervalMs: record.intervalMs,
    rc: record.status === EXECUTION.timeout ? null : record.rc,
    result: describeResult(record),
    exitReason:
      record.exitReason === undefined || record.exitReason === "" ? null : record.exitReason,
    at,
    clearsAt: timeoutMs > 0 && at > 0 ? at + timeoutMs : null,
  };
}

/**
 * Failcounts of a resource instance on every member, from the nodes' own attributes; `recordedAs`: the
 * names under which a node records it.
 */
export function failcountsOf(
  source: FailureSource,
  resource: string,
  recordedAs: (node: string) => readonly string[] = () => [resource],
): FailcountReport[] {
  const threshold =
    optionsOf(source.definition.policy, resource).possible("migration-threshold")[0] ?? null;
  const timeout = failureTimeoutMs(source.definition.policy, resource);
  const reports: FailcountReport[] = [];
  for (const node of source.collected?.memberNames() ?? []) {
    const attributes = source.collected?.get(node)?.attributes ?? {};
    const names = recordedAs(node);
    let count = 0;
    let last = 0;
    for (const [name, value] of Object.entries(attributes)) {
      if (names.some((each) => name.startsWith(`fail-count-${each}#`))) {
        count = Math.min(1_000_000, count + (parseScore(value) ?? 0));
      } else if (names.some((each) => name.startsWith(`last-failure-${each}#`))) {
        last = Math.max(last, Number(value) * 1000 || 0);
      }
    }
    if (count === 0) continue;
    reports.push({
      node,
      count,
      threshold,
      lastFailure: last > 0 ? last : null,
      clearsAt: last > 0 && timeout > 0 ? last + timeout : null,
    });
  }
  return reports;
}

/** `failure-timeout` in force for a resource; 0 if failures never expire. */
function failureTimeoutMs(policy: PolicyDefinition, resource: string): number {
  return optionsOf(policy, resource).possible("failure-timeout")[0] ?? 0;
}

/** The path from a top-level resource down to the resource with that id. */
export function chainTo(
  resources: readonly ResourceDefinition[],
  id: string,
): ResourceDefinition[] {
  for (const resource of resources) {
    if (resource.id === id) return [resource];
    const below =
      resource.kind === "group"
        ? chainTo(resource.members, id)
        : resource.kind === "clone"
          ? chainTo([resource.child], id)
          : [];
    if (below.length > 0) return [resource, ...below];
  }
  return [];
}
