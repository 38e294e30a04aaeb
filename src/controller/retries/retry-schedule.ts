import type { Instant, Millis } from "../../core/units.ts";

/** The first pause after a resource has failed everywhere. It doubles with each round. */
const FIRST_PAUSE_MS: Millis = 2_000;

/**
 * The longest pause. It bounds the outage after an unobservable cause (a name server, a mount) ends, and two
 * failed starts a minute add little load. An observable change (`changed`) ends the pause at once.
 */
export const LONGEST_PAUSE_MS: Millis = 30_000;

/** The back-off is reset after this time without a failure. */
export const BACK_OFF_RESET_MS: Millis = 10 * LONGEST_PAUSE_MS;

/** The interval at which a persistent failure is logged again. */
const LOG_AGAIN_MS: Millis = 60 * 60_000;

/** The most resources that are retried at once. */
const TRIED_AT_ONCE = 8;

/** The back-off state that is passed on to the next DC. */
export interface RetryMemory {
  readonly round: number;
  /** How long ago the last try was. */
  readonly ageMs: Millis;
}

interface Entry {
  /** The number of completed rounds over all nodes. */
  round: number;
  /** The nodes that were tried in this round. */
  readonly tried: Set<string>;
  lastTry: Instant;
  /** The time of the next retry; undefined while the resource is not held off. */
  due: Instant | undefined;
  /** Whether a retry is in progress. */
  isTried: boolean;
  /** The nodes of the next retry. */
  nodes: readonly string[];
  tries: number;
  /** When the retries were last logged. */
  toldAt: Instant;
}

/** A report that a resource is newly or still held off. */
export interface RetryNews {
  readonly resource: string;
  /** 0 before the first retry. */
  readonly tries: number;
}

export interface DueRetry {
  readonly resource: string;
  readonly nodes: readonly string[];
  readonly round: number;
}

/**
 * Schedules the retries of held-off resources. A round tries every node once without delay. The pause between
 * rounds doubles each time.
 */
export class RetrySchedule {
  readonly #entries = new Map<string, Entry>();
  #news: RetryNews[] = [];

  /** Nodes that were tried in this round. */
  triedNodes(resource: string): ReadonlySet<string> {
    return this.#entries.get(resource)?.tried ?? new Set();
  }

  knows(resource: string): boolean {
    return this.#entries.has(resource);
  }

  /** Continues the back-off of a previous DC. */
  resume(now: Instant, resource: string, { round, ageMs }: RetryMemory): void {
    const age = Math.max(0, ageMs);
    if (age > BACK_OFF_RESET_MS) return;
    const lastTry = now - Math.min(age, pauseAfter(round));
    const entry = { round, tried: new Set<string>(), lastTry, due: undefined, nodes: [] };
    this.#entries.set(resource, { ...entry, tries: 0, toldAt: now, isTried: false });
  }

  /** All nodes were tried: the next round begins with a pause. */
  endRound(resource: string): void {
    const entry = this.#entries.get(resource);
    if (entry === undefined) return;
    entry.round += 1;
    entry.tried.clear();
  }

  /**
   * Schedules a retry on these nodes. `ageMs` is the age of the latest failure. An old failure (the resource ran
   * elsewhere until now) needs no pause.
   */
  heldOff(now: Instant, resource: string, nodes: readonly string[], ageMs: Millis): void {
    const known = this.#entries.get(resource);
    if (known === undefined) {
      const due = ageMs > LONGEST_PAUSE_MS ? now : now + FIRST_PAUSE_MS;
      const entry = { round: 0, tried: new Set<string>(), lastTry: now, tries: 0, toldAt: now };
      this.#entries.set(resource, { ...entry, nodes, due, isTried: false });
      this.#news.push({ resource, tries: 0 });
      return;
    }
    known.nodes = nodes;
    known.isTried = false;
    const pause = known.tried.size > 0 ? 0 : pauseAfter(known.round);
    known.due = Math.max(now, known.lastTry + pause);
  }

  /** Cancels the retries of all other resources. */
  keepOnly(now: Instant, heldOff: ReadonlySet<string>): void {
    for (const [resource, entry] of this.#entries) {
      if (heldOff.has(resource)) continue;
      entry.due = undefined;
      entry.isTried = false;
      if (now - entry.lastTry > BACK_OFF_RESET_MS) this.#entries.delete(resource);
    }
  }

  /** Resets the back-off and makes all retries due, after a change that may have removed the cause. */
  changed(now: Instant): void {
    for (const entry of this.#entries.values()) {
      entry.round = 0;
      entry.tried.clear();
      // The first pause still applies, so that constant changes do not cause constant retries.
      const soonest = entry.lastTry + FIRST_PAUSE_MS;
      entry.lastTry = Math.max(now, soonest) - FIRST_PAUSE_MS;
      if (entry.due !== undefined) entry.due = Math.max(now, soonest);
    }
  }

  /** Returns the due retries and counts them as attempted. */
  takeDue(now: Instant): DueRetry[] {
    const due = [...this.#entries]
      .filter(([, entry]) => entry.due !== undefined && entry.due <= now)
      .sort(([a, first], [b, second]) => first.due! - second.due! || (a < b ? -1 : 1))
      .slice(0, TRIED_AT_ONCE);
    return due.map(([resource, entry]) => {
      const { nodes, round } = entry;
      for (const node of nodes) entry.tried.add(node);
      entry.lastTry = now;
      entry.tries += 1;
      entry.isTried = true;
      if (now - entry.toldAt >= LOG_AGAIN_MS) {
        entry.toldAt = now;
        this.#news.push({ resource, tries: entry.tries });
      }
      // The retry is repeated if it produces no result at all.
      entry.due = now + LONGEST_PAUSE_MS;
      return { resource, nodes, round };
    });
  }

  /** Returns the reports to log since the last call. */
  takeNews(): RetryNews[] {
    const news = this.#news;
    this.#news = [];
    return news;
  }

  /** The time of the next retry; undefined if the resource is not held off or is being retried. */
  nextTry(resource: string): Instant | undefined {
    const entry = this.#entries.get(resource);
    return entry?.isTried === false ? entry.due : undefined;
  }

  nextDeadline(): Instant | undefined {
    let next: Instant | undefined;
    for (const { due } of this.#entries.values()) {
      if (due !== undefined && (next === undefined || due < next)) next = due;
    }
    return next;
  }

  forgetAll(): void {
    this.#entries.clear();
  }
}

function pauseAfter(round: number): Millis {
  return Math.min(LONGEST_PAUSE_MS, FIRST_PAUSE_MS * 2 ** Math.min(round, 30));
}
