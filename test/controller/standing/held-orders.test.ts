import { expect, test } from "vitest";
import { HeldOrders } from "../../../src/controller/standing/held-orders.ts";
import type { View } from "../../../src/membership/view.ts";
import type { OperationRequest } from "../../../src/model/agents/operation.ts";

const START = { resource: "r1", key: "k" } as OperationRequest;

/** Held by node2: r1 is started if node1 is lost. */
function holding(): HeldOrders {
  const held = new HeldOrders();
  const members = { node1: 11, node2: 12, node3: 13 };
  const orders = { members, cibIndex: 5, revision: 7, starts: { node1: [START] } };
  held.hold({ id: 1, orders });
  held.allowed(1, 1_000);
  return held;
}

const lost = (node: string, incarnation: number, reason: "silent" | "cut" | "left" = "silent") => {
  return { node, incarnation, reason, lastHeard: 0 };
};

/** What node2 sees once node1 is lost. */
function view(parts: Partial<View> = {}): View {
  return {
    members: ["node2", "node3"],
    peers: [{ name: "node3", incarnation: 13, priority: 0 }],
    joined: [],
    lost: [lost("node1", 11)],
    quorum: { quorate: true },
    ...parts,
  } as View;
}

test("exactly what the orders foresee makes the starts due, once", () => {
  const held = holding();
  held.viewed(view());
  expect(held.take()).toEqual({
    lost: "node1",
    starts: [START],
    cibIndex: 5,
    revision: 7,
    allowedUntil: 1_000,
  });
  expect(held.take()).toBeUndefined();
});

test.each<[string, View]>([
  ["another node is lost", view({ lost: [lost("node3", 13)] })],
  [
    "two are lost",
    view({ members: ["node2"], peers: [], lost: [lost("node1", 11), lost("node3", 13)] }),
  ],
  ["one is lost in another incarnation", view({ lost: [lost("node1", 10)] })],
  [
    "a member is there in another incarnation",
    view({ peers: [{ name: "node3", incarnation: 14, priority: 0 }] }),
  ],
  ["somebody has joined", view({ joined: ["node4"] })],
  ["it is cut off, and alive", view({ lost: [lost("node1", 11, "cut")] })],
  ["it has left", view({ lost: [lost("node1", 11, "left")] })],
])("nothing is due: %s", (_, seen) => {
  const held = holding();
  held.viewed(seen);
  expect(held.due).toBeUndefined();
  // Nor is it later: the orders were for the view before.
  held.viewed(view());
  expect(held.due).toBeUndefined();
});

test.each<[string, (held: HeldOrders) => void]>([
  ["the DC has withdrawn them", (held) => held.drop()],
  ["a coordinator has asked for the status", (held) => held.collected({ term: 1, acting: false })],
])("orders are void once %s", (_, happens) => {
  const held = holding();
  happens(held);
  held.viewed(view());
  expect(held.due).toBeUndefined();
});

test("what is due is void once the view changes again, and not for a new DC alone", () => {
  const held = holding();
  held.viewed(view());
  held.collected({ term: 2, acting: false });
  held.viewed(view({ lost: [] }));
  expect(held.due).toBeDefined();
  held.viewed(view({ members: ["node2"], peers: [], lost: [lost("node3", 13)] }));
  expect(held.due).toBeUndefined();
});

test("a DC's leave to act counts for the orders that it is about", () => {
  const held = holding();
  held.allowed(2, 5_000);
  expect([held.isAllowed(999), held.isAllowed(1_000)]).toEqual([true, false]);
});

test.each([
  ["all is as it was", 999, 5, 7, true],
  ["the lease is over", 1_000, 5, 7, false],
  ["the CIB has changed", 999, 6, 7, false],
  ["the status of this node has changed", 999, 5, 8, false],
])("whether what is due may be done: %s", (_, now, cibIndex, revision, expected) => {
  const held = holding();
  held.viewed(view());
  expect(held.isCurrent(now, cibIndex, revision)).toBe(expected);
});
