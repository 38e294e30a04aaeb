import type { Millis } from "../../core/units.ts";

/**
 * Figures of the failure detector, each with its reason. With interval I, no loss and no lateness a
 * silent peer is down 0.5 I after it was suspected. That is 1.25 I after its last frame at first, and little more
 * than I once its advertisements have come regularly: it is down after 1508 ms at 1 s, 158 ms at 100 ms, 19 ms at 10 ms.
 * Both sides of a cut must wait about equally long: without fencing, the release wait (`release-waits.ts`) relies on it.
 */

/** An advertisement is missing when it is later than this share of the interval. */
const SUSPECT_SHARE = 0.25;

/** For a regular peer, it is already missing at this multiple of the recent lateness. */
const USUAL_LATENESS_FACTOR = 2;

/** The minimum for a regular peer. At short intervals, more pings would only burden a busy machine. */
const REGULAR_FLOOR_MS = 8;

/** The minimum for any peer, which covers timer granularity and scheduling delays. */
const SUSPECT_FLOOR_MS = 3;

/** The probing time, as a share of the interval. */
const PROBE_SHARE = 0.5;

/**
 * The minimum probing time: three pings. The messaging threads take priority over ordinary tasks; if they are
 * delayed anyway, the measured lateness is added.
 */
const PROBE_FLOOR_MS = 6;

/**
 * Probing also lasts at least this many round trips, so that an answer can arrive on a slow link. The
 * shortest round trip counts, because one outlier (address resolution) would delay detection.
 */
const PROBE_ROUND_TRIPS = 3;

/** How much loss widens the time for probing: at 20 % loss 1 + 5 × 0.2 = twice as many probes go out. */
const LOSS_WEIGHT = 5;

/** Pings within the basic probing time. At 20 % loss each way, one in 500 live peers answers none of them. */
const PROBES_PER_BUDGET = 6;

/** Pings that are closer together tend to be lost together. */
const MIN_PROBE_SPACING_MS = 2;

/**
 * VRRP: a master is down after three intervals and a skew (RFC 9568 §6.1). Here it is the upper bound, except for a
 * stalled daemon at short intervals (rule 5 of `host-probes.ts`).
 */
const BOUND_INTERVALS = 3;

/** The minimum bound. At 10 ms intervals, a single scheduling delay must not reach it. */
const BOUND_FLOOR_MS = 40;

/** The measurements of a peer, its path and this node that determine the timing. */
export interface Conditions {
  readonly intervalMs: Millis;
  readonly skewMs: Millis;
  /** The shortest of the last round trips, if known. */
  readonly roundTripMs: Millis | undefined;
  /** How late its advertisements have lately come. */
  readonly peerLatenessMs: Millis;
  /** Silence after which it is suspected. */
  readonly suspectAfterMs: Millis;
  /** How late this node has lately been itself (Lifeguard, Dadgar et al. 2018: local health). */
  readonly ownLatenessMs: Millis;
  /** Share of its advertisements that were lost lately. */
  readonly lossShare: number;
}

/** Spans of silence, counted from the last frame. */
export interface DetectorTiming {
  /** Between two pings. */
  readonly probeSpacingMs: Millis;
  /** Down, unless another peer has heard it meanwhile. */
  readonly deadAfterMs: Millis;
  /** Down, whatever others say. */
  readonly boundMs: Millis;
}

/** VRRP's Skew_Time (RFC 9568 §6.1): the higher the priority, the sooner it acts. */
export function skewOf(priority: number, intervalMs: Millis): Millis {
  const clamped = Math.min(255, Math.max(1, priority));
  return ((256 - clamped) * intervalMs) / 256;
}

/** Silence after which a link or a peer is down in any case. */
export function boundOf(intervalMs: Millis, skewMs: Millis): Millis {
  return Math.max(BOUND_FLOOR_MS, BOUND_INTERVALS * intervalMs + skewMs);
}

/** The silence after which an advertisement is missing. `usualMs` is a regular peer's recent lateness. */
export function suspectAfter(intervalMs: Millis, usualMs = Number.POSITIVE_INFINITY): Millis {
  const regularMs = Math.max(REGULAR_FLOOR_MS, USUAL_LATENESS_FACTOR * usualMs);
  return intervalMs + Math.max(SUSPECT_FLOOR_MS, Math.min(SUSPECT_SHARE * intervalMs, regularMs));
}

export function timingOf(conditions: Conditions): DetectorTiming {
  const { intervalMs, skewMs, suspectAfterMs, roundTripMs = 0 } = conditions;
  const probingMs = Math.max(
    PROBE_FLOOR_MS,
    PROBE_SHARE * intervalMs,
    PROBE_ROUND_TRIPS * roundTripMs,
  );
  // Not their sum: when we are late ourselves, our peers' frames seem late too.
  const latenessMs = Math.max(conditions.peerLatenessMs, conditions.ownLatenessMs);
  const widenedMs = probingMs * (1 + LOSS_WEIGHT * conditions.lossShare) + latenessMs;
  const boundMs = boundOf(intervalMs, skewMs);
  return {
    // Loss calls for more pings. Lateness spreads them out, because they add load to a slow machine.
    probeSpacingMs: Math.max(MIN_PROBE_SPACING_MS, (probingMs + latenessMs) / PROBES_PER_BUDGET),
    deadAfterMs: Math.min(boundMs, suspectAfterMs + widenedMs),
    boundMs,
  };
}
