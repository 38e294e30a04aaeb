import { describe, expect, test } from "vitest";
import { simulateCluster } from "./cluster-simulation.ts";
import { OPERATOR_PROFILES } from "./operator-profiles.ts";
import { simulateOperator } from "./operator-simulation.ts";
import { PROFILES } from "./profiles.ts";
import { replayCommand } from "./replay.ts";

/** Few, because an outage takes about two seconds. */
const OPERATOR_SEEDS = [1, 2, 3, 4, 5];

/** Gets a profile's fixed seeds, from 1 up. */
type Selection = (fixed: number[]) => number[];

/** One test for each profile and selected seed. */
export function testSeeds(select: Selection): void {
  testFaultSeeds(select);
  testOperatorSeeds(select);
}

export function testFaultSeeds(select: Selection): void {
  describe.each(PROFILES)("profile $name", { timeout: 300_000 }, (profile) => {
    const fixed = Array.from({ length: profile.seeds }, (_, index) => index + 1);
    test.each(select(fixed))("seed %i", (seed) => {
      const replay = replayCommand({ profile: profile.name, seed, isShort: true });
      expect(() => simulateCluster({ seed, profile, isShort: true }), replay).not.toThrow();
    });
  });
}

export function testOperatorSeeds(select: Selection): void {
  describe.each(OPERATOR_PROFILES)("profile $name", { timeout: 300_000 }, (profile) => {
    test.each(select(OPERATOR_SEEDS))("seed %i", (seed) => {
      const replay = replayCommand({ profile: profile.name, seed, isShort: true });
      expect(() => simulateOperator({ seed, profile, isShort: true }), replay).not.toThrow();
    });
  });
}
