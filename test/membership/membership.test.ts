import { join } from "node:path";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { chooseExcluded, chooseGroups, pairOf } from "../../src/membership/view-formation.ts";
import { formatViewId, parseViewId } from "../../src/membership/view-id.ts";
import { type ScenarioCommand, testScenarios } from "../support/scenario-file.ts";
import { ViewLab } from "./view-lab.ts";

/** `nodes a b:2 c two-node=true`, then up, down, leave, cut, mend, run, tell, log. */
function runner() {
  let lab = new ViewLab([]);
  const each = (names: readonly string[], run: (name: string) => void) => {
    for (const name of names) run(name);
  };
  return (command: ScenarioCommand): readonly string[] => {
    const { name, args, options } = command;
    const [a = "", b = ""] = args;
    if (name === "nodes") lab = makeLab(args, options);
    else if (name === "up") each(args, (node) => lab.up(node));
    else if (name === "down") each(args, (node) => lab.down(node));
    else if (name === "leave") each(args, (node) => lab.leave(node));
    else if (name === "hush") lab.cut(a, b);
    else if (name === "cut" || name === "mend") {
      lab[name](a, b);
      lab[name](b, a);
    } else if (name === "mend-all") lab.mendAll();
    else if (name === "run") lab.run(Number(a));
    else if (name === "dismiss") lab.input(a, { kind: "dismissed", node: b });
    else if (name === "excuse") lab.input(a, { kind: "excused", nodes: args.slice(1) });
    else if (name === "verdict") lab.input(a, { kind: "tie-break", verdict: b as "granted" });
    else if (name === "log")
      return lab.log.splice(0).filter((line) => a === "" || line.startsWith(`${a}:`));
    else if (name !== "views") return [`unknown command ${name}`];
    return lab.describe();
  };
}

function makeLab(args: readonly string[], options: ReadonlyMap<string, string>): ViewLab {
  const votes = args.map((word) => {
    const [name = "", count = "1"] = word.split(":");
    return { name, votes: Number(count) };
  });
  const is = (key: string) => options.get(key) === "true";
  return new ViewLab(votes, {
    twoNode: is("two-node"),
    waitForAll: is("wait-for-all"),
    autoTieBreaker: is("auto-tie-breaker"),
    ...(options.has("arbiter") ? { arbiter: options.get("arbiter")! } : {}),
  });
}

describe("scenarios", () => {
  testScenarios(join(import.meta.dirname, "../scenarios/membership"), runner);
});

describe("whom to leave out", () => {
  const plain = () => ({ isDc: false, isMember: true, votes: 1 });
  const pairs = (text: string) =>
    text.split(" ").map((word) => pairOf(word[0] ?? "", word[1] ?? ""));

  test.each([
    ["ab", "b"],
    ["ab ac", "a"],
    ["ab cd", "b d"],
    ["ab bc cd", "b d"],
    ["ab ac bc", "b c"],
    ["ad bd cd", "d"],
  ])("broken %s: %s goes", (broken, expected) => {
    expect(chooseExcluded(pairs(broken), plain).join(" ")).toBe(expected);
    expect(chooseExcluded(pairs(broken).reverse(), plain).join(" ")).toBe(expected);
  });

  test("who is not a member goes first, then who has fewer votes", () => {
    const newcomer = (name: string) => ({
      ...plain(),
      isMember: name !== "a",
    });
    expect(chooseExcluded(pairs("ab"), newcomer)).toEqual(["a"]);
    const heavy = (name: string) => ({ ...plain(), votes: name === "b" ? 2 : 1 });
    expect(chooseExcluded(pairs("ab"), heavy)).toEqual(["a"]);
    const dc = (name: string) => ({ ...plain(), isDc: name === "b", isMember: name === "a" });
    expect(chooseExcluded(pairs("ab"), dc)).toEqual(["a"]);
  });

  test("the node that serves stays, unless its side would have no quorum", () => {
    const serving = (name: string) => ({
      ...plain(),
      isDc: name === "b",
      share: { priority: 0, count: name === "a" ? 1 : 0 },
    });
    const needs = (votes: number) => (out: readonly string[]) =>
      Math.max(0, out.length + votes - 5);
    expect(chooseExcluded(pairs("ab ac"), serving, needs(3))).toEqual(["b", "c"]);
    expect(chooseExcluded(pairs("ab ac ad"), serving, needs(3))).toEqual(["a"]);
  });

  test("a node with a seat stays, even against two newcomers", () => {
    const seated = (name: string) => ({ ...plain(), hasSeat: name === "c" });
    expect(chooseExcluded(pairs("ac bc"), seated)).toEqual(["a", "b"]);
  });

  test("the rest has no broken pair, and no smaller set would do (brute force)", async () => {
    const names = ["a", "b", "c", "d", "e", "f"];
    const all = names.flatMap((x, i) => names.slice(i + 1).map((y) => pairOf(x, y)));
    await fc.assert(
      fc.property(fc.subarray(all), (broken) => {
        const out = chooseExcluded(broken, plain);
        const covers = (set: ReadonlySet<string>) =>
          broken.every(([x, y]) => set.has(x) || set.has(y));
        expect(covers(new Set(out))).toBe(true);
        for (let mask = 0; mask < 64; mask++) {
          const set = new Set(names.filter((_n, i) => ((mask >> i) & 1) === 1));
          if (set.size < out.length) expect(covers(set)).toBe(false);
        }
      }),
      { numRuns: 200 },
    );
  });

  test("those left out are divided again where they do not hear each other either", () => {
    expect(chooseGroups(pairs("ab cd ce de"), plain)).toEqual([["b", "d"], ["e"]]);
    expect(chooseGroups([], plain)).toEqual([]);
  });

  test("many nodes at once are still decided", () => {
    const names = Array.from({ length: 32 }, (_, i) => `n${i + 10}`);
    const broken = names.slice(1).map((name) => pairOf(names[0] ?? "", name));
    expect(chooseExcluded(broken, plain)).toEqual(["n10"]);
  });
});

