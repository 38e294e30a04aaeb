import type { Instant, Millis } from "../core/units.ts";
import type { AdvertBody } from "../model/peer.ts";
import { Hearing } from "./hearing.ts";
import { type Pair, pairOf } from "./view-formation.ts";
import type { ViewWord } from "./view-id.ts";

/** A peer that this node hears. */
export interface HeardPeer {
  readonly name: string;
  readonly incarnation: number;
  readonly advert: AdvertBody;
  /** What its view id says; undefined: it has none. */
  readonly word: ViewWord | undefined;
  /** Whom it hears, by its last word. */
  readonly hears: ReadonlySet<string>;
}

interface BrokenPair {
  /** Since when the two do not hear each other; undefined: they do again. */
  since: Instant | undefined;
  /** Counts as broken until then although they hear each other again. */
  heldUntil: Instant;
  /** How often it broke: holds grow, so that a flapping link does not re-form views forever. */
  breaks: number;
  /** It lasted long enough to count. */
  counted: boolean;
}

/** A repaired pair must stay whole for so long before it counts as whole; doubled at each break. */
const HOLD_MS: Millis = 1_000;
const MAX_HOLD_MS: Millis = 60_000;

/** Share of the grace time after which a judge is looked for, so that there is one when the pair counts. */
const DOUBT_SHARE = 0.5;

/**
 * Which pairs of living nodes do not hear each other. A pair is broken once it lasted the grace time: when a
 * node dies, the others notice it one after the other, and until the last has, it looks like a cut.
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

  /** Takes the present state in; call it before asking. */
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
      // One of them is gone: whoever was left out for it may return.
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
      if (!this.#hasCome(now, state.since + graceMs)) return;
      state.counted = true;
      state.breaks += 1;
    } else if (this.#hasCome(now, state.heldUntil)) {
      state.counted = false;
      this.#doubted.delete(key);
      // Forgotten only after a long quiet time, so that slow flapping is remembered too.
      if (state.breaks === 0 || this.#hasCome(now, state.heldUntil + MAX_HOLD_MS)) {
        this.#pairs.delete(key);
      }
    }
  }

  /** If that time has not come, it becomes a deadline. */
  #hasCome(now: Instant, at: Instant): boolean {
    if (now < at) this.#dueAt = Math.min(this.#dueAt, at);
    return now >= at;
  }

  /** A pair counts as broken, or is about to. */
  get needsJudge(): boolean {
    return this.#doubted.size > 0;
  }

  /** The pairs that count as broken. */
  broken(): readonly Pair[] {
    if (!this.needsJudge) return [];
    const pairs = [...this.#pairs.values()].filter(({ state }) => state.counted);
    return pairs.map(({ pair }) => pair).sort();
  }

  /** The living nodes with which that one has no contact in both directions now. */
  silentWith(name: string): readonly string[] {
    return this.#partners(name)
      .filter(({ state }) => state.since !== undefined)
      .map(({ node }) => node);
  }

  /** It has lacked contact with one of them for longer than the grace time. */
  isCut(name: string): boolean {
    return this.#partners(name).some(({ state }) => state.since !== undefined && state.counted);
  }

  /** Nodes with which it has contact again that does not count yet, and when it will. */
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

  /** When something may change by itself. */
  nextDeadline(): Instant | undefined {
    return Number.isFinite(this.#dueAt) ? this.#dueAt : undefined;
  }
}
