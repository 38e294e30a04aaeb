import { expect, test } from "vitest";
import { plan } from "../../src/policy/make-plan.ts";
import { NOW_SECONDS, SmallCluster } from "./planned-cluster.ts";

test.each(["a", "b"])(
  "a resource that is active twice stays on %s, where it is monitored",
  (home) => {
    const cluster = new SmallCluster();
    for (const line of ["nodes a b", "primitive db", "is db started a", "is db started b"])
      cluster.line(line);
    const monitor = {
      id: "db_monitor_1000",
      operation: "monitor",
      intervalMs: 1000,
      callId: 99,
      rc: 0,
      status: 0,
    };
    const status = cluster.status();
    const nodes = status.nodes.map((node) => {
      const history = node.history.map((each) => ({
        ...each,
        operations: [...each.operations, monitor],
      }));
      return node.name === home ? { ...node, history } : node;
    });
    const definition = { ...cluster.definition(), keepsMonitoredCopy: true };
    const { placements } = plan(definition, { ...status, nodes }, NOW_SECONDS * 1000);
    expect(placements).toMatchObject([{ current: { nodes: ["a", "b"] }, next: { nodes: [home] } }]);
  },
);
