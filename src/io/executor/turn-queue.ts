/** A light task takes almost no time, so the next one can run in the same turn. */
export type Weight = "light" | "heavy";

/**
 * Runs tasks in order, at most one heavy task per turn of the event loop, so that other work is not
 * starved.
 */
export class TurnQueue {
  readonly #waiting = new Map<number, () => Weight>();
  #turn: NodeJS.Immediate | undefined;

  get count(): number {
    return this.#waiting.size;
  }

  add(id: number, begin: () => Weight): void {
    this.#waiting.set(id, begin);
    this.#turn ??= setImmediate(() => this.#next());
  }

  /** Removes a task. Returns false if it was not waiting. */
  giveUp(id: number): boolean {
    return this.#waiting.delete(id);
  }

  #next(): void {
    for (const [id, begin] of this.#waiting) {
      this.#waiting.delete(id);
      if (begin() === "heavy") break;
    }
    this.#turn = this.#waiting.size === 0 ? undefined : setImmediate(() => this.#next());
  }
}
