import type { BlockRecord } from "../../cib/block-records.ts";
import { parseDuration } from "../../core/written-duration.ts";
import { lastFailureName } from "../../lrm/failcounts.ts";
import { EXECUTION } from "../../model/agents/exit-code.ts";
import type { LocalStatus } from "../../model/agents/operation.ts";
import type { OperationRecord } from "../../model/cluster/cluster-status.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import {
  type PolicyDefinition,
  type PrimitiveDefinition,
  primitivesIn,
} from "../../model/definition/policy-definition.ts";
import { optionsOf } from "../../model/definition/resolved-resources.ts";
import type { Placement, Plan } from "../../model/reports/plan.ts";
import { foundRunning } from "../../transition/outcome.ts";

/** A failure that a node remembers of one of its resources. */
export interface RememberedFailure {
  readonly node: string;
  /** As that node records it: `web`, or `web:0` where instances are distinguished. */
  readonly resource: string;
  readonly operation: string;
  readonly intervalMs: number;
  /** The time of the last failure in seconds since the epoch; 0 if unknown. */
  readonly at: number;
  /** The call id of the failed stop, if the operation was one. */
  readonly failedStop?: number;
  /** The id of the block that a failed stop has left. */
  readonly block?: string;
}

/** A top-level resource that is not fully running, with the failures that may be the cause. */
export interface FailedResource {
  readonly id: string;
  readonly failures: readonly RememberedFailure[];
}

type Statuses = {
  memberNames(): string[];
  get(node: string): LocalStatus | undefined;
};

/**
 * Finds the resources that may be down only because of failures which the definition allows to be
 * retried. In a healthy cluster it returns after scanning the statuses.
 */
export function failedResources(
  policy: PolicyDefinition,
  plan: Plan,
  statuses: Statuses,
): FailedResource[] {
  const failures = statuses.memberNames().flatMap((node) => failuresOn(node, statuses.get(node)));
  if (failures.length === 0) return [];
  const found = removedResources(policy, plan, failures);
  for (const resource of policy.resources) {
    const primitives = new Map(primitivesIn(resource).map((each) => [each.id, each]));
    const own = failures.filter((failure) => {
      const primitive = primitives.get(resourceIdOf(failure.resource));
      return primitive !== undefined && isTriedAgain(policy, primitive, failure);
    });
    if (own.length === 0) continue;
    const placements = plan.placements.filter((each) =>
      primitives.has(resourceIdOf(each.resource)),
    );
    if (isIncomplete(placements)) found.push({ id: resource.id, failures: own });
  }
  return found;
}

/** The resources that are no longer defined and could not be stopped. */
function removedResources(
  policy: PolicyDefinition,
  plan: Plan,
  failures: readonly RememberedFailure[],
): FailedResource[] {
  const removed = plan.placements.filter(({ orphan, blocked }) => orphan && blocked);
  const ids = [...new Set(removed.map(({ resource }) => resourceIdOf(resource)))];
  return ids.flatMap((id) => {
    const own = failures.filter((failure) => {
      const isStop = failure.failedStop !== undefined && resourceIdOf(failure.resource) === id;
      return isStop && isTriedAgain(policy, undefined, failure);
    });
    return own.length === 0 ? [] : [{ id, failures: own }];
  });
}

/** Stops that failed on a member and may be tried again. */
export function failedStops(
  policy: PolicyDefinition,
  status: LocalStatus | undefined,
): RememberedFailure[] {
  const primitives = new Map(policy.resources.flatMap(primitivesIn).map((each) => [each.id, each]));
  return failuresOn(status?.node ?? "", status).filter((failure) => {
    const primitive = primitives.get(resourceIdOf(failure.resource));
    return failure.failedStop !== undefined && isTriedAgain(policy, primitive, failure);
  });
}

