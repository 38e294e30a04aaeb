import { expect, test } from "vitest";
import { describeCase, FACTORS, linkCases, sampleOf } from "./link-cases.ts";
import { linkPatterns } from "./link-patterns.ts";
import { tryLinks } from "./link-trial.ts";

const CASES = linkCases();
const NAMES = Object.keys(FACTORS) as (keyof typeof FACTORS)[];

test.each(sampleOf(CASES, 8, 1).map((each) => [describeCase(each), each] as const))(
  "%s",
  (_title, each) => {
    expect(tryLinks(each).problems, `npm run simulate -- --case ${each.id}`).toEqual([]);
  },
);

test.each([
  ["a broken link between two data nodes causes no fencing loop", 2693],
  ["a node that boots does not displace the server", 1214],
  ["nodes that boot with `ignore` do not start a second owner", 2623],
  ["one of two that boots with `ignore` does not fence the server", 281],
  ["nodes that boot and do not reach each other form no quorum", 12071],
  ["a hub that excludes itself does not change its mind endlessly", 17657],
  ["links that break together are judged together", 17979],
  ["a hub that waits after a boot still chooses the side with quorum", 8394],
  ["a side without quorum has members that have served a later term", 18397],
  ["half of the nodes fence the others only once", 4573],
  ["a half that was a minority before fences nobody", 15718],
  ["with `freeze`, nothing is taken from a node that a member hears", 6915],
  ["with `ignore`, nothing is taken from a node that a member hears", 18189],
  ["a node with quorum does not obey a DC that has lost its own", 18621],
  ["with `ignore`, what an excluded node starts gives it no claim to stay", 19656],
])("%s (case %i)", (_title, id) => {
  expect(tryLinks(CASES[id]!).problems).toEqual([]);
});

test("the number of patterns is that of the graphs with one or two marked nodes, less the empty graph", () => {
  const counts = [2, 3, 4, 5].map((size) =>
    [0, 1].map(
      (role) =>
        linkPatterns().filter(({ nodes, server }) => nodes === size && server === role).length,
    ),
  );
  // By Burnside's lemma. Four nodes with two marked have (2^12 + 2^7) / 2 directed graphs, for example.
  expect(counts).toEqual([
    [4 - 1, 4 - 1],
    [36 - 1, 64 - 1],
    [752 - 1, 2112 - 1],
    [90 - 1, 240 - 1],
  ]);
});

test("each pattern meets each level of each factor, and a crash", () => {
  const levels = Object.values(FACTORS).flat().length + 1;
  const met = new Map<string, Set<string>>();
  for (const each of CASES) {
    const pattern = JSON.stringify([each.nodes, each.server, each.cuts]);
    const seen = met.get(pattern) ?? new Set();
    for (const factor of NAMES) seen.add(`${factor} ${each[factor]}`);
    met.set(pattern, seen);
  }
  expect(met.size).toBe(linkPatterns().length);
  expect([...met].filter(([, seen]) => seen.size !== levels)).toEqual([]);
});

test.each([2, 3, 4, 5])("with %i nodes, all pairs of levels occur", (size) => {
  const cases = CASES.filter(({ nodes, event }) => nodes === size && event !== "crash");
  for (const a of NAMES)
    for (const b of NAMES.filter((name) => name > a))
      expect(new Set(cases.map((each) => `${each[a]} ${each[b]}`)).size, `${a}, ${b}`).toBe(
        FACTORS[a].length * FACTORS[b].length,
      );
});
