import type { Instant, Millis } from "../core/units.ts";
import type { AdvertBody } from "../model/cluster/peer.ts";
import { Hearing } from "./hearing.ts";
import { type Pair, pairOf } from "./view-formation.ts";
import type { ViewDecision } from "./view-id.ts";

/** A peer that this node hears. */
export interface HeardPeer {
  readonly name: string;
  readonly incarnation: number;
  readonly advert: AdvertBody;
  /** The parsed view id, if the peer advertises one. */
  readonly decision: ViewDecision | undefined;
  /** The nodes that the peer last reported hearing. */
  readonly hears: ReadonlySet<string>;
}

interface BrokenPair {
  /** When contact was lost; undefined once it is restored. */
  since: Instant | undefined;
  /** Counts as broken until then although they hear each other again. */
  heldUntil: Instant;
  /** The number of breaks. Each lengthens the hold, so that a flapping link cannot keep changing views. */
  breaks: number;
  /** It lasted long enough to count. */
  counted: boolean;
}

/** A repaired pair still counts as broken for this long. The time doubles with each break. */
const HOLD_MS: Millis = 1_000;
const MAX_HOLD_MS: Millis = 60_000;

/** A hub is chosen after this share of the grace time, so that it is ready when the pair counts. */
const DOUBT_SHARE = 0.5;

/**
 * Tracks the pairs of live nodes that do not hear each other. A pair counts as broken only after the grace
 * time, because a node's death looks like a cut until all others have noticed it.
 */
export class LinkMatrix {
  /** A shorter break is not held after its repair: the hold would use up the grace period. */
  toleratedMs: Millis = 0;
  readonly #graceMs: Millis;
  readonly #hearing: Hearing;
  readonly #pairs = new Map<string, { readonly pair: Pair; readonly state: BrokenPair }>();
  /** Keys of the pairs that count as broken, or are about to. */
  readonly #doubted = new Set<string>();
  /** No pair changes by itself before this. */
  #dueAt: Instant = Number.POSITIVE_INFINITY;

  constructor(self: string, graceMs: Millis) {
    this.#hearing = new Hearing(self);
    this.#graceMs = graceMs;
  }

  /** Must be called before any query. */
  update(now: Instant, peers: ReadonlyMap<string, HeardPeer>): void {
    for (const [a, b] of this.#hearing.update(peers)) this.#look(now, pairOf(a, b));
    if (now < this.#dueAt && this.#pairs.size > 0) return;
    this.#dueAt = Number.POSITIVE_INFINITY;
    for (const [key, { state }] of this.#pairs) this.#age(now, key, state);
  }

  #look(now: Instant, pair: Pair): void {
    const [a, b] = pair;
    const key = `${a}|${b}`;
    if (!this.#hearing.isAlive(a) || !this.#hearing.isAlive(b)) {
      // One node is gone, so a node that was excluded because of it may return.
      this.#pairs.delete(key);
      this.#doubted.delete(key);
      return;
    }
    let state = this.#pairs.get(key)?.state;
    if (this.#hearing.isSilent(a, b)) {
      state ??= { since: now, heldUntil: 0, breaks: 0, counted: false };
      state.since ??= now;
      this.#pairs.set(key, { pair, state });
    } else if (state?.since !== undefined) {
      if (state.counted && state.heldUntil <= state.since && now - state.since < this.toleratedMs) {
        state.counted = false;
        state.breaks -= 1;
      }
      state.since = undefined;
      const hold = Math.min(MAX_HOLD_MS, HOLD_MS * 2 ** (state.breaks - 1));
      state.heldUntil = state.counted ? now + hold : now;
    }
    if (state !== undefined) this.#age(now, key, state);
  }

  #age(now: Instant, key: string, state: BrokenPair): void {
    if (state.since !== undefined) {
      const graceMs = this.#graceMs;
      if (state.counted || !this.#hasCome(now, state.since + DOUBT_SHARE * graceMs)) return;
      this.#doubted.add(key);
      if (this.#hasCome(now, state.since + graceMs)) this.#countDoubted(now);
    } else if (this.#hasCome(now, state.heldUntil)) {
      state.counted = false;
      this.#doubted.delete(key);
      // Forgotten only after a long quiet time, so that slow flapping is remembered too.
      if (state.breaks === 0 || this.#hasCome(now, state.heldUntil + MAX_HOLD_MS)) {
        this.#pairs.delete(key);
      }
    }
  }

  /**
   * Links that broke together are noticed up to an interval apart. They count together, since a decision on
   * the first alone may exclude the wrong node.
   */
  #countDoubted(now: Instant): void {
    for (const [key, { state }] of this.#pairs) {
      if (state.counted || now < (state.since ?? now) + DOUBT_SHARE * this.#graceMs) continue;
      this.#doubted.add(key);
      state.counted = true;
      state.breaks += 1;
    }
  }

  /** If that time has not come, it becomes a deadline. */
  #hasCome(now: Instant, at: Instant): boolean {
    if (now < at) this.#dueAt = Math.min(this.#dueAt, at);
    return now >= at;
  }

  /** A pair counts as broken, or is about to. */
  get needsHub(): boolean {
    return this.#doubted.size > 0;
  }

  /** Whether this node or one of its peers hears `name`. */
  isAlive(name: string): boolean {
    return this.#hearing.isAlive(name);
  }

  /** The pairs that count as broken. */
  broken(): readonly Pair[] {
    if (!this.needsHub) return [];
    const pairs = [...this.#pairs.values()].filter(({ state }) => state.counted);
    return pairs.map(({ pair }) => pair).sort();
  }

  /** The live nodes that lack two-way contact with `name`. */
  silentWith(name: string): readonly string[] {
    return this.#partners(name)
      .filter(({ state }) => state.since !== undefined)
      .map(({ node }) => node);
  }

  /** Whether `name` has lacked contact with a live node for longer than the grace time. */
  isCut(name: string): boolean {
    return this.#partners(name).some(({ state }) => state.since !== undefined && state.counted);
  }

  /** The nodes whose contact with `name` is restored but still held, and the remaining hold times. */
  mended(
    now: Instant,
    name: string,
  ): readonly { readonly node: string; readonly leftMs: Millis }[] {
    return this.#partners(name)
      .filter(({ state }) => state.since === undefined && state.counted)
      .map(({ node, state }) => ({ node, leftMs: Math.max(0, state.heldUntil - now) }));
  }

  #partners(name: string): { readonly node: string; readonly state: BrokenPair }[] {
    return [...this.#pairs.values()]
      .filter(({ pair }) => pair.includes(name))
      .map(({ pair: [a, b], state }) => ({ node: a === name ? b : a, state }))
      .sort((a, b) => (a.node < b.node ? -1 : 1));
  }

  nextDeadline(): Instant | undefined {
    return Number.isFinite(this.#dueAt) ? this.#dueAt : undefined;
  }
}