describe("random cuts", () => {
  const NAMES = ["a", "b", "c", "d", "e"];
  const links = NAMES.flatMap((x) => NAMES.filter((y) => y !== x).map((y) => [x, y] as const));

  test("views settle: agreed inside, and nothing re-forms any more", async () => {
    await fc.assert(
      fc.property(fc.subarray([...links]), (cuts) => {
        const lab = new ViewLab(NAMES.map((name) => ({ name, votes: 1 })));
        for (const name of NAMES) lab.up(name);
        lab.run(1000);
        for (const [from, to] of cuts) lab.cut(from, to);
        lab.run(5000);
        const formed = lab.views;
        lab.run(10_000);
        expect(lab.views).toBe(formed);
        const quorate = lab.nodes.filter((node) => node.machine?.view?.quorum.quorate);
        for (const node of quorate) {
          expect(node.machine!.view!.members).toEqual(quorate[0]!.machine!.view!.members);
          for (const peer of node.machine!.view!.peers) {
            expect(lab.node(peer.name).machine?.view?.members).toContain(node.name);
          }
        }
      }),
      { numRuns: 40 },
    );
  });

  test("two nodes do not keep each other's old word alive (seed -474337616)", () => {
    const lab = new ViewLab(NAMES.map((name) => ({ name, votes: 1 })));
    for (const name of NAMES) lab.up(name);
    lab.run(1000);
    // d and e hear a and are not heard by it: each took the other for one that a's word reaches.
    lab.cut("d", "a");
    lab.cut("d", "c");
    lab.cut("e", "a");
    lab.run(5000);
    const members = lab.nodes.map((node) => node.machine?.view?.members.join(""));
    expect(members).toEqual(["abc", "abc", "abc", "de", "de"]);
  });

  test("a node left out has no quorum with others left out that do not hear each other", () => {
    const lab = new ViewLab(NAMES.map((name) => ({ name, votes: 1 })));
    for (const name of NAMES) lab.up(name);
    lab.run(1000);
    for (const [from, to] of ["dc", "ab", "ec", "de"]) lab.cut(from!, to!);
    lab.run(5000);
    const members = lab.nodes.map((node) => node.machine?.view?.members.join(""));
    expect(members).toEqual(["ac", "bd", "ac", "bd", "e"]);
  });

  test("and after everything is mended all are in again", async () => {
    await fc.assert(
      fc.property(fc.subarray([...links]), (cuts) => {
        const lab = new ViewLab(NAMES.map((name) => ({ name, votes: 1 })));
        for (const name of NAMES) lab.up(name);
        lab.run(1000);
        for (const [from, to] of cuts) lab.cut(from, to);
        lab.run(3000);
        lab.mendAll();
        lab.run(5000);
        for (const node of lab.nodes) expect(node.machine?.view?.members).toEqual(NAMES);
      }),
      { numRuns: 25 },
    );
  });

  test("a node left out is not kept for the sake of acting on its own side, in a later term", () => {
    const lab = new ViewLab(["a", "b", "c"].map((name) => ({ name, votes: 1 })));
    for (const { name } of lab.nodes) lab.up(name);
    lab.run(1000);
    for (const [from, to] of ["ab", "ba"]) lab.cut(from!, to!);
    lab.run(3000);
    const members = () => lab.nodes.map((node) => node.machine?.view?.members.join(""));
    expect(members()).toEqual(["ac", "b", "ac"]);
    lab.node("b").advert = { ...lab.node("b").advert, dc: "b", term: 9 };
    const formed = lab.views;
    lab.run(3000);
    expect(members()).toEqual(["ac", "b", "ac"]);
    expect(lab.views).toBe(formed);
  });

  test("a flapping link does not re-form views for ever", () => {
    const lab = new ViewLab(["a", "b", "c"].map((name) => ({ name, votes: 1 })));
    for (const name of ["a", "b", "c"]) lab.up(name);
    lab.run(1000);
    const counts: number[] = [];
    for (let i = 0; i < 60; i++) {
      lab.cut("a", "b");
      lab.cut("b", "a");
      lab.run(1500);
      lab.mendAll();
      lab.run(1500);
      counts.push(lab.views);
    }
    const early = counts[9]! - counts[0]!;
    const late = counts[59]! - counts[50]!;
    expect(late * 3).toBeLessThanOrEqual(early);
  });
});

describe("view ids", () => {
  test.each([
    [[], 0],
    [[["a"]], 1],
    [[["a", "b-2"], ["c"]], 2],
  ])("without %s, passed on %i times", (excluded, hops) => {
    const word = { counter: 7, former: "n1", excluded, hops };
    expect(parseViewId(formatViewId(7, "n1", excluded, hops))).toEqual(word);
  });
  test.each(["", "x", "1", "x.n1", "1.n1+x"])("%j is none", (text) => {
    expect(parseViewId(text)).toBeUndefined();
  });
});
