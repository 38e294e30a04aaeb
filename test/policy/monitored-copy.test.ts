import { expect, test } from "vitest";
import type { OperationRecord } from "../../src/model/cluster/cluster-status.ts";
import { plan } from "../../src/policy/make-plan.ts";
import { NOW_SECONDS, SmallCluster } from "./planned-cluster.ts";

const last = { id: "db_last_0", intervalMs: 0, callId: 1, rc: 0, status: 0 };
const monitor = { ...last, id: "db_monitor_1000", operation: "monitor", intervalMs: 1000 };
const FOUND = [{ ...last, operation: "monitor", expectedRc: 7 }];
const STARTING = [{ ...last, operation: "start", callId: -1, rc: 193, status: -1 }];
const STARTED = [{ ...last, operation: "start" }];
const ADOPTED = [...FOUND, { ...monitor, callId: 2 }];
const MONITORED = [...STARTED, { ...monitor, callId: 2 }];

/** Where db stays if it is active on both nodes, with these operations in their histories. */
function keptOn(operations: Record<string, OperationRecord[]>) {
  const cluster = new SmallCluster();
  for (const line of ["nodes a b", "primitive db", "is db started a", "is db started b"])
    cluster.line(line);
  const status = cluster.status();
  const nodes = status.nodes.map((node) => ({
    ...node,
    history: node.history.map((each) => ({ ...each, operations: operations[node.name] ?? [] })),
  }));
  const definition = { ...cluster.definition(), keepsMonitoredCopy: true };
  const { placements } = plan(definition, { ...status, nodes }, NOW_SECONDS * 1000);
  expect(placements).toMatchObject([{ current: { nodes: ["a", "b"] } }]);
  return placements[0]?.next.nodes;
}

test.each(Object.entries({ MONITORED, ADOPTED, STARTED, STARTING }))(
  "a %s copy is kept instead of one that a probe has found",
  (_, own) => {
    expect(keptOn({ a: own, b: FOUND })).toEqual(["a"]);
    expect(keptOn({ a: FOUND, b: own })).toEqual(["b"]);
  },
);

test("the kept copy does not change while the other one starts and gets its first monitor", () => {
  for (const other of [STARTING, STARTED]) {
    expect(keptOn({ a: other, b: MONITORED })).toEqual(keptOn({ a: MONITORED, b: MONITORED }));
  }
});
