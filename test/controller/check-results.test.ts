import { expect, test } from "vitest";
import { NodePair } from "./node-pair.ts";

const TEXT = `cluster: two
nodes: { node1: 10.0.0.1, node2: 10.0.0.2 }
properties: { fencing-enabled: false, no-quorum-policy: ignore }
checks: { app: { command: "true", interval: 1s, fall: 1, rise: 1 } }
resources: { r: { agent: dummy, operations: [], meta: { harmless-twice: true }, requires: app } }
`;

test("the timeline says which check failed before a resource moves", () => {
  const pair = new NodePair(TEXT);
  const result = (node: string, passed: readonly string[]) => {
    pair.runFor(1_500, 10);
    pair.give(node, { kind: "probed", check: "app", passed });
    pair.runFor(1_500, 10);
  };
  result("node1", [""]);
  result("node2", [""]);
  expect(pair.timeline).not.toContainEqual(expect.stringContaining("check"));
  const from = pair.timeline.length;
  result("node1", []);
  result("node1", [""]);
  const told = pair.timeline.slice(from);
  expect(told[0]).toBe("check app fails on node1");
  expect(told).toContainEqual(
    expect.stringMatching(/^transition \d+: move r from node1 to node2$/),
  );
  expect(told.at(-1)).toBe("check app passes on node1");
});

test("a failure that moves a resource only after a while is told as that", () => {
  const weight = "prefer: [node1, node2], requires: { app: 20 }, failback: after 5min";
  const pair = new NodePair(TEXT.replace("requires: app", weight));
  for (const node of ["node1", "node2"]) {
    pair.give(node, { kind: "probed", check: "app", passed: [""] });
  }
  pair.runFor(1_000, 10);
  const attribute = { node: "node1", name: "app", value: "0" };
  expect(pair.ask("node1", { method: "what-if", attribute })).toMatchObject({
    ok: true,
    result: { changes: [], later: [{ resource: "r", to: "node2", afterMs: 300_000 }] },
  });
});
