import type { Millis, WallTime } from "../../core/units.ts";
import type { ControlClient } from "../../io/control/control-client.ts";
import type { FencingRecord } from "../../model/cluster/cib.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { TimelineEntry } from "../../model/reports/control.ts";
import type { SummaryRow } from "../../model/reports/plan.ts";

/** An entry of `unplanned` in `--json`. */
export interface UnplannedAction {
  /** An agent's operation, or `fence`. */
  readonly action: string;
  readonly resource?: string;
  readonly node: string;
  readonly failed: boolean;
  readonly at: WallTime;
  readonly message: string;
}

/** The cluster's records at one time. Two are compared by identity, because clocks differ. */
export interface ClusterRecords {
  readonly at: WallTime;
  readonly timeline: readonly TimelineEntry[];
  readonly fencing: readonly FencingRecord[];
}

const WHOLE_TIMELINE = 10_000;
/** An entry that is older by this much is not new, but was brought by a returning node. */
const CLOCK_MARGIN_MS: Millis = 60_000;

export async function readRecords(client: ControlClient, at: WallTime): Promise<ClusterRecords> {
  const timeline = await client.request({ method: "timeline", limit: WHOLE_TIMELINE });
  return { at, timeline, fencing: await client.request({ method: "fence-history" }) };
}

/** The operations, failures and fencings between two readings that `plan` does not account for. */
export function unplannedActions(
  plan: readonly SummaryRow[],
  before: ClusterRecords,
  after: ClusterRecords,
): UnplannedAction[] {
  const expected = plan.flatMap(stepsOf);
  return [...newOperations(before, after), ...newFencings(before, after)]
    .sort((a, b) => a.at - b.at)
    .filter(({ action, resource, node, failed }) => {
      const index = expected.indexOf(stepKey(action, resource, node));
      if (index >= 0) expected.splice(index, 1);
      return index < 0 || failed;
    });
}

function newOperations(before: ClusterRecords, after: ClusterRecords): UnplannedAction[] {
  const keyOf = ({ origin, number, at }: TimelineEntry): string => `${origin} ${number} ${at}`;
  const known = new Set(before.timeline.map(keyOf));
  const from = Math.min(before.at, before.timeline.at(-1)?.at ?? 0) - CLOCK_MARGIN_MS;
  return after.timeline.flatMap((entry) => {
    const { operation: action, resource, node, phase, at, message } = entry;
    if (action === undefined || resource === undefined || node === undefined) return [];
    if (at < from || known.has(keyOf(entry))) return [];
    return [{ action, resource, node, failed: phase === "fault", at, message }];
  });
}

const FENCING_WORDS: Readonly<Partial<Record<FencingRecord["outcome"], string>>> = {
  succeeded: "was fenced",
  pending: "is being fenced",
  failed: "could not be fenced",
};

function newFencings(before: ClusterRecords, after: ClusterRecords): UnplannedAction[] {
  const known = new Set(before.fencing.map(({ id }) => id));
  return after.fencing.flatMap(({ id, action, target: node, outcome, reason, startedAt: at }) => {
    const words = FENCING_WORDS[outcome];
    if (known.has(id) || action === "on" || words === undefined) return [];
    return [
      {
        action: "fence",
        node,
        failed: outcome === "failed",
        at,
        message: `${node} ${words}: ${reason}`,
      },
    ];
  });
}

/** Instance numbers are ignored, because each plan may renumber a clone. */
function stepKey(operation: string, resource = "", node = ""): string {
  return `${operation} ${resourceIdOf(resource)} ${node}`;
}

/** The operations that one row of a plan stands for. */
function stepsOf(row: SummaryRow): string[] {
  const { action, resource, node, from = node, to = from, fromRole, toRole } = row;
  const here = (operation: string): string => stepKey(operation, resource, from);
  const there = (operation: string): string => stepKey(operation, resource, to);
  const demote = fromRole === "Promoted" ? [here("demote")] : [];
  const promote = toRole === "Promoted" ? [there("promote")] : [];
  switch (action) {
    case "fence":
      return [here("fence")];
    case "stop":
      return [...demote, here("stop")];
    case "migrate":
      return [here("migrate_to"), there("migrate_from"), here("stop")];
    case "move":
    case "restart":
    case "recover":
      return [...demote, here("stop"), there("start"), ...promote];
    default:
      return [
        ...demote,
        ...(action === "start" || fromRole === "Stopped" ? [there("start")] : []),
        ...promote,
      ];
  }
}
