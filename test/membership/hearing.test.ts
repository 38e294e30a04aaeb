import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Hearing } from "../../src/membership/hearing.ts";

const NAMES = ["a", "b", "c", "d", "e"];
const PAIRS = NAMES.flatMap((a, i) => NAMES.slice(i + 1).map((b) => [a, b] as const));

/** A peer of a says whom it hears, or is lost. */
const report = fc.tuple(fc.constantFrom(...NAMES.slice(1)), fc.option(fc.subarray(NAMES)));

test("the pairs that it names are enough to know all silent ones", async () => {
  await fc.assert(
    fc.property(fc.array(report, { maxLength: 40, size: "max" }), (reports) => {
      const hearing = new Hearing("a");
      const peers = new Map<string, { hears: Set<string> }>();
      const silent = new Set<string>();
      const earsOf = (name: string) => (name === "a" ? peers : peers.get(name)?.hears);
      const isAlive = (name: string) =>
        name === "a" || NAMES.some((other) => earsOf(other)?.has(name));
      for (const [name, hears] of reports) {
        if (hears === null) peers.delete(name);
        else peers.set(name, { hears: new Set(hears) });
        for (const [a, b] of hearing.update(peers)) {
          const isSilent = hearing.isAlive(a) && hearing.isAlive(b) && hearing.isSilent(a, b);
          silent[isSilent ? "add" : "delete"]([a, b].sort().join());
        }
        const expected = PAIRS.filter((pair) => pair.every(isAlive)).filter(
          ([a, b]) => earsOf(a)?.has(b) === false || earsOf(b)?.has(a) === false,
        );
        expect([...silent].sort()).toEqual(expected.map((pair) => pair.join()));
      }
    }),
  );
});
