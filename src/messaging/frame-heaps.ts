import type { Instant, Millis } from "../core/units.ts";
import { FEW_PEERS } from "../model/peer.ts";
import { TURN_SHARE } from "./detector-timing.ts";
import type { MessagingContext } from "./messaging-context.ts";
import type { RemotePeer } from "./remote-peer.ts";

/** Frames that are read within this time of each other may have waited together. */
const GAP_MS: Millis = 2;

interface Heap {
  /** None of its frames came before. */
  since: Instant;
  readAt: Instant;
  frames: number;
}

/**
 * Since when a frame may have lain unread. `node:dgram` does not say when it came, and a sentry that shares processors
 * with the nodes that it watches gets its turn after all of them. It then reads many frames in a heap, which came after
 * the frame that it read before them, and after the first node had called for them.
 */
export class FrameHeaps {
  readonly #context: MessagingContext;
  #heap: Heap = { since: 0, readAt: Number.NEGATIVE_INFINITY, frames: 0 };
  /** In which the last frame of each was read. */
  readonly #heaps = new WeakMap<RemotePeer, Heap>();

  constructor(context: MessagingContext) {
    this.#context = context;
  }

  heard(peer: RemotePeer): void {
    const { now, calledAt } = this.#context;
    const { readAt } = this.#heap;
    if (now > readAt + GAP_MS) this.#heap = { since: readAt, readAt: now, frames: 0 };
    this.#heap.since = Math.max(this.#heap.since, calledAt);
    this.#heap.readAt = now;
    this.#heap.frames++;
    this.#heaps.set(peer, this.#heap);
  }

  /** When its last frame came, at the earliest. Where nothing says that it has waited: when it was read. */
  arrivedAt(peer: RemotePeer): Instant {
    const { lastHeard } = peer.detector;
    const heap = this.#heaps.get(peer);
    if (heap === undefined || heap.frames <= FEW_PEERS) return lastHeard;
    const waitedMs = lastHeard - heap.since;
    const isAnswer = waitedMs <= TURN_SHARE * this.#context.intervalMs;
    return isAnswer && waitedMs > GAP_MS ? heap.since : lastHeard;
  }
}
