import { expect, test } from "vitest";
import { loadDefinition } from "../../../src/config/load-definition.ts";
import { SeededRandom } from "../../../src/core/random.ts";
import { LASTING_KINDS, OPERATOR_KINDS, SAFETY_KINDS } from "../drill-kinds.ts";
import { findSecondWriter, movesIn, parseLedger } from "./ledger.ts";
import { isPaged, lastingOutages } from "./pager.ts";
import { RememberedSetting } from "./remembered-setting.ts";
import { safetyDefinition } from "./safety-definition.ts";
import { FAULTS } from "./safety-faults.ts";
import { drawRound } from "./safety-rounds.ts";

const ledger = (...writers: string[]) =>
  parseLedger(writers.map((writer, second) => `${second}.250000 ${writer}\n`).join(""));

test("a service that moves away and back is one writer at a time", () => {
  expect(findSecondWriter(ledger("node1 7", "node1 7", "node2 8", "node1 9"))).toBeUndefined();
});

test("a single write after the successor's first one is a second writer", () => {
  expect(findSecondWriter(ledger("node1 7", "node2 8", "node1 7"))).toBe(
    "node1 and node2 at 1970-01-01T00:00:02.250Z",
  );
});

test("a change of the node is a move, and a restart on the same node is not", () => {
  expect(movesIn(ledger("node1 7", "node1 8", "node2 9", "node2 9", "node1 10"))).toBe(2);
});

test("an acknowledged change excludes the earlier value, and a failed one allows both", () => {
  const setting = new RememberedSetting("a");
  setting.record("b", true);
  setting.record("c", false);
  const values = ["a", "b", "c", "d"];
  expect(values.filter((value) => setting.allows(value))).toEqual(["b", "c"]);
  expect(values.filter((value) => setting.mayHaveBeen(value))).toEqual(["a", "b", "c"]);
});

test("a seed determines the rounds, and every fault is timed to hit every operation", () => {
  const draw = () => {
    const random = new SeededRandom(1);
    return SAFETY_KINDS.flatMap((kind) =>
      Array.from({ length: 400 }, () => drawRound(kind, random)),
    );
  };
  const rounds = draw();
  expect(draw()).toEqual(rounds);
  const timed = rounds.flat().filter(({ during }) => during !== undefined);
  const pairs = new Set(timed.map(({ name, during }) => `${name} ${during}`));
  expect(pairs.size).toBe(3 * Object.keys(FAULTS).length);
});

test.each([...SAFETY_KINDS, ...LASTING_KINDS, ...OPERATOR_KINDS])(
  "the definition of $name is valid",
  (kind) => {
    const { diagnostics } = loadDefinition(safetyDefinition(kind, "/srv/lab", "0"));
    expect(diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
  },
);

test.each([
  ["", false],
  ["3000 fault:\n5000 stable:0\n", false],
  ["3000 fault:\n5000 stable:1\n30900 stable:0\n", true],
])("a lasting outage with the pages %j has an open incident: %s", (pages, expected) => {
  const gaps = lastingOutages([{ at: 900 }, { at: 1_000 }, { at: 31_000 }], 0, 0);
  expect(gaps.map((gap) => isPaged(gap, pages))).toEqual([expected]);
});
