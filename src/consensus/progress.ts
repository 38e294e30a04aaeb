import type { Instant } from "../core/units.ts";

/** A leader's record of another replica. */
export interface Progress {
  /** The last index that is durable on the replica. */
  match: number;
  /** When `match` was learned. If the replica refuses a later append, it has lost entries. */
  matchAt: Instant;
  /** The replica has lost acknowledged entries, and does not know it yet. */
  wentBack: boolean;
  /** First entry not sent yet. */
  next: number;
  /** Disk that the replica last answered from. */
  disk: string | undefined;
  /** The send time of the last message that the replica answered. The lease counts from it. */
  ackAt: Instant;
  /** The send time of the snapshot in flight, if any. */
  snapshotAt: Instant | undefined;
  /** The send time of the first append since the last acknowledgement. */
  unansweredSince: Instant | undefined;
}

/** The record for a replica that has not answered yet. */
export function newProgress(next: number): Progress {
  const never = Number.NEGATIVE_INFINITY;
  const unknown = { disk: undefined, snapshotAt: undefined, unansweredSince: undefined };
  return { match: 0, matchAt: never, wentBack: false, next, ackAt: never, ...unknown };
}
