import type { Instant, Millis } from "../core/units.ts";
import { DecayingPeak } from "./decaying-peak.ts";
import {
  type DetectorTiming,
  punctual,
  suspectAfter,
  TURN_SHARE,
  timingOf,
} from "./detector-timing.ts";

/** Weight of the newest advertisement in the share of lost ones. */
const LOSS_GAIN = 0.05;

/** More lost ones in a row were an outage, not loss. */
const MAX_GAP = 10;

/** So many advertisements in a row, without a loss, show how late a peer's are. */
const REGULAR_ADVERTS = 10;

/** A straggler is pinged for at least this share of the interval: three times, and its host is knocked at. */
const STRAGGLER_PROBE_SHARE = 0.25;

/** What the detector must know beside its own peer. */
export interface Surroundings {
  readonly skewMs: Millis;
  readonly roundTripMs: Millis | undefined;
  readonly ownLatenessMs: Millis;
}

export interface Deadlines {
  readonly deadAt: Instant;
  /** It is down then, whatever others say. Only its host can put that off (`host-knocks.ts`). */
  readonly boundAt: Instant;
  readonly timing: DetectorTiming;
}

/**
 * Judges one incarnation of a peer by its silence.
 *
 *     alive --(suspectAfter: an advertisement is missing)--> suspect --(deadAfter)--> dead
 *       ^------------- any authentic frame of the peer ---------|
 *
 * 1. Any authentic frame shows that the peer is alive. 2. While suspect, the peer is pinged on every link and
 * asked for through others; their word counts up to the bound, never beyond (a peer that
 * only others hear is no use to us). 3. Time during which this node did not run is no silence.
 * 4. A regular peer is suspect when its advertisement is missing, whatever messages came since the one before. Else
 * the DC and its members, which talk twice a second, would miss each other up to an interval later than others.
 */
export class PeerDetector {
  /** When its last frame arrived. */
  lastHeard: Instant;
  /** How often it is to be heard. */
  intervalMs: Millis;
  /** From when it is missed while all others have been heard (`stragglers.ts`). */
  stragglesSince: Instant | undefined;
  /** Of a straggler: since when its last frame may have waited to be read. */
  #arrivedAt: Instant = Number.NEGATIVE_INFINITY;
  #silentSince: Instant;
  #pausedUntil = Number.NEGATIVE_INFINITY;
  #heardByOthers = Number.NEGATIVE_INFINITY;
  #lossShare = 0;
  readonly #lateness = new DecayingPeak();
  #advertAt: Instant | undefined;
  #sequence = 0;
  /** Advertisements in a row, without a loss. */
  #row = 0;
  /** How late they come, once that is known. */
  #usualMs: Millis | undefined;

  constructor(now: Instant, intervalMs: Millis) {
    this.lastHeard = now;
    this.#silentSince = now;
    this.intervalMs = intervalMs;
  }

  /** When it becomes suspect if nothing more is heard; it is never down before. */
  get suspectAt(): Instant {
    const usualAt = this.#silentSince + this.#suspectAfterMs;
    return Math.min(usualAt, this.stragglesSince ?? usualAt);
  }

  get #suspectAfterMs(): Millis {
    return suspectAfter(this.intervalMs, this.#usualMs);
  }

  heard(now: Instant): void {
    this.lastHeard = now;
    this.#silentSince = now;
    this.stragglesSince = undefined;
  }

