import type { Millis, WallTime } from "../../core/units.ts";
import { isDegradedCode } from "../../model/agents/exit-code.ts";
import type { LocalStatus } from "../../model/agents/operation.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import { addressConflictName } from "../../model/network/announcement.ts";
import { readStrayAddress, strayAddressName } from "../../model/network/stray-address.ts";
import type { TimelineEntry } from "../../model/reports/control.ts";
import type { ResourceTrouble } from "../../model/reports/status-codes.ts";
import type { ResourceReport } from "../../model/reports/status-report.ts";
import { recentFaults } from "../timeline/recent-faults.ts";

/*
 * Problems of a resource that runs in the right place: repeated failures, an ignored monitor failure, a hanging
 * operation. `whyStopped` and `blocked` report why a resource does not run. CHECKS has one entry for each kind of
 * problem, and `health/catalogue` has the messages.
 */

export interface TroubleSource {
  readonly wall: WallTime;
  readonly collected:
    | { memberNames(): readonly string[]; get(node: string): LocalStatus | undefined }
    | undefined;
  /** The timeline, which all nodes share. */
  readonly timeline: readonly TimelineEntry[];
  /** The longest that an operation has taken so far, where known. */
  readonly longest: (resource: string, operation: string) => Millis | undefined;
}

type Row = Pick<
  ResourceReport,
  "id" | "resource" | "clone" | "nodes" | "failed" | "blocked" | "pending" | "whyStopped"
> & { readonly isOutdated?: boolean };

type Check = (row: Row, source: TroubleSource) => ResourceTrouble | undefined;

/** The first match is reported. Current conditions take precedence over recurring ones. */
const CHECKS: readonly Check[] = [strayAddress, addressConflict, failing, former, slow, flapping];

export function troubleOf(row: Row, source: TroubleSource): ResourceTrouble | undefined {
  // A blocked resource waits for an operator, which another message reports.
  if (row.blocked !== null) return undefined;
  for (const check of CHECKS) {
    const found = check(row, source);
    if (found !== undefined) return found;
  }
  return undefined;
}

function strayAddress({ resource, nodes }: Row, { collected }: TroubleSource) {
  for (const node of collected?.memberNames() ?? []) {
    if (nodes.includes(node)) continue;
    const stray = readStrayAddress(collected?.get(node)?.attributes[strayAddressName(resource)]);
    if (stray !== undefined) return { code: "STRAY_ADDRESS", node, ...stray } as const;
  }
  return undefined;
}

/** Without the address helper, only the agent's monitor reports a conflict, as a degraded result. */
function addressConflict(
  { id, clone, nodes }: Row,
  { collected }: TroubleSource,
): ResourceTrouble | undefined {
  for (const node of clone === null ? nodes : []) {
    const status = collected?.get(node);
    const [address, mac] = status?.attributes[addressConflictName(id)]?.split(" ") ?? [];
    if (address && mac) return { code: "ADDRESS_CONFLICT", node, address, mac };
    const history = status?.history.find(({ resource }) => resource === id);
    if (history?.agentProvider !== "paceline" || history.agentType !== "vip") continue;
    const isFound = history.operations.some(
      ({ intervalMs, rc }) => intervalMs > 0 && isDegradedCode(rc),
    );
    if (isFound) return { code: "ADDRESS_CONFLICT", node };
  }
  return undefined;
}

/** This many recent failures count as flapping. */
const FLAPS = 3;
/** Flapping ends after twice the longest gap between failures, clamped to this range. */
const CALM_MS = { least: 10_000, most: 5 * 60_000 };

function flapping(row: Row, { wall, timeline }: TroubleSource): ResourceTrouble | undefined {
  if (row.whyStopped?.code === "NO_NODE") return undefined;
  const faults = recentFaults(timeline, wall)
    .filter((entry) => isOf(row, entry) && !isDegraded(entry))
    .map((entry) => entry.at)
    .sort((a, b) => a - b);
  const [first] = faults;
  const last = faults.at(-1);
  if (first === undefined || last === undefined || faults.length < FLAPS) return undefined;
  const pauses = faults.slice(1).map((at, index) => at - faults[index]!);
  const calm = Math.min(CALM_MS.most, Math.max(CALM_MS.least, 2 * Math.max(...pauses)));
  const calmAt = last + calm;
  if (wall >= calmAt) return undefined;
  return { code: "FLAPPING", times: faults.length, since: first, last, calmAt };
}

/** Whether the agent reported that the resource runs in a degraded state. */
function isDegraded({ fact }: TimelineEntry): boolean {
  return fact?.code === "OPERATION_FAILED" && isDegradedCode(fact.rc);
}

/** Nodes record instances of anonymous clones without their number. */
function isOf({ id, resource, clone, nodes }: Row, entry: TimelineEntry): boolean {
  if (entry.resource === id) return true;
  if (entry.resource !== resource) return false;
  return clone === null || nodes.includes(entry.node ?? "");
}

/** Detects a failed monitor that causes no recovery: on-fail is `ignore`, or the resource is unmanaged. */
function failing(row: Row, { collected }: TroubleSource): ResourceTrouble | undefined {
  if (row.failed || row.pending !== null) return undefined;
  for (const node of row.nodes) {
    const history = collected?.get(node)?.history;
    const known = history?.find(
      (each) => each.resource === row.id || each.resource === row.resource,
    );
    const records = known?.operations ?? [];
    const failure = records.find(({ id }) => id.endsWith("_last_failure_0"));
    if (failure === undefined || failure.intervalMs === 0) continue;
    const isOver = records.some(
      (each) =>
        each !== failure &&
        each.status === 0 &&
        // A restart, or a later success of the same monitor.
        (each.callId > failure.callId ||
          (each.operationKey === failure.operationKey &&
            (each.lastRun ?? 0) > (failure.lastRun ?? 0))),
    );
    if (!isOver) return { code: "FAILING", node, operation: failure.operation };
  }
  return undefined;
}

function former({ isOutdated }: Row): ResourceTrouble | undefined {
  return isOutdated === true ? { code: "FORMER_DEFINITION" } : undefined;
}

/** Shorter operations are never reported as slow. */
const SLOW_MS: Millis = 10_000;

/** An operation is slow after four times its longest run or, if that is unknown, half of its timeout. */
function slow({ id, pending }: Row, { wall, longest }: TroubleSource): ResourceTrouble | undefined {
  if (pending === null) return undefined;
  const { operation, node, since, timeoutMs } = pending;
  const longestMs = longest(id, operation) ?? longest(resourceIdOf(id), operation);
  const limit = longestMs === undefined ? timeoutMs / 2 : 4 * longestMs;
  if (wall - since < Math.max(SLOW_MS, limit)) return undefined;
  return {
    code: "SLOW",
    node,
    operation,
    since,
    ...(longestMs === undefined ? {} : { longestMs }),
  };
}
