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

  /** `awaitedUntil`: the others wait for this node until then at least. */
  constructor(advertIntervalMs: Millis, awaitedUntil: Instant | undefined) {
    this.#leastMs = listeningMs(advertIntervalMs);
    this.#awaitedUntil = awaitedUntil;
  }

  /** Infinity: messaging has not told yet that this node can speak, or that it cannot. */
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

  /** On a busy machine messaging may begin seconds after this node did. */
  begin(now: Instant): void {
    if (this.hasBegun) return;
    this.#until = Math.max(now + this.#leastMs, this.#awaitedUntil ?? now);
  }

  /**
   * It is over by what has been read, not by the clock: a busy node would act alone beside those that it has heard.
   * `joinsAt`: when those that it has just met become members.
   */
  tick(heardUntil: Instant, joinsAt: Instant | undefined): void {
    if (this.#isOver || heardUntil < this.#until) return;
    if (joinsAt === undefined) this.#isOver = true;
    else this.#until = joinsAt;
  }

  /** In a view with quorum: who has been with the others, and may run something, must let go as soon as they are lost. */
  end(now: Instant): void {
    this.#isOver = true;
    this.#until = Math.min(this.#until, now);
  }
}