  /** A message of the peer, which does not put off the moment at which its regular advertisement is missed. */
  heardMessage(now: Instant): void {
    const isRegular = this.#usualMs !== undefined && this.#advertAt !== undefined;
    if (isRegular && now < this.#advertAt! + this.intervalMs) this.lastHeard = now;
    else this.heard(now);
  }

  /** As `#silentSince`, with nothing excused. */
  get #awaitedSince(): Instant {
    const readAt = Math.min(this.lastHeard, this.#silentSince);
    return this.stragglesSince === undefined ? readAt : Math.min(readAt, this.#arrivedAt);
  }

  /** All others have been heard. It is missed no sooner than a punctual peer would be. */
  straggle(now: Instant, arrivedAt: Instant): void {
    this.#arrivedAt = arrivedAt;
    const since = Math.min(this.#awaitedSince, arrivedAt);
    this.stragglesSince = Math.max(now, since + suspectAfter(this.intervalMs, 0));
  }

  /** It was alive then, by the word of nodes that watched it for this one. */
  heardAtLeast(at: Instant): void {
    this.lastHeard = Math.max(this.lastHeard, at);
    this.#silentSince = Math.max(this.#silentSince, at);
  }

  /** It is to be heard so often from now on; how regular it was says nothing of that. */
  pace(intervalMs: Millis): void {
    this.intervalMs = intervalMs;
    this.#usualMs = undefined;
    this.resume();
  }

  /** As `advert`, of a peer that sends this node only some of them: the gaps say nothing. */
  sample(sequence: number): boolean {
    if (sequence < this.#sequence) return false;
    this.#sequence = sequence;
    this.#advertAt = undefined;
    return true;
  }

  /** Learns from an advertisement how regularly they come. False if it is an old one, overtaken. */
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

  /** What another has read of a straggler in the same turn is the frame that this node has too. */
  get #vouchedAt(): Instant {
    const turnEnds = this.#arrivedAt + TURN_SHARE * this.intervalMs;
    const isKnown = this.stragglesSince !== undefined && this.#heardByOthers < turnEnds;
    return isKnown ? Number.NEGATIVE_INFINITY : this.#heardByOthers;
  }

  /** This node did not run for so long: that was no silence of the peer. */
  excuse(now: Instant, ms: Millis): void {
    this.#silentSince = Math.min(now, this.#silentSince + ms);
    if (this.stragglesSince !== undefined && this.stragglesSince < now)
      this.stragglesSince = Math.min(now, this.stragglesSince + ms);
  }

  /**
   * This node was paused for so long. Beside that it is no silence: nobody is down before a whole
   * advertisement could have been heard again.
   */
  relisten(now: Instant, ms: Millis): void {
    this.excuse(now, ms);
    this.#pausedUntil = now;
    this.stragglesSince = undefined;
    this.#advertAt = undefined;
  }

  /** The peer was silent for long: the gap in its advertisements says nothing of loss or delay. */
  resume(): void {
    this.#advertAt = undefined;
    this.#lossShare = 0;
    this.stragglesSince = undefined;
  }

  /** How regularly its advertisements came lately. */
  regularity(now: Instant): { readonly lossShare: number; readonly latenessMs: Millis } {
    return { lossShare: this.#lossShare, latenessMs: this.#lateness.value(now) };
  }

  /** How often it is probed while suspect, and when it is down. `isConfirmed`: nobody's lateness is allowed for. */
  deadlines(now: Instant, surroundings: Surroundings, isConfirmed = false): Deadlines {
    const timing = timingOf({
      ...surroundings,
      intervalMs: this.intervalMs,
      suspectAfterMs: this.#suspectAfterMs,
      peerLatenessMs: this.#lateness.value(now),
      lossShare: this.#lossShare,
      ...(isConfirmed && punctual(this.intervalMs)),
    });
    const since = this.#silentSince;
    // A daemon that stalls has run until its last frame, of whatever kind.
    const boundAt = Math.max(since, this.lastHeard) + timing.boundMs;
    const byOthers = Math.min(this.#vouchedAt + timing.deadAfterMs, boundAt);
    return {
      deadAt: Math.max(
        (isConfirmed ? this.#awaitedSince : since) + timing.deadAfterMs,
        byOthers,
        this.#pausedUntil + suspectAfter(this.intervalMs),
      ),
      boundAt,
      timing,
    };
  }

  /** The same where it may straggle: then it gets `patienceMs` in place of all that is allowed for lateness. */
  stragglerDeadlines(now: Instant, surroundings: Surroundings, patienceMs: Millis): Deadlines {
    const usual = this.deadlines(now, surroundings);
    if (this.stragglesSince === undefined) return usual;
    const calm = this.deadlines(now, surroundings, true);
    const probedAt = this.stragglesSince + STRAGGLER_PROBE_SHARE * this.intervalMs;
    const deadAt = Math.max(calm.deadAt, probedAt) + patienceMs;
    return { ...calm, deadAt: Math.min(usual.deadAt, deadAt) };
  }
}
