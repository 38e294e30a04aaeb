/**
 * What the guardian knows, and what it needs for a new list. It holds each line under a
 * number, puts what is new to it first by itself, and gets the whole order only where that is wrong: a node
 * that starts hundreds of services hands in a list with each of them.
 */
export class GuardianTold {
  readonly #slots = new Map<string, number>();
  readonly #words = new Map<number, string>();
  /** As the guardian has it; what was dropped may be in there still. */
  #order: readonly number[] = [];

  /** Another guardian takes its place, which knows nothing. */
  forget(): void {
    this.#words.clear();
    this.#order = [];
  }

  /** The lines that make it know just this list: the words of each resource, in the order of their stops. */
  update(list: ReadonlyMap<string, string>): string[] {
    const lines: string[] = [];
    const known = new Set(this.#order);
    const added: number[] = [];
    const order = [...list].map(([resource, words]) => {
      const slot = this.#slot(resource);
      if (this.#words.get(slot) === words) return slot;
      this.#words.set(slot, words);
      lines.push(`set ${slot} ${words}`);
      if (!known.has(slot)) added.unshift(slot);
      return slot;
    });
    const wanted = new Set(order);
    for (const slot of [...this.#words.keys()].filter((each) => !wanted.has(each))) {
      this.#words.delete(slot);
      lines.push(`drop ${slot}`);
    }
    this.#order = [...added, ...this.#order];
    const current = this.#order.filter((slot) => wanted.has(slot));
    if (current.some((slot, at) => slot !== order[at])) {
      this.#order = order;
      lines.push(`order ${order.join(" ")}`);
    }
    return lines;
  }

  #slot(resource: string): number {
    const slot = this.#slots.get(resource) ?? this.#slots.size + 1;
    this.#slots.set(resource, slot);
    return slot;
  }
}
