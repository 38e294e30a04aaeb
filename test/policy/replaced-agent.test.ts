import { expect, test } from "vitest";
import { plan } from "../../src/policy/make-plan.ts";
import { NOW_SECONDS, SmallCluster } from "./planned-cluster.ts";

/** fs runs on b. The nodes in `lacking` have found that db's agent, then of type `agentType`, is not installed. */
function actionsAfter(agentType: string, lacking: readonly string[]): string[] {
  const cluster = new SmallCluster();
  const lines = ["nodes a b", "primitive fs", "primitive db", "group g fs db", "is fs started b"];
  for (const line of [...lines, "location g b 10"]) cluster.line(line);
  const status = cluster.status();
  const nodes = status.nodes.map((node) => ({
    ...node,
    history: node.history.map((each) => {
      if (each.resource !== "db" || !lacking.includes(node.name)) return each;
      return { ...each, agentType, operations: each.operations.map((op) => ({ ...op, rc: 5 })) };
    }),
  }));
  return plan(cluster.definition(), { ...status, nodes }, NOW_SECONDS * 1000)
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
