import { describe, expect, test } from "vitest";
import { FailbackMemory } from "../../src/controller/planning/failback-memory.ts";
import type { Placement } from "../../src/model/reports/plan.ts";

const FAILBACK = { node: "node1", since: 1_000, at: 301_000 };
const MEMBERS = new Map([
  ["node1", 1],
  ["node2", 1],
]);

function planWith(...waiting: readonly string[]) {
  const placements = waiting.map((resource) => ({ resource, failback: FAILBACK }) as Placement);
  return { placements: [...placements, { resource: "other" } as Placement] };
}

/** A DC whose last plan has `web` wait for node1. */
function waitingDc(): FailbackMemory {
  const memory = new FailbackMemory();
  memory.follow(planWith("web"));
  return memory;
}

describe("what waits to go back to a better node", () => {
  test("is told to the members once, and again to who is new", () => {
    const dc = waitingDc();
    expect(dc.news(MEMBERS)).toEqual([{ resource: "web", ...FAILBACK }]);
    expect(dc.news(MEMBERS)).toBeUndefined();
    expect(dc.news(new Map([...MEMBERS, ["node3", 1]]))).toHaveLength(1);
  });

  test("is known to the next DC, which tells when it is over", () => {
    const next = new FailbackMemory();
    next.hear(waitingDc().news(MEMBERS)!);
    expect(next.known).toEqual(new Map([["web", FAILBACK]]));
    next.follow(planWith());
    expect(next.news(MEMBERS)).toEqual([]);
  });

  test("is nothing to tell where nothing ever waited", () => {
    const memory = new FailbackMemory();
    memory.follow(planWith());
    expect(memory.news(MEMBERS)).toBeUndefined();
  });

  test("is forgotten when the better node is lost, or the quorum", () => {
    const dc = waitingDc();
    dc.viewed(["node3"], true);
    expect(dc.known.size).toBe(1);
    dc.viewed(["node1"], true);
    expect(dc.known.size).toBe(0);
    const alone = waitingDc();
    alone.viewed([], false);
    expect(alone.known.size).toBe(0);
  });
});
