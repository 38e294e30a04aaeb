import { describe, expect, test } from "vitest";
import { plan } from "../../src/policy/make-plan.ts";
import { type EditRun, simulateEdits } from "./edit-simulation.ts";

const SEEDS = [1, 3];

describe("random edits of the definition", { timeout: 120_000 }, () => {
  test.each(SEEDS)("cause no violation with seed %i", (seed) => {
    const counts: Record<string, number> = {};
    simulateEdits({ seed, counts });
    expect(counts["edits refused or unanswered"] ?? 0).toBeLessThan(counts["edits"]! / 2);
  });

  test("keep a group promoted while a running resource that joins it has no score yet", () => {
    const counts: Record<string, number> = {};
    simulateEdits({ seed: 282660589, counts });
    expect(counts["changes: regroup"]).toBeGreaterThan(0);
  });

  test("expose a planner that knows only the new definition", () => {
    const planner: EditRun["planner"] = ({ earlier, draining, ...definition }, ...rest) =>
      plan(definition, ...rest);
    expect(() => {
      for (let seed = 3; seed < 20; seed++) simulateEdits({ seed, planner });
    }).toThrow(/^(too many writers|left running|wrong order|unannounced).*plan shown/s);
  });
});
