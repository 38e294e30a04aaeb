import { expect, test } from "vitest";
import {
  findLostWrites,
  findReturnedKeys,
  findTwoPrimaries,
  longestGapMs,
} from "./confirmed-writes.ts";

function write(server: string, sentAt: number, confirmedAt = sentAt + 1) {
  return { key: `key-${sentAt}`, server, sentAt, confirmedAt };
}

test("a copy must have every confirmed write, and may have others", () => {
  const writes = [write("a", 0), write("a", 10), write("b", 20)];
  expect(findLostWrites(writes, new Set(["key-0", "key-10", "key-15", "key-20"]))).toBeUndefined();
  expect(findLostWrites(writes, new Set(["key-0"]))).toBe(
    "2 confirmed writes, the first being key-10 from a",
  );
});

test("a write that the old server accepts after the new one's first shows two primaries", () => {
  expect(findTwoPrimaries([write("a", 0), write("b", 10), write("a", 20)])).toBe("a and b");
});

test("a delayed confirmation does not show two primaries", () => {
  expect(
    findTwoPrimaries([write("a", 0), write("b", 10), write("a", 5, 30), write("b", 40)]),
  ).toBeUndefined();
});

test("an outage counts from the last confirmation before the fault", () => {
  expect(
    longestGapMs(
      [0, 100, 150, 140].map((at) => write("a", at)),
      110,
    ),
  ).toBe(40);
});

test("a key may return only if its removal was not confirmed", () => {
  const removals = new Map(Object.entries({ a: "unknown", b: "confirmed" } as const));
  expect(findReturnedKeys(removals, new Set(["a", "c"]))).toBeUndefined();
  expect(findReturnedKeys(removals, new Set(["a", "b"]))).toMatch(/1 keys, the first being b$/);
});
