import type { Millis } from "../core/units.ts";
import { DecayingPeak } from "./decaying-peak.ts";
import { TURN_SHARE } from "./detector-timing.ts";
import { FrameHeaps } from "./frame-heaps.ts";
import type { MessagingContext } from "./messaging-context.ts";
import type { RemotePeer } from "./remote-peer.ts";

/*
 * Tells a node that is missing from a cluster that is late.
 *
 * Where many nodes share processors or a congested switch, all advertisements are late, and so is the sentry. Each of
 * these delays would be allowed for, and a loss noticed an interval later than in a small cluster. But the nodes
 * advertise in step: once all others have been heard, what held them up is over.
 * 1. A node straggles when it is the only one that a sentry has not heard lately. It is pinged from then on.
 * 2. It gets the time of a calm machine, some pings, and twice what stragglers have lately needed to answer. That is
 *    never more than it would get otherwise.
 * 3. That time counts from when its last frame may have come, not from when it was read (`frame-heaps.ts`).
 * 4. Not where others count on a node's letting go in time: the one that is cut off has nobody to compare with. Nor
 *    while the machines cannot follow (`overload-pace.ts`).
 */

const PATIENCE_FACTOR = 2;

export class Stragglers {
  readonly #context: MessagingContext;
  readonly #answeredAfter = new DecayingPeak();
  readonly #heaps: FrameHeaps;

  constructor(context: MessagingContext) {
    this.#context = context;
    this.#heaps = new FrameHeaps(context);
  }

  /** Rules 1, 3 and 4: the peer that has begun to straggle, if one has. */
  find(): RemotePeer | undefined {
    const { now, config, isQuiet, isSlowed, peers, intervalMs } = this.#context;
    if (!config.hasSentries || isQuiet || isSlowed || config.waitsForHosts !== "all")
      return undefined;
    const lately = now - TURN_SHARE * intervalMs;
    let only: RemotePeer | undefined;
    let heard = 0;
    for (const peer of peers.values()) {
      if (peer.status !== "up") continue;
      if (this.#heaps.arrivedAt(peer) >= lately) heard++;
      else if (only === undefined) only = peer;
      else return undefined;
    }
    // The remains of a cluster are too few to compare with.
    if (2 * heard < peers.size || only?.detector.stragglesSince !== undefined) return undefined;
    only?.detector.straggle(now, this.#heaps.arrivedAt(only));
    return only;
  }

  /** That peer is heard. To be told before its detector is. */
  heard(peer: RemotePeer): void {
    const { now, config, isQuiet, intervalMs } = this.#context;
    if (config.hasSentries && !isQuiet) this.#heaps.heard(peer);
    const { stragglesSince } = peer.detector;
    if (stragglesSince === undefined) return;
    this.#answeredAfter.note(now, Math.min(now - stragglesSince, intervalMs));
  }

  /** Rule 2. */
  get patienceMs(): Millis {
    return PATIENCE_FACTOR * this.#answeredAfter.value(this.#context.now);
  }
}
