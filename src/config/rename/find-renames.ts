import type { Definition } from "../../model/definition/definition.ts";
import { newNames, type Rename } from "../../model/definition/rename.ts";
import { resembles } from "../../model/succession/resource-likeness.ts";
import { type RenameTraits, renameTraits } from "./rename-traits.ts";

/**
 * The evident renames between two definitions. A rename is evident if the old and the new entry match each other
 * and nothing else. `known` renames need no evidence.
 */
export function findRenames(
  old: Definition,
  next: Definition,
  known: readonly Rename[] = [],
): Rename[] {
  const [before, after] = [renameTraits(old.policy), renameTraits(next.policy)];
  const resources = new Pairing(before, after);
  resources.assume(
    [...newNames(known, "resource")].filter(
      ([from, to]) => before.get(from)?.agent === after.get(to)?.agent,
    ),
  );
  pairPrimitives(resources);
  pairParents(resources);
  const services = new Pairing(serviceTraits(old), serviceTraits(next));
  services.assume(newNames(known, "service"));
  services.keepNames((a, b) => a.listen === b.listen || a.servers === b.servers);
  services.pair((a, b) => a.listen === b.listen);
  services.keepNames(() => true);
  services.pair((a, b) => a.servers === b.servers);
  return [...resources.renames("resource"), ...services.renames("service")];
}

type Match<Item> = (old: Item, next: Item) => boolean;

function pairPrimitives(pairing: Pairing<RenameTraits>): void {
  const arePrimitives: Match<RenameTraits> = (a, b) =>
    a.kind === "primitive" && b.kind === "primitive";
  const areEqual: Match<RenameTraits> = (a, b) => arePrimitives(a, b) && a.identity === b.identity;
  const areAlike: Match<RenameTraits> = (a, b) => arePrimitives(a, b) && resembles(a, b, "same");
  pairing.keepNames(areEqual);
  // A name that remains passes to another resource only if that matches better than the entry with that name.
  pairing.pair((a, b) => areEqual(a, b) && a.params.size > 0);
  pairing.keepNames(areAlike);
  pairing.pair(areEqual);
  pairing.pair((a, b) => pairing.reusesName(a, b) && areAlike(a, b));
  pairing.keepNames(arePrimitives);
  for (const matches of [areEqual, areAlike]) {
    pairing.pair((a, b) => a.parent === b.parent && a.position === b.position && matches(a, b));
    pairing.pair((a, b) => a.settings === b.settings && matches(a, b));
    pairing.pair((a, b) => a.position === b.position && matches(a, b));
    pairing.pair(matches);
  }
}

/** Groups and clones are identified by their primitives. */
function pairParents(pairing: Pairing<RenameTraits>): void {
  const shareMember: Match<RenameTraits> = (a, b) =>
    a.kind !== "primitive" &&
    a.kind === b.kind &&
    a.primitives.some((id) => b.primitives.includes(pairing.found.get(id) ?? ""));
  pairing.keepNames(shareMember);
  pairing.pair(shareMember);
}

interface ServiceTraits {
  readonly id: string;
  readonly listen: string;
  readonly servers: string;
}

function serviceTraits({ services = [] }: Definition): Map<string, ServiceTraits> {
  return new Map(
    services.map(({ name, protocol, address, port, servers }) => {
      const ends = servers.map((server) => `${server.address} ${server.port}`).sort();
      return [name, { id: name, listen: `${protocol} ${address} ${port}`, servers: ends.join() }];
    }),
  );
}

/** Pairs old and new items in several rounds. Each round sees only the items that are still unpaired. */
class Pairing<Item extends { readonly id: string }> {
  /** The new id for each old id that is paired. */
  readonly found = new Map<string, string>();
  readonly #old: Map<string, Item>;
  readonly #next: Map<string, Item>;
  readonly #inBoth: ReadonlySet<string>;

  constructor(old: ReadonlyMap<string, Item>, next: ReadonlyMap<string, Item>) {
    this.#old = new Map(old);
    this.#next = new Map(next);
    this.#inBoth = new Set([...old.keys()].filter((id) => next.has(id)));
  }

  reusesName(a: Item, b: Item): boolean {
    return this.#inBoth.has(a.id) || this.#inBoth.has(b.id);
  }

  assume(pairs: Iterable<readonly [string, string]>): void {
    for (const [from, to] of pairs) {
      if (!this.#old.has(from) || !this.#next.delete(to)) continue;
      this.#old.delete(from);
      this.found.set(from, to);
    }
  }

  keepNames(matches: Match<Item>): void {
    for (const [id, item] of this.#old) {
      const same = this.#next.get(id);
      if (same !== undefined && matches(item, same)) this.assume([[id, id]]);
    }
  }

  pair(matches: Match<Item>): void {
    const [old, next] = [[...this.#old.values()], [...this.#next.values()]];
    for (const a of old) {
      const b = onlyOne(next, (each) => matches(a, each));
      if (b !== undefined && onlyOne(old, (each) => matches(each, b))) this.assume([[a.id, b.id]]);
    }
  }

  renames(kind: Rename["kind"]): Rename[] {
    return [...this.found].flatMap(([from, to]) => (from === to ? [] : { kind, from, to }));
  }
}

function onlyOne<Item>(items: readonly Item[], matches: (item: Item) => boolean): Item | undefined {
  const first = items.find(matches);
  return first !== undefined && first === items.findLast(matches) ? first : undefined;
}
