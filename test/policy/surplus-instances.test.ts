import { expect, test } from "vitest";
import { plan } from "../../src/policy/make-plan.ts";
import { NOW_SECONDS, SmallCluster } from "./planned-cluster.ts";

test.each(["a", "b", "c"])("a smaller clone that is banned from %s stops only there", (banned) => {
  const cluster = new SmallCluster();
  const lines = [
    "nodes a b c",
    "primitive web",
    "clone webs web clone-max=2",
    `location webs ${banned} -INFINITY`,
    "is web started a b c",
  ];
  for (const line of lines) cluster.line(line);
  const { actions } = plan(
    { ...cluster.definition(), earlier: () => [] },
    cluster.status(),
    NOW_SECONDS,
  );
  const changes = actions.filter(
    ({ node, operation }) => node && ["start", "stop"].includes(operation),
  );
  expect(changes.map(({ operation, node }) => `${operation} ${node}`)).toEqual([`stop ${banned}`]);
});