/** The failed stops behind these blocks that may be tried again. */
export function blockFailures(
  policy: PolicyDefinition,
  blocks: readonly BlockRecord[],
  statuses: Statuses,
): RememberedFailure[] {
  return blocks.flatMap(({ node, instance: resource, id: block, covered }) => {
    const at = Number(statuses.get(node)?.attributes[lastFailureName(resource, "stop", 0)] ?? 0);
    const failure = { node, resource, operation: "stop", intervalMs: 0, at, block };
    const primitive = policy.resources.flatMap(primitivesIn).find(({ id }) => id === covered[0]);
    return isTriedAgain(policy, primitive, failure) ? [failure] : [];
  });
}

const FAILCOUNT = /^fail-count-(.+)#(.+)_(\d+)$/;

function failuresOn(node: string, status: LocalStatus | undefined): RememberedFailure[] {
  const failures: RememberedFailure[] = [];
  for (const name of Object.keys(status?.attributes ?? {})) {
    const found = FAILCOUNT.exec(name);
    if (found === null) continue;
    const [, resource = "", operation = "", interval] = found;
    const at = Number(status?.attributes[name.replace("fail-count", "last-failure")] ?? 0) || 0;
    failures.push({ node, resource, operation, intervalMs: Number(interval), at });
  }
  for (const { resource, operations } of status?.history ?? []) {
    for (const record of operations) {
      const { operation, intervalMs, callId, rc, lastRcChange: at = 0 } = record;
      if (!isFailure(record, operations) || foundRunning(record, rc)) continue;
      const isStop = operation === "stop" && record.status !== EXECUTION.pending;
      const failedStop = isStop ? { failedStop: callId } : {};
      failures.push({ node, resource, operation, intervalMs, at, ...failedStop });
    }
  }
  return failures;
}

/**
 * A failure has its own record, which the policy engine deletes when the definition changes. A
 * failed stop that was the last operation still blocks the resource then.
 */
function isFailure(record: OperationRecord, all: readonly OperationRecord[]): boolean {
  if (record.id.endsWith("_last_failure_0")) return true;
  const { operation, rc, status, callId } = record;
  if (operation !== "stop" || status === EXECUTION.pending || (rc === 0 && status === 0))
    return false;
  return !all.some((other) => other !== record && other.callId === callId);
}

/** The `on-fail` values that leave recovery to an administrator. */
const BY_HAND: ReadonlySet<string | undefined> = new Set(["block", "stop", "standby"]);

function isTriedAgain(
  policy: PolicyDefinition,
  primitive: PrimitiveDefinition | undefined,
  failure: RememberedFailure,
): boolean {
  const wanted = optionsOf(policy, primitive?.id ?? failure.resource).value("retry-failed");
  return wanted && !BY_HAND.has(onFailOf(policy, primitive, failure));
}

/** The configured `on-fail` of the failed operation, if any. */
function onFailOf(
  policy: PolicyDefinition,
  primitive: PrimitiveDefinition | undefined,
  { operation, intervalMs }: RememberedFailure,
): string | undefined {
  const template = policy.templates.find(({ id }) => id === primitive?.template);
  const written = [...(primitive?.operations ?? []), ...(template?.operations ?? [])].find(
    (each) => each.name === operation && (parseDuration(each.interval) ?? 0) === intervalMs,
  );
  const sets = [...(written?.meta ?? []), ...policy.operationDefaults];
  const byDefault = sets.find(({ values }) => values.has("on-fail"))?.values.get("on-fail");
  return written?.options.get("on-fail") ?? byDefault;
}

/** Whether an instance is unplaced or blocked, or a promotable clone has no promoted instance. */
function isIncomplete(placements: readonly Placement[]): boolean {
  const known = placements.filter(({ orphan }) => !orphan);
  if (known.some(({ blocked, next }) => blocked || next.nodes.length === 0)) return true;
  const roles = new Set(known.map(({ next }) => next.role));
  return roles.has("Unpromoted") && !roles.has("Promoted");
}
