import type { Millis } from "../../core/units.ts";

/**
 * The timing of watchdog self-fencing. A node feeds its watchdog while it has quorum. Once cut off,
 * it notices within `lossMs` and stops feeding; it is reset `fireMs` after the last feed. The other
 * nodes wait `waitMs` (fencing-watchdog-timeout) after losing it before they assume that it is
 * down.
 *
 * Safety requires lossMs + fireMs < waitMs, with clock rates that may differ by `CLOCK_RATES`. The
 * others cannot notice the cut before it happens, so all three can be counted from the cut.
 */
export interface WatchdogTimes {
  readonly lossMs: Millis;
  readonly fireMs: Millis;
}

/** Crystals differ by about 0.01%. Even a stepped or throttled clock stays well within this factor. */
const CLOCK_RATES = 1.05;

/** How long a daemon may take to restart before its resources are stopped. */
export const RESTART_LIMIT_MS: Millis = 6_000;

/** Watchdog hardware counts in seconds. */
const LEAST_MS: Millis = 2_000;

/**
 * The longest time that a node needs to notice the loss of quorum: three intervals for the failure
 * detector, at most one for skew, and one to learn that its peers do not hear it.
 */
export function lossBound(advertIntervalMs: Millis): Millis {
  return 5 * advertIntervalMs + 100;
}

/** The smallest fencing-watchdog-timeout that satisfies the inequality above. */
export function leastWatchdogWait(advertIntervalMs: Millis): Millis {
  return Math.max(LEAST_MS, Math.ceil(2.5 * lossBound(advertIntervalMs)));
}

/** Returns undefined if `waitMs` is too short to be safe. */
export function watchdogTimes(waitMs: Millis, advertIntervalMs: Millis): WatchdogTimes | undefined {
  if (waitMs < leastWatchdogWait(advertIntervalMs)) return undefined;
  const half = waitMs / 2;
  const fireMs = Math.floor(half / 1_000) * 1_000;
  return { lossMs: lossBound(advertIntervalMs), fireMs };
}

/** Whether a node whose watchdog fires after `fireMs` is certain to be down after `waitMs`. */
export function isProven(fireMs: Millis, waitMs: Millis, advertIntervalMs: Millis): boolean {
  return fireMs > 0 && (lossBound(advertIntervalMs) + fireMs) * CLOCK_RATES < waitMs;
}
