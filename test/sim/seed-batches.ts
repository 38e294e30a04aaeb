import { describe, expect, test } from "vitest";
import { simulateCluster } from "./cluster-simulation.ts";
import { PROFILES } from "./profiles.ts";
import { replayCommand } from "./replay.ts";

/** `npm test` runs these seeds of each profile. */
export const FIRST_SEEDS = [1, 2, 3];

/** One test for each profile and seed. `select` gets the profile's fixed seeds, from 1 up. */
export function testSeeds(select: (fixed: number[]) => number[]): void {
  describe.each(PROFILES)("profile $name", { timeout: 300_000 }, (profile) => {
    const fixed = Array.from({ length: profile.seeds }, (_, index) => index + 1);
    test.each(select(fixed))("seed %i", (seed) => {
      const replay = replayCommand({ profile: profile.name, seed, isShort: true });
      expect(() => simulateCluster({ seed, profile, isShort: true }), replay).not.toThrow();
    });
  });
}
