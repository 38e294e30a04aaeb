import type { Millis } from "../../core/units.ts";
import type { MessagingContext } from "./messaging-context.ts";
import type { PeerWatch } from "./peer-watch.ts";

/** Lateness up to this is normal, given a busy machine and timers with a resolution of 1 ms. */
export const LATE_TOLERANCE_MS = 2;

/** Lateness up to this share of the interval is not worth compensating either. */
const LATE_TOLERANCE_SHARE = 0.04;

/** Pauses above this share of the interval are reported, since peers may already be probing this node. */
const PAUSE_SHARE = 0.75;

/** The shortest reported pause. It is below the shortest detection time. */
const PAUSE_FLOOR_MS = 15;

/** Subtracts this node's lateness from the silence of its peers, and reports a long pause. */
export function noteLateness(context: MessagingContext, watch: PeerWatch, ms: Millis): void {
  const { now, config } = context;
  if (ms <= Math.max(LATE_TOLERANCE_MS, LATE_TOLERANCE_SHARE * config.advertIntervalMs)) return;
  const isPause = ms > Math.max(PAUSE_FLOOR_MS, PAUSE_SHARE * config.advertIntervalMs);
  context.ownLateness.note(now, Math.min(ms, config.advertIntervalMs));
  watch.excuse(ms, isPause);
  if (isPause) context.emit({ kind: "self-paused", ms, at: now });
}
