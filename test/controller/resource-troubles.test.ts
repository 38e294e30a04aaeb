import { expect, test } from "vitest";
import { type TroubleSource, troubleOf } from "../../src/controller/reports/resource-troubles.ts";
import type { OperationRecord } from "../../src/model/cluster/cluster-status.ts";
import { resource } from "../cli/report-fixture.ts";

const NOW = 1_800_000_000_000;

function source(more: Partial<TroubleSource> = {}): TroubleSource {
  return { wall: NOW, collected: undefined, timeline: [], longest: () => undefined, ...more };
}

/** Failures so many seconds ago. */
function faults(ago: readonly number[], node = "node1"): TroubleSource["timeline"] {
  return ago.map((seconds) => ({
    ...{ at: NOW - seconds * 1_000, phase: "fault", message: "it failed" },
    ...{ node, resource: "web" },
  }));
}

test.each<[string, readonly number[], boolean]>([
  ["every 3 s", [20, 17, 14, 11, 8, 5, 2], true],
  ["every 3 s, until 15 s ago", [27, 24, 21, 18, 15], false],
  ["every 3 min", [500, 320, 140], true],
  ["twice", [20, 2], false],
  ["once an hour", [7_200, 3_600, 2], false],
])("a resource that failed %s", (_name, ago, isFlapping) => {
  const found = troubleOf(resource("web"), source({ timeline: faults(ago) }));
  expect(found?.code).toBe(isFlapping ? "FLAPPING" : undefined);
});

test("that another host answers for its address as well is not its failure", () => {
  const how = { resource: "web", node: "node1", operation: "monitor", rc: 190, status: 0 };
  const fact = { code: "OPERATION_FAILED", ...how } as const;
  const timeline = faults([8, 5, 2]).map((each) => ({ ...each, fact }));
  expect(troubleOf(resource("web"), source({ timeline }))).toBeUndefined();
});

test("failures of an instance count for its node only", () => {
  const timeline = faults([8, 5, 2], "node2");
  const codeOn = (node: string) => {
    const row = resource("web:0", { clone: "web-set", nodes: [node] });
    return troubleOf(row, source({ timeline }))?.code;
  };
  expect([codeOn("node1"), codeOn("node2")]).toEqual([undefined, "FLAPPING"]);
});

test.each([
  ["longer than half of its timeout", undefined, 31, true],
  ["not so long yet", undefined, 20, false],
  ["four times as long as ever", 3_000, 13, true],
  ["as long as it has taken before", 30_000, 45, false],
  ["a moment", 1_000, 5, false],
])("an operation that runs %s", (_name, longestMs, seconds, isSlow) => {
  const since = NOW - seconds * 1_000;
  const pending = { operation: "start", node: "node1", since, timeoutMs: 60_000 };
  const found = troubleOf(resource("web", { pending }), source({ longest: () => longestMs }));
  expect(found?.code).toBe(isSlow ? "SLOW" : undefined);
});

const MONITOR = { operation: "monitor", intervalMs: 10_000, operationKey: "web_monitor_10000" };
const FAILURE = { ...MONITOR, id: "web_last_failure_0", callId: 8, rc: 7, status: 0, lastRun: 100 };
const WELL = { ...MONITOR, id: "web_monitor_10000", callId: 8, rc: 0, status: 0 };
const START = { id: "web_last_0", operation: "start", intervalMs: 0, callId: 10, rc: 0, status: 0 };

test.each<[string, readonly OperationRecord[], boolean]>([
  ["that fails", [FAILURE], true],
  ["that fails after it went well", [FAILURE, { ...WELL, lastRun: 90 }], true],
  ["that is well again", [FAILURE, { ...WELL, lastRun: 110 }], false],
  ["that failed before a restart", [FAILURE, START], false],
])("a monitor %s", (_name, operations, isFailing) => {
  const history = [{ resource: "web", agentClass: "ocf", agentType: "dummy", operations }];
  const status = { node: "node1", incarnation: 1, revision: 1, attributes: {}, inFlight: [] };
  const collected = { memberNames: () => ["node1"], get: () => ({ ...status, history }) };
  const found = troubleOf(resource("web"), source({ collected }));
  expect(found?.code).toBe(isFailing ? "FAILING" : undefined);
});

test("an address that is up where the cluster does not run it", () => {
  const status = { node: "node2", incarnation: 1, revision: 1, inFlight: [], history: [] };
  const attributes = { "stray-address-vip": "eth0/10.0.0.100/24" };
  const collected = { memberNames: () => ["node2"], get: () => ({ ...status, attributes }) };
  const codeOn = (node: string) =>
    troubleOf(resource("vip", { nodes: [node] }), source({ collected }));
  const stray = {
    code: "STRAY_ADDRESS",
    node: "node2",
    interface: "eth0",
    address: "10.0.0.100/24",
  };
  expect([codeOn("node1"), codeOn("node2")]).toEqual([stray, undefined]);
});

test.each([
  ["vip", 190, "ADDRESS_CONFLICT"],
  ["vip", 0, undefined],
  ["dummy", 190, undefined],
])("a monitor of %s that returns %i means %s", (agentType, rc, code) => {
  const operations = [
    { id: "ip_monitor_2000", operation: "monitor", intervalMs: 2_000, rc } as OperationRecord,
  ];
  const history = [
    { resource: "ip", agentClass: "ocf", agentProvider: "paceline", agentType, operations },
  ];
  const status = {
    node: "node1",
    incarnation: 1,
    revision: 1,
    inFlight: [],
    attributes: {},
    history,
  };
  const collected = { memberNames: () => ["node1"], get: () => status };
  expect(troubleOf(resource("ip", { nodes: ["node1"] }), source({ collected }))?.code).toBe(code);
});
