import type { Instant, Millis } from "../../core/units.ts";
import { DecayingPeak } from "./decaying-peak.ts";
import { type DetectorTiming, suspectAfter, timingOf } from "./detector-timing.ts";

/** Weight of the newest advertisement in the share of lost ones. */
const LOSS_GAIN = 0.05;

/** A longer run of lost advertisements is an outage, not packet loss. */
const MAX_GAP = 10;

/** A peer is regular after this many consecutive advertisements without a loss. */
const REGULAR_ADVERTS = 10;

/** The detector's inputs other than the peer's advertisements. */
export interface Surroundings {
  readonly skewMs: Millis;
  readonly roundTripMs: Millis | undefined;
  readonly ownLatenessMs: Millis;
}

export interface Deadlines {
  readonly deadAt: Instant;
  /** The peer is down at this time even if others hear it. Only a host probe can extend it. */
  readonly boundAt: Instant;
  readonly timing: DetectorTiming;
}

/**
 * Judges one incarnation of a peer by its silence. The rules are the same for every cluster size, and each
 * has a scenario in test/scenarios/detector. I is the longer of the two nodes' intervals. B, the bound, is
 * 3 I plus VRRP's skew, at least 40 ms.
 *
 * 1. Every node advertises to all others, on every link, every I.
 * 2. A peer is suspect when its advertisement is I/4 late. After ten in a row, it is suspect at twice its
 *    recent lateness if that is sooner, and messages in between do not postpone this. Otherwise the DC and
 *    its members, which talk twice a second, would miss each other up to I later than other nodes do.
 * 3. Any authentic frame ends a suspicion.
 * 4. A suspect is pinged on every link for W = max(I/2, 3 round trips, 6 ms).
 * 5. Recent loss and lateness lengthen W.
 * 6. After one unanswered ping, up to three peers are asked. If one has heard it, silence counts from then.
 * 7. The peer is silent when W ends, and at B at the latest.
 * 8. If its host answers and its port is open, the wait lasts until B, or 300 ms (`host-probes.ts`).
 * 9. Time in which this node did not run is not silence. After a pause it listens for a whole advertisement.
 * 10. A goodbye, a new incarnation, or a main loop that is stuck for too long ends the wait (`peer-lifecycle.ts`).
 */
export class PeerDetector {
  /** When its last frame arrived. */
  lastHeard: Instant;
  /** The expected interval of its advertisements. */
  intervalMs: Millis;
  #silentSince: Instant;
  #pausedUntil = Number.NEGATIVE_INFINITY;
  #heardByOthers = Number.NEGATIVE_INFINITY;
  #lossShare = 0;
  readonly #lateness = new DecayingPeak();
  #advertAt: Instant | undefined;
  #sequence = 0;
  /** Advertisements in a row, without a loss. */
  #row = 0;
  /** The recent lateness of its advertisements, once the peer is regular. */
  #usualMs: Millis | undefined;

  constructor(now: Instant, intervalMs: Millis) {
    this.lastHeard = now;
    this.#silentSince = now;
    this.intervalMs = intervalMs;
  }

  /** When it becomes suspect if nothing more is heard; it is never down before. */
  get suspectAt(): Instant {
    return this.#silentSince + this.#suspectAfterMs;
  }

  get #suspectAfterMs(): Millis {
    return suspectAfter(this.intervalMs, this.#usualMs);
  }

  heard(now: Instant): void {
    this.lastHeard = now;
    this.#silentSince = now;
  }

  /** Records a channel message, which does not postpone the deadline of a regular advertisement. */
  heardMessage(now: Instant): void {
    const isRegular = this.#usualMs !== undefined && this.#advertAt !== undefined;
    if (isRegular && now < this.#advertAt! + this.intervalMs) this.lastHeard = now;
    else this.heard(now);
  }

  /** The interval changes with this advertisement, so the gap before it says nothing of loss or delay. */
  changeInterval(intervalMs: Millis, sequence: number): void {
    this.intervalMs = intervalMs;
    if (sequence >= this.#sequence) this.#advertAt = undefined;
  }

  /** Updates the loss and lateness estimates. Returns false for an outdated advertisement. */
  advert(now: Instant, sequence: number): boolean {
    const gap = sequence - this.#sequence;
    if (this.#advertAt === undefined) {
      this.#advertAt = now;
      this.#sequence = sequence;
      this.#row = 0;
      this.#usualMs = undefined;
      return true;
    }
    if (gap <= 0) return gap === 0;
    this.#row = gap === 1 ? this.#row + 1 : 0;
    const late = now - this.#advertAt - gap * this.intervalMs;
    if (late > 0) this.#lateness.note(now, Math.min(late, this.intervalMs));
    for (let i = 1; i < Math.min(gap, MAX_GAP); i++) {
      this.#lossShare += (1 - this.#lossShare) * LOSS_GAIN;
    }
    this.#lossShare *= 1 - LOSS_GAIN;
    this.#usualMs = this.#row < REGULAR_ADVERTS ? undefined : this.#lateness.value(now);
    this.#advertAt = now;
    this.#sequence = sequence;
    return true;
  }

  /** Another peer heard it at that time. */
  heardByOther(at: Instant): void {
    this.#heardByOthers = Math.max(this.#heardByOthers, at);
  }

  /** Subtracts a time in which this node did not run from the peer's silence. */
  excuse(now: Instant, ms: Millis): void {
    this.#silentSince = Math.min(now, this.#silentSince + ms);
  }

  /** Like `excuse`, but also waits a full interval for an advertisement before the peer can be down. */
  relisten(now: Instant, ms: Millis): void {
    this.excuse(now, ms);
    this.#pausedUntil = now;
    this.#advertAt = undefined;
  }

  /** The peer was silent for long: the gap in its advertisements says nothing of loss or delay. */
  resume(): void {
    this.#advertAt = undefined;
    this.#lossShare = 0;
  }

  /** How regularly its advertisements came lately. */
  regularity(now: Instant): { readonly lossShare: number; readonly latenessMs: Millis } {
    return { lossShare: this.#lossShare, latenessMs: this.#lateness.value(now) };
  }

  /** Rules 4 to 9: when the peer is silent. `stallLimitMs` is the wait of rule 8, where that applies. */
  deadlines(now: Instant, surroundings: Surroundings, stallLimitMs?: Millis): Deadlines {
    const timing = timingOf({
      ...surroundings,
      intervalMs: this.intervalMs,
      suspectAfterMs: this.#suspectAfterMs,
      peerLatenessMs: this.#lateness.value(now),
      lossShare: this.#lossShare,
    });
    // A daemon that stalls has run until its last frame, of whatever kind.
    const ranUntil = Math.max(this.#silentSince, this.lastHeard);
    const boundAt = ranUntil + timing.boundMs;
    const deadAt = Math.max(
      this.#silentSince + timing.deadAfterMs,
      Math.min(this.#heardByOthers + timing.deadAfterMs, boundAt),
      ranUntil + (stallLimitMs ?? Number.NEGATIVE_INFINITY),
      this.#pausedUntil + suspectAfter(this.intervalMs),
    );
    return { deadAt, boundAt, timing };
  }
}
