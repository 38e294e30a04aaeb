import type { Instant } from "../core/units.ts";
import type { RemotePeer } from "./remote-peer.ts";

/** The timers of all peers side by side: a frame changes those of one, and the others need not be looked at. */
export class PeerDeadlines {
  #peers: readonly RemotePeer[] = [];
  /** For each of them; Infinity: none. */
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
