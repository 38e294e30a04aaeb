import type { Instant } from "../core/units.ts";
import { suspectAfter } from "./detector-timing.ts";
import type { MessagingContext } from "./messaging-context.ts";
import type { PeerWatch } from "./peer-watch.ts";
import type { RemotePeer } from "./remote-peer.ts";
import { NEWS_INTERVALS } from "./sentries.ts";

/** Quiet nodes answer a new sentry unasked. It waits at least this share of the interval before it pings them. */
const ANSWER_SHARE = 0.1;

/** A sentry last heard a node about so many intervals before it gave it up. */
const VERDICT_INTERVALS = 1.6;

/** Which peers a quiet node leaves to the sentries: rule 3 of `sentries.ts`. */
export class SentryCover {
  readonly #context: MessagingContext;
  readonly #watch: PeerWatch;
  /** Whom each sentry heard at the last update. */
  #words = new Map<RemotePeer, ReadonlySet<string>>();
  /** When a sentry last gave that node up. */
  readonly #verdicts = new Map<string, Instant>();

  constructor(context: MessagingContext, watch: PeerWatch) {
    this.#context = context;
    this.#watch = watch;
  }

  update(sentries: readonly RemotePeer[]): void {
    const { peers, now, intervalMs } = this.#context;
    this.#noteVerdicts(sentries);
    peers.forEach((peer) => {
      if (peer.status !== "up") return;
      const isCovered = peer.duty === "quiet" && sentries.some(({ hears }) => hears.has(peer.name));
      if (isCovered === peer.isCovered) return;
      const overdueSince = now - suspectAfter(intervalMs);
      if (isCovered) this.#watch.cover(peer, true, now);
      else if (peer.detector.lastHeard < overdueSince && this.#isOnlyVerdict(peer)) {
        peer.detector.heardAtLeast(now - VERDICT_INTERVALS * intervalMs);
        this.#watch.down(peer, peer.stuckSince === undefined ? "silent" : "stuck");
      } else this.#watch.cover(peer, false, overdueSince);
    });
  }

  /** This node watches all by itself from now on, as if it had heard each when it last heard a sentry. */
  end(sentries: readonly RemotePeer[]): void {
    const { peers, now, intervalMs } = this.#context;
    const least = now - suspectAfter(intervalMs) + ANSWER_SHARE * intervalMs;
    const since = Math.max(least, ...sentries.map(({ detector }) => detector.lastHeard));
    this.#words.clear();
    peers.forEach((peer) => {
      if (peer.isCovered) this.#watch.cover(peer, false, since);
    });
  }

  #isOnlyVerdict({ name }: RemotePeer): boolean {
    return this.#verdicts.size === 1 && this.#verdicts.has(name);
  }

  #noteVerdicts(sentries: readonly RemotePeer[]): void {
    const { now, intervalMs } = this.#context;
    for (const [name, at] of this.#verdicts) {
      if (now > at + NEWS_INTERVALS * intervalMs) this.#verdicts.delete(name);
    }
    for (const sentry of sentries) {
      const before = this.#words.get(sentry);
      if (before === sentry.hears) continue;
      before?.forEach((name) => {
        if (!sentry.hears.has(name)) this.#verdicts.set(name, now);
      });
    }
    this.#words = new Map(sentries.map((sentry) => [sentry, sentry.hears]));
  }
}
