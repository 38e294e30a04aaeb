import type { Millis } from "../core/units.ts";
import type { MessagingContext } from "./messaging-context.ts";
import type { PeerWatch } from "./peer-watch.ts";

/** A tick as late as this is everyday on a busy machine, and timers have a grain of one millisecond … */
export const LATE_TOLERANCE_MS = 2;

/** … and so is one that is late by this share of the interval: to excuse it costs more than it is worth. */
const LATE_TOLERANCE_SHARE = 0.04;

/** Pauses from this share of the interval on are reported: peers may already have probed for us … */
const PAUSE_SHARE = 0.75;

/** … but not below this, which is less than the detector's least patience. */
const PAUSE_FLOOR_MS = 15;

/** This node ran so much too late. That time is no silence of others; a long one is reported. */
export function noteLateness(context: MessagingContext, watch: PeerWatch, ms: Millis): void {
  const { now, config } = context;
  if (ms <= Math.max(LATE_TOLERANCE_MS, LATE_TOLERANCE_SHARE * config.advertIntervalMs)) return;
  const isPause = ms > Math.max(PAUSE_FLOOR_MS, PAUSE_SHARE * config.advertIntervalMs);
  context.ownLateness.note(now, Math.min(ms, config.advertIntervalMs));
  watch.excuse(ms, isPause);
  if (isPause) context.emit({ kind: "self-paused", ms, at: now });
}
