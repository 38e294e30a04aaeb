import type { Instant } from "../../core/units.ts";
import type { RemotePeer } from "./remote-peer.ts";

/** Caches each peer's next deadline, so that a frame from one peer does not rescan all timers. */
export class PeerDeadlines {
  #peers: readonly RemotePeer[] = [];
  /** The deadline of each peer, or Infinity. */
  #times: Instant[] = [];
  #changed: number[] = [];

  watch(peers: readonly RemotePeer[]): void {
    for (const { timers } of this.#peers) timers.onChange = undefined;
    this.#peers = peers;
    this.#times = peers.map(() => Number.POSITIVE_INFINITY);
    this.#changed = peers.map((_, i) => i);
    peers.forEach(({ timers }, i) => {
      timers.onChange = () => this.#changed.push(i);
    });
  }

  next(): Instant | undefined {
    for (let i = this.#changed.pop(); i !== undefined; i = this.#changed.pop()) {
      this.#times[i] = this.#peers[i]!.timers.next() ?? Number.POSITIVE_INFINITY;
    }
    const first = Math.min(...this.#times);
    return Number.isFinite(first) ? first : undefined;
  }

  due(now: Instant): RemotePeer[] {
    if ((this.next() ?? Number.POSITIVE_INFINITY) > now) return [];
    return this.#peers.filter((_, i) => this.#times[i]! <= now);
  }
}
