/** `light`: it took next to no time, and the next one need not wait. */
export type Weight = "light" | "heavy";

/**
 * Does things in order, at most one heavy one in each turn of the event loop: what else has to be done comes in
 * between, however many are asked for at once.
 */
export class Turns {
  readonly #waiting = new Map<number, () => Weight>();
  #turn: NodeJS.Immediate | undefined;

  get count(): number {
    return this.#waiting.size;
  }

  add(id: number, begin: () => Weight): void {
    this.#waiting.set(id, begin);
    this.#turn ??= setImmediate(() => this.#next());
  }

  /** True: it had not begun, and does not. */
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
