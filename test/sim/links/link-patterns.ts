/** Frames from the first node do not reach the second. Nodes are numbered by their roles. */
export type Cut = readonly [from: number, to: number];

/** Node 0 is the DC. Node `server`, which is 0 or 1, runs the service. */
export interface LinkPattern {
  readonly nodes: number;
  readonly server: 0 | 1;
  readonly cuts: readonly Cut[];
}

/** The largest cluster whose one-way faults are enumerated. */
const ONE_WAY_MAX = 4;

/** Every way to break links among two to five nodes, once for all renamings of the nodes without a role. */
export function linkPatterns(): LinkPattern[] {
  return [2, 3, 4, 5].flatMap((nodes) =>
    ([0, 1] as const).flatMap((server) => patterns(nodes, server)),
  );
}

function patterns(nodes: number, server: 0 | 1): LinkPattern[] {
  const all = Array.from({ length: nodes }, (_, index) => index);
  const paths = all.flatMap((a) => all.filter((b) => b !== a).map((b): Cut => [a, b]));
  const faults: Cut[][] =
    nodes <= ONE_WAY_MAX
      ? paths.map((path) => [path])
      : paths
          .filter(([a, b]) => a < b)
          .map(([a, b]) => [
            [a, b],
            [b, a],
          ]);
  const renamings = permutations(all.slice(server + 1)).map((rest) => [
    ...all.slice(0, server + 1),
    ...rest,
  ]);
  const found = new Map<number, LinkPattern>();
  for (let mask = 1; mask < 2 ** faults.length; mask++) {
    const cuts = faults.filter((_, index) => (mask >> index) & 1).flat();
    const codeOf = (to: number[]) =>
      cuts.reduce((code, [a, b]) => code + 2 ** (to[a]! * nodes + to[b]!), 0);
    const code = Math.min(...renamings.map(codeOf));
    if (!found.has(code)) found.set(code, { nodes, server, cuts });
  }
  return [...found.values()];
}

function permutations(items: readonly number[]): number[][] {
  if (items.length === 0) return [[]];
  return items.flatMap((item) =>
    permutations(items.filter((other) => other !== item)).map((rest) => [item, ...rest]),
  );
}
