import { expect, test } from "vitest";
import { keptBy } from "../../src/controller/contracts/surplus-copies.ts";
import { plan } from "../../src/policy/make-plan.ts";
import { NOW_SECONDS, SmallCluster } from "../policy/planned-cluster.ts";

function kept(...lines: string[]) {
  const cluster = new SmallCluster();
  for (const line of ["nodes node1 node2", ...lines]) cluster.line(line);
  return keptBy(plan(cluster.definition(), cluster.status(), NOW_SECONDS));
}

const TWICE = ["is web started node1", "is web started node2"];

test("what was active on two nodes and stays on one is kept there", () => {
  const found = kept("primitive web multiple-active=stop_unexpected", ...TWICE);
  const [one] = found;
  expect(found).toHaveLength(1);
  expect([one?.node, ...(one?.others ?? [])].sort()).toEqual(["node1", "node2"]);
});

test.each([
  ["it is restarted", ["primitive web multiple-active=stop_start", ...TWICE]],
  ["it was active once", ["primitive web", "is web started node1"]],
  ["it only moves", ["primitive web", "is web started node1", "offline node1"]],
])("nothing is: %s", (_case, lines) => {
  expect(kept(...lines)).toEqual([]);
});
