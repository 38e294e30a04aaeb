import { expect, test } from "vitest";
import { firstStarts, withinLimits } from "../../../src/controller/standing/first-starts.ts";
import type { Placement, PlanAction } from "../../../src/model/reports/plan.ts";

function action(id: number, parts: Partial<PlanAction>): PlanAction {
  const timing = { intervalMs: 0, priority: 0, timeoutMs: 20_000, expectedRc: 0 };
  return { id, kind: "resource", operation: "start", after: [], ...timing, ...parts };
}

function active(resource: string, ...nodes: string[]): Placement {
  const at = { role: "Started", nodes } as const;
  const flags = { managed: true, blocked: false, failed: false, orphan: false };
  return { resource, current: at, next: at, ...flags, scores: [] };
}

const mark = (id: number, ...after: number[]) =>
  action(id, { kind: "pseudo", operation: "running", after });

/** a and b ran on node1, c on node2; d on both. */
const placements = [
  active("a", "node1"),
  active("b", "node1"),
  active("c", "node2"),
  active("d", "node1", "node2"),
];

test.each<[string, PlanAction[], Record<string, string[]>]>([
  [
    "each node starts its own",
    [action(0, { resource: "a", node: "node2" }), action(1, { resource: "b", node: "node3" })],
    { node2: ["a"], node3: ["b"] },
  ],
  [
    "marks in the graph are no reason to wait",
    [mark(0), mark(1, 0), action(2, { resource: "a", node: "node2", after: [1] })],
    { node2: ["a"] },
  ],
  [
    "what needs another start is not first",
    [
      action(0, { resource: "a", node: "node2" }),
      mark(1, 0),
      action(2, { resource: "b", node: "node2", after: [1] }),
    ],
    { node2: ["a"] },
  ],
  [
    "what waits for a stop is not first",
    [
      action(0, { resource: "c", node: "node2", operation: "stop" }),
      action(1, { resource: "a", node: "node2", after: [0] }),
    ],
    {},
  ],
  [
    "what waits for a probe is not first",
    [
      action(0, { resource: "a", node: "node3", operation: "monitor", expectedRc: 7 }),
      action(1, { resource: "a", node: "node2", after: [0] }),
    ],
    {},
  ],
  [
    "what did not run on the lost node alone is left to the DC",
    [action(0, { resource: "c", node: "node3" }), action(1, { resource: "d", node: "node3" })],
    {},
  ],
  [
    "nor is the lost node told anything, nor an instance of a clone placed",
    [
      action(0, { resource: "a", node: "node1" }),
      action(1, { resource: "b", node: "node2", recordedAs: "b0" }),
    ],
    {},
  ],
])("%s", (_, actions, expected) => {
  const found = firstStarts("node1", { placements }, { actions });
  const names = [...found].map(([node, starts]) => [node, starts.map(({ resource }) => resource)]);
  expect(Object.fromEntries(names)).toEqual(expected);
});

test.each([
  ["node-action-limit", { nodeLimit: 2 }, [2, 2]],
  ["that of a loaded node", { nodeLimits: new Map([["node3", 1]]) }, [3, 1]],
  ["batch-limit", { batchLimit: 4 }, [3, 1]],
  ["batch-limit, with nothing left for a node", { batchLimit: 1 }, [1]],
])("no more is started at once than a transition would: %s", (_, limits, counts) => {
  const three = [0, 1, 2].map((id) => action(id, {}));
  const starts = new Map([
    ["node2", three],
    ["node3", three],
  ]);
  const allowed = withinLimits(starts, {
    batchLimit: 0,
    nodeLimit: 16,
    migrationLimit: 0,
    ...limits,
  });
  expect([...allowed.values()].map(({ length }) => length)).toEqual(counts);
});

test.each([
  [16, 30],
  [3, 24],
])("with a node-action-limit of %i a loaded node starts %i of 30 addresses", (nodeLimit, count) => {
  const agent = { class: "ocf", provider: "paceline", type: "vip" };
  const addresses = Array.from({ length: 30 }, (_, id) => action(id, { agent }));
  const nodeLimits = new Map([["node2", 1]]);
  const limits = { batchLimit: 0, migrationLimit: 0, nodeLimit, nodeLimits };
  expect(withinLimits(new Map([["node2", addresses]]), limits).get("node2")).toHaveLength(count);
});
