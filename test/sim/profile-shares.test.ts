import { expect, test } from "vitest";
import { OPERATOR_PROFILES } from "./operator-profiles.ts";
import { profilesOfSeed } from "./profile-shares.ts";
import { PROFILES } from "./profiles.ts";

function runsOf(profiles: Parameters<typeof profilesOfSeed>[0], seeds: number) {
  const runs = Array.from({ length: seeds }, (_, index) =>
    profilesOfSeed(profiles, 12_345 + index),
  );
  return (name: string) => runs.flat().filter((each) => each.name === name).length;
}

test("a campaign gives each profile seeds in proportion to its fixed ones", () => {
  const runs = runsOf(PROFILES, Math.max(...PROFILES.map(({ seeds }) => seeds)));
  expect(PROFILES.map(({ name }) => runs(name))).toEqual(PROFILES.map(({ seeds }) => seeds));
});

test("20 consecutive seeds run every profile", () => {
  const all = [...PROFILES, ...OPERATOR_PROFILES];
  const runs = runsOf(all, 20);
  expect(all.filter(({ name }) => runs(name) === 0)).toEqual([]);
});

test("a single profile runs on every seed", () => {
  expect(runsOf([{ name: "large", seeds: 8 }], 7)("large")).toBe(7);
});
