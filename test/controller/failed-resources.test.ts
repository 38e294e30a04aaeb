import { expect, test } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { failedResources } from "../../src/controller/state/failed-resources.ts";
import type { OperationRecord } from "../../src/model/cluster/cluster-status.ts";
import type { Plan } from "../../src/model/reports/plan.ts";

const { policy } = loadDefinition(`cluster: one
nodes: { node1: 10.0.0.1 }
resources: { web: { agent: dummy } }
`).definition!;

/** The numbers of the stops that are tried again, where these records are all that is known. */
function stopsOf(...records: Partial<OperationRecord>[]): (number | undefined)[] {
  const placement = { resource: "web", blocked: true, orphan: false, next: { nodes: ["node1"] } };
  const history = [{ resource: "web", operations: records }];
  const statuses = { memberNames: () => ["node1"], get: () => ({ attributes: {}, history }) };
  const plan = { placements: [placement] } as unknown as Plan;
  const found = failedResources(policy, plan, statuses as never);
  return found.flatMap(({ failures }) => failures.map(({ failedStop }) => failedStop));
}

const STOP = { id: "web_last_0", operation: "stop", intervalMs: 0, callId: 7, rc: 1, status: 0 };

test("a stop that failed counts once, whether or not its record as a failure is still there", () => {
  expect(stopsOf({ ...STOP, id: "web_last_failure_0" }, STOP)).toEqual([7]);
  expect(stopsOf(STOP)).toEqual([7]);
});

test("one that went well, or goes on, has not failed", () => {
  expect(stopsOf({ ...STOP, rc: 0 })).toEqual([]);
  expect(stopsOf({ ...STOP, rc: -1, status: -1 })).toEqual([]);
});
