import { expect, test } from "vitest";
import { hashedSlots, roundRobinSlots } from "../../src/forwarding/server-slots.ts";

function servers(...weights: readonly number[]): { id: string; weight: number }[] {
  return weights.map((weight, index) => ({ id: `10.0.0.${index + 1}:80`, weight }));
}

function shares(slots: readonly number[]): number[] {
  const counts: number[] = [];
  for (const server of slots) counts[server] = (counts[server] ?? 0) + 1;
  return counts.map((count) => count / slots.length);
}

test.each([[[1, 1]], [[1, 3]], [[5, 1, 100]], [Array<number>(40).fill(7)]])(
  "each server has its share of the hashes: %j",
  (weights) => {
    const total = weights.reduce((sum, weight) => sum + weight, 0);
    for (const [server, share] of shares(hashedSlots(servers(...weights))).entries()) {
      expect(Math.abs(share - weights[server]! / total)).toBeLessThan(0.004);
    }
  },
);

test("when a server goes, nearly all clients of the others stay with theirs", () => {
  const before = hashedSlots(servers(1, 1, 1, 1, 1));
  const after = hashedSlots(servers(1, 1, 1, 1));
  const stayed = before.filter((server, slot) => server !== 4 && after[slot] === server).length;
  expect(stayed / before.filter((server) => server !== 4).length).toBeGreaterThan(0.9);
});

test.each([
  [[1], "0"],
  [[2, 2], "01"],
  [[5, 1, 1], "0010200"],
  [[200, 100], "010"],
])("in a round of %j nobody has all its turns in a row: %s", (weights, expected) => {
  expect(roundRobinSlots(servers(...weights)).join("")).toBe(expected);
});

test("weights that are far apart make no endless round, and leave nobody out", () => {
  const slots = roundRobinSlots(servers(100_000, 1, 33_333));
  expect(slots.length).toBeLessThan(300);
  expect(new Set(slots).size).toBe(3);
});
