/** For each peer, the nodes that it last reported hearing. */
type Peers = ReadonlyMap<string, { readonly hears: ReadonlySet<string> }>;

const NOBODY: ReadonlySet<string> = new Set();

/**
 * Tracks which nodes hear each other, from this node's observations and its peers' reports. Every peer
 * reports every loss, so each report is compared only with that peer's previous one.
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

  /** Returns the pairs for which `isSilent` or `isAlive` may have changed. */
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

  /** Whether either node is known not to hear the other. False if this node hears neither. */
  isSilent(a: string, b: string): boolean {
    return this.#misses(a, b) || this.#misses(b, a);
  }

  #misses(name: string, other: string): boolean {
    return (name === this.#self ? this.#hears : this.#hears.get(name))?.has(other) === false;
  }

  /** Returns true if the node gained its first listener or lost its last. */
  #count(name: string, by: 1 | -1): boolean {
    const before = this.#living.get(name) ?? 0;
    if (before + by === 0) return this.#living.delete(name);
    this.#living.set(name, before + by);
    return before === 0;
  }
}

/** The symmetric difference. */
function difference(a: ReadonlySet<string>, b: ReadonlySet<string>): string[] {
  const found: string[] = [];
  for (const name of a) if (!b.has(name)) found.push(name);
  if (a.size - found.length === b.size) return found;
  for (const name of b) if (!a.has(name)) found.push(name);
  return found;
}
