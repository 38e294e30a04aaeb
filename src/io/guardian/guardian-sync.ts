/**
 * Tracks the guardian's copy of the list and computes incremental updates, because a node that
 * starts hundreds of services changes the list for each. The guardian stores lines in numbered
 * slots and puts new ones first. The full order is sent only if that would be wrong.
 */
export class GuardianSync {
  readonly #slots = new Map<string, number>();
  readonly #words = new Map<number, string>();
  /** The guardian's order, which may still contain dropped slots. */
  #order: readonly number[] = [];

  /** Resets the state for a new guardian. */
  forget(): void {
    this.#words.clear();
    this.#order = [];
  }

  /**
   * Returns the lines that update the guardian to this list, which maps resources to their words in
   * stop order.
   */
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
