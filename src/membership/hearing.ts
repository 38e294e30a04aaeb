/** Whom each peer hears by its last word, by the name of the peer. */
type Peers = ReadonlyMap<string, { readonly hears: ReadonlySet<string> }>;

const NOBODY: ReadonlySet<string> = new Set();

/**
 * Who hears whom, as far as this node can know: its own ears and what its peers say of theirs. Every peer reports
 * every loss, so a report is compared with the one before it, and not with those of all others.
 */
export class Hearing {
  readonly #self: string;
  readonly #hears = new Map<string, ReadonlySet<string>>();
  /** The living nodes, each with the number of nodes that hear it; this one counts as hearing itself. */
  readonly #living: Map<string, number>;

  constructor(self: string) {
    this.#self = self;
    this.#living = new Map([[self, 1]]);
  }

  /** Takes the present state in. Returns the pairs for which `isSilent` or `isAlive` may have changed. */
  update(peers: Peers): (readonly [string, string])[] {
    const pairs: (readonly [string, string])[] = [];
    const turned = new Set<string>();
    const change = (name: string, now: ReadonlySet<string> | undefined): void => {
      const before = this.#hears.get(name);
      if (now === undefined) this.#hears.delete(name);
      else this.#hears.set(name, now);
      if (before === undefined || now === undefined) {
        this.#count(name, now === undefined ? -1 : 1);
        turned.add(name);
      }
      for (const other of difference(before ?? NOBODY, now ?? NOBODY)) {
        if (this.#count(other, now?.has(other) ? 1 : -1)) turned.add(other);
        if (other !== name && !turned.has(name)) pairs.push([name, other]);
      }
    };
    peers.forEach(({ hears }, name) => {
      if (this.#hears.get(name) === hears) return;
      change(name, hears);
    });
    if (this.#hears.size > peers.size) {
      for (const name of this.#hears.keys()) if (!peers.has(name)) change(name, undefined);
    }
    if (turned.size === 0) return pairs;
    const all = new Set([...this.#living.keys(), ...turned]);
    for (const name of turned) {
      all.delete(name);
      for (const other of all) pairs.push([name, other]);
    }
    return pairs;
  }

  /** This node, or heard by it or by one of its peers. */
  isAlive(name: string): boolean {
    return this.#living.has(name);
  }

  /** One of two living nodes misses the other. Of two that only others hear nothing is known. */
  isSilent(a: string, b: string): boolean {
    return this.#misses(a, b) || this.#misses(b, a);
  }

  #misses(name: string, other: string): boolean {
    return (name === this.#self ? this.#hears : this.#hears.get(name))?.has(other) === false;
  }

  /** True: the first one hears it, or the last one has ceased to. */
  #count(name: string, by: 1 | -1): boolean {
    const before = this.#living.get(name) ?? 0;
    if (before + by === 0) return this.#living.delete(name);
    this.#living.set(name, before + by);
    return before === 0;
  }
}

/** What is in one of them only. */
function difference(a: ReadonlySet<string>, b: ReadonlySet<string>): string[] {
  const found: string[] = [];
  for (const name of a) if (!b.has(name)) found.push(name);
  if (a.size - found.length === b.size) return found;
  for (const name of b) if (!a.has(name)) found.push(name);
  return found;
}
