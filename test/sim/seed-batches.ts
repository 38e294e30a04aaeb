import { describe, expect, test } from "vitest";
import { simulateCluster } from "./cluster-simulation.ts";
import { OPERATOR_PROFILES } from "./operator-profiles.ts";
import { simulateOperator } from "./operator-simulation.ts";
import { PROFILES } from "./profiles.ts";
import { replayCommand } from "./replay.ts";

/** `npm test` runs these seeds of each profile. */
export const FIRST_SEEDS = [1, 2, 3];

/** Few, because an outage takes about two seconds. */
const OPERATOR_SEEDS = [1, 2, 3, 4, 5];

/** One test for each profile and seed. `select` gets the profile's fixed seeds, from 1 up. */
export function testSeeds(select: (fixed: number[]) => number[]): void {
  describe.each(PROFILES)("profile $name", { timeout: 300_000 }, (profile) => {
    const fixed = Array.from({ length: profile.seeds }, (_, index) => index + 1);
    test.each(select(fixed))("seed %i", (seed) => {
      const replay = replayCommand({ profile: profile.name, seed, isShort: true });
      expect(() => simulateCluster({ seed, profile, isShort: true }), replay).not.toThrow();
    });
  });
  describe.each(OPERATOR_PROFILES)("profile $name", { timeout: 300_000 }, (profile) => {
    test.each(select(OPERATOR_SEEDS))("seed %i", (seed) => {
      const replay = replayCommand({ profile: profile.name, seed, isShort: true });
      expect(() => simulateOperator({ seed, profile, isShort: true }), replay).not.toThrow();
    });
  });
}
