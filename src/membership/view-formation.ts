import type { Share } from "../model/cluster/peer.ts";

/**
 * Chooses the nodes to exclude so that the rest all hear one another: the cheapest set of nodes that covers
 * every broken pair (a vertex cover of the graph of broken pairs).
 */

/** Two nodes that do not hear each other, in order of name. */
export type Pair = readonly [string, string];

export function pairOf(a: string, b: string): Pair {
  return a < b ? [a, b] : [b, a];
}

/** The reasons to keep a node, in order of importance. */
export interface Worth {
  /** The exclusive resources that it runs. */
  readonly share?: Share;
  /** A quorate view counts it as a member (`seats.ts`). */
  readonly hasSeat?: boolean;
  /** The DC: leaving it out costs an election. */
  readonly isDc: boolean;
  /** Already in the view: a settled view stays. */
  readonly isMember: boolean;
  readonly votes: number;
}

/** How far the remaining nodes are from a quorum; 0 if they have it. */
export type Shortfall = (excluded: readonly string[]) => number;

type Cost = (excluded: readonly string[]) => readonly number[];

/** Above this many nodes in broken pairs the search gives way to a greedy choice. */
const MAX_EXACT = 16;

/**
 * The nodes to leave out. The rest should have quorum, then keep the most resources, then the most seats, then
 * the most nodes. Among equal choices the DC stays, then the members, then the votes, then the earlier names.
 * A function of its arguments' values only.
 */
export function chooseExcluded(
  broken: readonly Pair[],
  worthOf: (name: string) => Worth,
  shortfall: Shortfall = () => 0,
): readonly string[] {
  const worths = new Map([...new Set(broken.flat())].sort().map((name) => [name, worthOf(name)]));
  const cost: Cost = (names) => {
    const sum = (measure: (worth: Worth) => number | boolean | undefined): number =>
      names.reduce((total, name) => total + Number(measure(worths.get(name)!) ?? 0), 0);
    return [
      shortfall(names),
      sum(({ share }) => Math.max(0, share?.priority ?? 0)),
      sum(({ share }) => share?.count),
      sum(({ hasSeat }) => hasSeat),
      names.length,
      sum(({ isDc }) => isDc),
      sum(({ isMember }) => isMember),
      sum(({ votes }) => votes),
    ];
  };
  const covers = worths.size > MAX_EXACT ? greedyCovers(broken, worths, cost) : allCovers(broken);
  return cheapest(covers, cost);
}

/**
 * Divides the excluded nodes into groups without broken pairs, by applying `chooseExcluded` repeatedly. The
 * nodes in no group stay in the view.
 */
export function chooseGroups(
  broken: readonly Pair[],
  worthOf: (name: string) => Worth,
  shortfall?: Shortfall,
): readonly (readonly string[])[] {
  const groups: (readonly string[])[] = [];
  let out = broken.length === 0 ? [] : chooseExcluded(broken, worthOf, shortfall);
  while (out.length > 0) {
    const rest = new Set(out);
    const further = chooseExcluded(
      broken.filter((pair) => pair.every((name) => rest.has(name))),
      worthOf,
    );
    groups.push(out.filter((name) => !further.includes(name)));
    out = further;
  }
  return groups;
}

function cheapest(choices: readonly (readonly string[])[], cost: Cost): readonly string[] {
  const priced = choices.map((names) => ({ names: [...names].sort(), price: cost(names) }));
  return priced.reduce((best, next) => {
    const order = next.price.map((each, i) => each - best.price[i]!).find((each) => each !== 0);
    return (order === undefined ? next.names.join() > best.names.join() : order < 0) ? next : best;
  }).names;
}

/** Includes every minimal cover: either a node goes, or all the nodes that it is cut off from. */
function allCovers(pairs: readonly Pair[]): (readonly string[])[] {
  const [name] = mostBroken(pairs);
  if (name === undefined) return [[]];
  return [[name], partnersOf([name], pairs)].flatMap((chosen) =>
    allCovers(without(chosen, pairs)).map((rest) => [...chosen, ...rest]),
  );
}

/** One cover that keeps the node with the most resources, one that keeps the seats, and a small one. */
function greedyCovers(
  pairs: readonly Pair[],
  worths: ReadonlyMap<string, Worth>,
  cost: Cost,
): (readonly string[])[] {
  const countOf = (name: string): number => worths.get(name)?.share?.count ?? 0;
  const names = [...worths.keys()];
  const busiest = names.reduce((a, b) => (countOf(b) > countOf(a) ? b : a));
  const seated = names.filter((name) => worths.get(name)?.hasSeat);
  const starts = [countOf(busiest) > 0 ? [busiest] : [], seated, []];
  return starts.map((kept) => {
    const chosen = partnersOf(kept, pairs);
    for (let rest = without(chosen, pairs); rest.length > 0; rest = without(chosen, rest)) {
      const worst = mostBroken(rest).map((name) => [name]);
      chosen.push(...cheapest(worst, cost));
    }
    return chosen;
  });
}

/** The nodes that are in the most pairs. */
function mostBroken(pairs: readonly Pair[]): string[] {
  const degree = new Map<string, number>();
  for (const name of pairs.flat()) degree.set(name, (degree.get(name) ?? 0) + 1);
  const most = Math.max(...degree.values());
  return [...degree.keys()].filter((name) => degree.get(name) === most).sort();
}

/** The other nodes that are cut off from one of `names`. */
function partnersOf(names: readonly string[], pairs: readonly Pair[]): string[] {
  const touched = pairs.filter((pair) => pair.some((name) => names.includes(name)));
  return [...new Set(touched.flat())].filter((name) => !names.includes(name));
}

function without(names: readonly string[], pairs: readonly Pair[]): Pair[] {
  return pairs.filter(([a, b]) => !names.includes(a) && !names.includes(b));
}
