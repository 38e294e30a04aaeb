import { note } from "../core/note.ts";
import type { Instant, Millis } from "../core/units.ts";
import { overloadStretch } from "../model/peer.ts";
import type { Advert } from "../wire/message.ts";
import type { MessagingContext } from "./messaging-context.ts";
import { sentriesOf } from "./sentries.ts";

/** A sentry cannot follow if its delays within 30 intervals add up to 8. Small ones and a single pause do not. */
const LATE_INTERVALS = { within: 30, sum: 8, least: 0.4, most: 3 };

/** Nor if its main loop waits for a processor so much of the time: the messaging threads go first, and are not late. */
const STARVED_SHARE = 2 / 3;

/**
 * Once the cluster has formed, the waiting must last for four reports. A node that goes and comes back keeps the main
 * loops of 64 nodes on two cores busy for about five seconds: a slow pace after that would only delay the next takeover.
 */
const STARVED_FOR_MS: Millis = 9_000;

/** It may not if more nodes start within a span than a few cores can take. */
const STARTS = 16;

/** Where a larger cluster has no quorum yet, the first few announce the others. */
const COLD_STARTS = 4;

/** The span is so long for each node. It takes a span without such signs to go back. */
const SPAN_PER_NODE_MS: Millis = 150;

/** So many after the main loop was last seen busy: the first probes and starts follow then. */
const BUSY_SPANS = 2;

/**
 * Slows a large cluster down whose nodes share too few cores, as when all start together. Else late advertisements
 * cause pings and further sentries, and the messaging threads leave no time to the main loops.
 *
 * A sentry decides it; others follow the sentries before them by name, so no two keep each other slow. It is no
 * matter who follows when: two nodes judge each other by the longer of their intervals.
 */
export class OverloadPace {
  readonly #context: MessagingContext;
  #delays: { readonly at: Instant; readonly intervals: number }[] = [];
  #startedAt: Instant[] = [];
  /** When the main loop last said that it gets its processor time. */
  #servedAt: Instant;
  #isSlow = false;
  #until: Instant | undefined;
  #isFollowing = false;

  constructor(context: MessagingContext) {
    this.#context = context;
    this.#servedAt = context.now;
  }

  /** This node ran so much too late. */
  late(ms: Millis): void {
    const { now, config, isQuiet } = this.#context;
    const { within, sum, least, most } = LATE_INTERVALS;
    const intervals = Math.min(most, ms / config.advertIntervalMs);
    if (!config.hasSentries || isQuiet || intervals < least) return;
    this.#delays = this.#delays.filter(
      ({ at }) => now - ms < at + within * config.advertIntervalMs,
    );
    this.#delays.push({ at: now, intervals });
    if (this.#delays.reduce((all, each) => all + each.intervals, 0) < sum) return;
    this.#slow("warn", "this machine is too busy to watch all nodes");
  }

  /** The main loop has waited for a processor for that share of the last seconds. */
  waited(share: number): void {
    const { now, config, isQuiet, hasSettledIn } = this.#context;
    if (share < STARVED_SHARE) this.#servedAt = now;
    if (!config.hasSentries || isQuiet || share < STARVED_SHARE) return;
    if (hasSettledIn && !this.#isSlow && now < this.#servedAt + STARVED_FOR_MS) return;
    this.#slow("warn", "this machine is so busy that the daemon keeps waiting for a processor");
  }

  /** The first advertisement that this node has of a peer. */
  met({ body, heard }: Advert): void {
    const { now, config, isQuiet, hasQuorum } = this.#context;
    if (!config.hasSentries || isQuiet) return;
    const isCold = config.nodes.length > STARTS && !hasQuorum && !body.quorate;
    if (heard.length > 0 && !isCold) return;
    this.#startedAt = [...this.#startedAt.filter((at) => now < at + this.#spanMs), now];
    if (this.#isSlow || this.#startedAt.length >= (isCold ? COLD_STARTS : STARTS))
      this.#slow("info", "many nodes are starting");
  }

  get #stretch(): number {
    const { nodes, advertIntervalMs } = this.#context.config;
    return overloadStretch(nodes.length, advertIntervalMs);
  }

  get #spanMs(): Millis {
    return SPAN_PER_NODE_MS * this.#context.config.nodes.length;
  }

  /** It has the most to do when all have met. Later a silent one may hang, which must not slow others down. */
  #isMainLoopBusy(): boolean {
    const { now, config, isForming, hasSettledIn, mainAliveAt } = this.#context;
    return isForming || (!hasSettledIn && now > mainAliveAt + config.stuckAfterMs / 2);
  }

  #slow(level: "warn" | "info", cause: string): void {
    const message = `${cause}: for some seconds a loss is noticed ${this.#stretch} times as late`;
    if (!this.#isSlow) this.#context.emit(note(level, "pace-slowed", message));
    this.#until = Math.max(this.#until ?? 0, this.#context.now + this.#spanMs);
  }

  /** Called at the end of each step. */
  settle(): void {
    const { now, config, self, isQuiet, hearingChanged } = this.#context;
    if (this.#until !== undefined && this.#isMainLoopBusy())
      this.#until = now + BUSY_SPANS * this.#spanMs;
    // A slow pace kept from its time as a sentry would delay its own takeovers, and `status` would not show it.
    const isRelieved = isQuiet && this.#context.hasSettledIn;
    if (isRelieved || now >= (this.#until ?? now)) this.#until = undefined;
    const slowMs = this.#stretch * config.advertIntervalMs;
    if (hearingChanged) {
      this.#isFollowing = sentriesOf(this.#context).some(
        ({ name, saidIntervalMs }) => (isQuiet || name < self) && saidIntervalMs === slowMs,
      );
    }
    const isSlow = config.hasSentries === true && (this.#isFollowing || this.#until !== undefined);
    this.#context.intervalMs = isSlow ? slowMs : config.advertIntervalMs;
    if (isSlow !== this.#isSlow)
      this.#context.emit({ kind: "pace", stretch: isSlow ? this.#stretch : 1, at: now });
    if (this.#isSlow && !isSlow && !isQuiet) {
      this.#context.emit(note("info", "pace-restored", "a loss is noticed as soon as usual again"));
    }
    this.#isSlow = isSlow;
    this.#context.hasSettledIn ||= !isSlow && this.#context.hasQuorum && !this.#context.isForming;
  }
}
