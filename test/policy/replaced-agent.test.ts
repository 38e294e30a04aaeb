import { expect, test } from "vitest";
import { plan } from "../../src/policy/make-plan.ts";
import { NOW_SECONDS, SmallCluster } from "./planned-cluster.ts";

/** fs runs on b. The nodes in `names` have the `result` of db's agent of type `agentType`: by default, not installed. */
function actionsAfter(
  agentType: string,
  names: readonly string[],
  result: object = { rc: 5 },
): string[] {
  const cluster = new SmallCluster();
  const lines = ["nodes a b", "primitive fs", "primitive db", "group g fs db", "is fs started b"];
  for (const line of [...lines, "location g b 10"]) cluster.line(line);
  const status = cluster.status();
  const nodes = status.nodes.map((node) => ({
    ...node,
    history: node.history.map((each) => {
      if (each.resource !== "db" || !names.includes(node.name)) return each;
      return {
        ...each,
        agentType,
        operations: each.operations.map((op) => ({ ...op, ...result })),
      };
    }),
  }));
  const definition = { ...cluster.definition(), earlier: () => [] };
  return plan(definition, { ...status, nodes }, NOW_SECONDS * 1000)
    .actions.filter(({ kind, intervalMs }) => kind === "resource" && intervalMs === 0)
    .map(({ operation, resource, node }) => `${operation} ${resource} ${node}`);
}

test("a corrected agent is probed and started in the same plan", () => {
  expect(actionsAfter("Dumy", ["a", "b"])).toEqual(["monitor db a", "monitor db b", "start db b"]);
});

test("a group does not move to the node that first probes a corrected agent", () => {
  expect(actionsAfter("Dumy", ["b"])).toEqual(["monitor db b", "start db b"]);
});

test("a group moves away from a node that lacks a member's current agent", () => {
  expect(actionsAfter("Dummy", ["b"])).toEqual(["stop fs b", "start fs a", "start db a"]);
});

test.each([{ rc: 7 }, { operation: "stop", rc: 0, expectedRc: 0 }])(
  "every node is probed with a new agent after the old one gave %j",
  (result) => {
    expect(actionsAfter("Old", ["a", "b"], result)).toEqual([
      "monitor db a",
      "monitor db b",
      "start db b",
    ]);
  },
);
