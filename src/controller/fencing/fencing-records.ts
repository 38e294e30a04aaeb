import { openFencing, saysOff } from "../../cib/away-nodes.ts";
import type { Millis, WallTime } from "../../core/units.ts";
import type { FencingRecord } from "../../model/cluster/cib.ts";

/** The prefix of `requestedBy` for fencings that the cluster requested itself. */
const BY_CLUSTER = "paceline on ";

export function requesterOf(node: string): string {
  return `${BY_CLUSTER}${node}`;
}

/**
 * Whether a node outside the view counts as fenced: its fencing is recorded, its return is not, and this node has
 * not heard a later incarnation.
 */
export function countsAsFenced(
  records: readonly FencingRecord[],
  target: string,
  heard: number | undefined,
): boolean {
  const record = openFencing(records, target);
  if (record === undefined) return false;
  if (heard === undefined) return true;
  return record.incarnation !== undefined && heard <= record.incarnation;
}

/**
 * Returns the open fencing records of members, marked as over. Such a member has usually restarted. It is still
 * the fenced incarnation if its watchdog spared it because it had stopped everything, or if an operator wrongly
 * confirmed that it was off.
 */
export function fencingsOver(
  records: readonly FencingRecord[],
  members: Iterable<string>,
): FencingRecord[] {
  return [...members].sort().flatMap((name) => {
    const record = openFencing(records, name);
    return record === undefined ? [] : [{ ...record, over: true }];
  });
}

/** The fencings that the fence-loop breaker counts: automatic ones since the last manual one of that target. */
export function recentFencings(
  records: readonly FencingRecord[],
  wall: WallTime,
): { target: string; agoMs: Millis }[] {
  return records.flatMap((record, index) => {
    const { target, finishedAt, requestedBy } = record;
    if (!saysOff(record) || finishedAt === undefined) return [];
    const later = records.slice(index);
    const byHand = later.some(
      (other) => other.target === target && !other.requestedBy.startsWith(BY_CLUSTER),
    );
    if (byHand || !requestedBy.startsWith(BY_CLUSTER)) return [];
    return [{ target, agoMs: Math.max(0, wall - finishedAt) }];
  });
}
