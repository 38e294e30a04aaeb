import { SeededRandom } from "../../../src/core/random.ts";
import { type LinkPattern, linkPatterns } from "./link-patterns.ts";

/** The factors that are combined in pairs with each other and with the pattern. */
export const FACTORS = {
  policy: ["stop", "freeze", "ignore", "demote", "suicide"],
  /**
   * The event while the links are broken: none; a node that was shut down boots; all boot after an
   * orderly shutdown; a node loses power and boots; a daemon restarts and leaves its resources
   * running.
   */
  event: ["none", "boot", "boot-all", "reset", "restart"],
  fencing: ["device", "watchdog", "none"],
  /** Two nodes get an arbiter instead. */
  witness: ["none", "dc", "other"],
  /** With replicas, every data node runs something that requires fencing. */
  service: ["single", "replicated", "address"],
} as const;

type Levels = { readonly [Name in keyof typeof FACTORS]: (typeof FACTORS)[Name][number] };

export interface LinkCase extends LinkPattern, Omit<Levels, "event"> {
  /** `crash`: a daemon crashes and is started again, and its first contact with the server is late. */
  readonly event: Levels["event"] | "crash";
  /** Its place in `linkCases`. It also seeds the simulation. */
  readonly id: number;
  /** The number of the node that boots, is reset, or whose daemon restarts or crashes. */
  readonly subject: number;
  readonly intervalMs: number;
  /** For scripted tests: further lines under `resources`. */
  readonly moreResources?: string;
  /** Further entries of `properties`, each after a comma. */
  readonly moreProperties?: string;
}

/** Each pattern runs once for each level of the largest factor. */
const ROWS = 5;

/** Small clusters have few patterns, and are the most common. */
const ROUNDS: Readonly<Record<number, number>> = { 2: 40, 3: 4 };

/** The cases with a crash, for each pattern. */
const CRASHES: Readonly<Record<number, number>> = { 2: 20, 3: 12 };

/** One in this many cases has the default interval, which takes several times as long to simulate. */
const DEFAULT_INTERVAL_EVERY = 10;

export function linkCases(): LinkCase[] {
  const random = new SeededRandom(1);
  const combined = combinedCases(random);
  return [...combined, ...crashCases(random, combined.length)];
}

/** Each pattern meets each level of each factor. The levels are shuffled, so that all their pairs occur too. */
function combinedCases(random: SeededRandom): LinkCase[] {
  const cases: LinkCase[] = [];
  for (const pattern of linkPatterns()) {
    for (let round = 0; round < (ROUNDS[pattern.nodes] ?? 1); round++) {
      const columns = Object.entries(FACTORS).map(
        ([name, all]) => [name, column(all, random)] as const,
      );
      for (let row = 0; row < ROWS; row++) {
        const levels = Object.fromEntries(
          columns.map(([name, levels]) => [name, levels[row]]),
        ) as Levels;
        const intervalMs = intervalFrom(random);
        cases.push({
          ...pattern,
          ...levels,
          id: cases.length,
          subject: random.below(pattern.nodes),
          intervalMs,
        });
      }
    }
  }
  return cases;
}

/** The levels are random. In small clusters, each node crashes in turn. */
function crashCases(random: SeededRandom, firstId: number): LinkCase[] {
  const cases: LinkCase[] = [];
  for (const pattern of linkPatterns()) {
    const first = random.below(pattern.nodes);
    for (let round = 0; round < (CRASHES[pattern.nodes] ?? 1); round++) {
      const levels = Object.fromEntries(
        Object.entries(FACTORS).map(([name, all]) => [name, all[random.below(all.length)]]),
      ) as Levels;
      cases.push({
        ...pattern,
        ...levels,
        event: "crash",
        id: firstId + cases.length,
        subject: (first + round) % pattern.nodes,
        intervalMs: intervalFrom(random),
      });
    }
  }
  return cases;
}

function intervalFrom(random: SeededRandom): number {
  return random.below(DEFAULT_INTERVAL_EVERY) === 0 ? 100 : 500;
}

/** All levels, filled up with random ones, in random order. */
function column(levels: readonly string[], random: SeededRandom): string[] {
  return Array.from(
    { length: ROWS },
    (_, row) => levels[row] ?? levels[random.below(levels.length)]!,
  )
    .map((level) => ({ level, place: random.next() }))
    .sort((a, b) => a.place - b.place)
    .map(({ level }) => level);
}

/** So many cases of each cluster size. */
export function sampleOf(cases: readonly LinkCase[], each: number, seed: number): LinkCase[] {
  const random = new SeededRandom(seed);
  return [2, 3, 4, 5].flatMap((nodes) => {
    const pool = cases.filter((one) => one.nodes === nodes);
    return Array.from({ length: each }, () => pool.splice(random.below(pool.length), 1)[0]!);
  });
}

export function describeCase({ id, nodes, server, cuts, intervalMs, ...levels }: LinkCase): string {
  const factors = Object.entries(levels).map(([name, level]) => `${name} ${level}`);
  const broken = cuts.map(([a, b]) => `${a}>${b}`).join(" ");
  return `case ${id}: ${nodes} nodes at ${intervalMs} ms, server ${server}, cuts ${broken}, ${factors.join(", ")}`;
}
