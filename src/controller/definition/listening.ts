import type { Instant, Millis } from "../../core/units.ts";

/** Longest time between a start and the first act as coordinator without quorum. */
const LISTEN_MS: Millis = 1_000;

export function listeningMs(advertIntervalMs: Millis): Millis {
  return LISTEN_MS + 3 * advertIntervalMs;
}

/** A node that has just started only listens for a while, unless a quorum elects it. */
export class Listening {
  readonly #leastMs: Millis;
  readonly #awaitedUntil: Instant | undefined;
  #isOver = false;
  #until: Instant = Number.POSITIVE_INFINITY;
  #begunAt: Instant = Number.POSITIVE_INFINITY;

  /** `awaitedUntil`: the others wait for this node until then at least. */
  constructor(advertIntervalMs: Millis, awaitedUntil: Instant | undefined) {
    this.#leastMs = listeningMs(advertIntervalMs);
    this.#awaitedUntil = awaitedUntil;
  }

  /** Infinity until messaging has reported whether this node can send. */
  get until(): Instant {
    return this.#until;
  }

  get isOver(): boolean {
    return this.#isOver;
  }

  nextDeadline(): Instant | undefined {
    return this.hasBegun && !this.#isOver ? this.#until : undefined;
  }

  get hasBegun(): boolean {
    return this.#until !== Number.POSITIVE_INFINITY;
  }

  /** Whether running peers may still be unheard, even if a quorum has ended the period early. */
  isStarting(now: Instant): boolean {
    return !this.#isOver || now < this.#begunAt + this.#leastMs;
  }

  /** On a busy machine messaging may begin seconds after this node did. */
  begin(now: Instant): void {
    this.#begunAt = Math.min(this.#begunAt, now);
    if (this.hasBegun) return;
    this.#until = Math.max(now + this.#leastMs, this.#awaitedUntil ?? now);
  }

  /**
   * Ends the period according to the input processed, not the clock; otherwise a busy node would
   * act alone with frames from peers still queued. `joinsAt` is when newly heard peers become
   * members.
   */
  tick(heardUntil: Instant, joinsAt: Instant | undefined): void {
    if (this.#isOver || heardUntil < this.#until) return;
    if (joinsAt === undefined) this.#isOver = true;
    else this.#until = joinsAt;
  }

  /** Ends the period early. A node that has shared a quorum must react to its loss at once. */
  end(now: Instant): void {
    this.#isOver = true;
    this.#until = Math.min(this.#until, now);
  }
}
