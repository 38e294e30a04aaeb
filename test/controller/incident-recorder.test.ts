import { describe, expect, test } from "vitest";
import { IncidentRecorder } from "../../src/controller/timeline/incident-recorder.ts";
import type { OperationResult } from "../../src/model/agents/operation.ts";
import type { TimelineEntry } from "../../src/model/reports/control.ts";
import { plan } from "../../src/policy/make-plan.ts";
import { NOW_SECONDS, SmallCluster } from "../policy/planned-cluster.ts";

function planOf(lines: readonly string[]) {
  const cluster = new SmallCluster();
  for (const line of lines) cluster.line(line);
  return plan(cluster.definition(), cluster.status(), NOW_SECONDS);
}

/** A probe that finds nothing, as before every first start. */
function probeOf(resource: string, node: string): OperationResult {
  const times = { id: "p", callId: 1, intervalMs: 0 };
  const record = { ...times, operation: "monitor", rc: 7, status: 0, expectedRc: 7 };
  return { key: "1", node, resource, record, term: 1 };
}

test("what is wanted and cannot be done is not told as decided", () => {
  const told: string[] = [];
  const recorder = new IncidentRecorder("node1", ({ message }) => told.push(message));
  const nodes = ["nodes node1 node2", "offline node2", "quorum lost"];
  recorder.planned(planOf([...nodes, "primitive db"]), 1, 10);
  expect(told).toEqual([]);
  recorder.planned(
    planOf([...nodes, "primitive db", "primitive web", "is web started node1"]),
    2,
    11,
  );
  expect(told).toEqual(["transition 2: stop web on node1 (no quorum)"]);
});

test("a decision that is made again before anything came of it is told once", () => {
  const told: string[] = [];
  const recorder = new IncidentRecorder("node1", ({ message }) => told.push(message));
  const start = planOf(["nodes node1 node2", "primitive db"]);
  recorder.planned(start, 1, 10);
  recorder.result(probeOf("db", "node2"), 11);
  recorder.planned(start, 2, 11);
  recorder.settled(12, []);
  recorder.planned(start, 3, 13);
  expect(told.filter((message) => message.startsWith("transition"))).toEqual([
    "transition 1: start db on node1",
    "transition 3: start db on node1",
  ]);
});

test("an operation that was killed is told as timed out, not by an exit code", () => {
  const told: string[] = [];
  const recorder = new IncidentRecorder("node1", ({ message }) => told.push(message));
  const how = { intervalMs: 0, rc: 1, status: 2, exitReason: "did not end" };
  const record = { id: "s", callId: 1, operation: "stop", ...how };
  recorder.result({ key: "1", node: "node1", resource: "db", record, term: 1 }, 10);
  expect(told).toEqual(["stop of db failed on node1: timed out: did not end"]);
});

test("an operation that another coordinator has replaced is no failure of its resource", () => {
  const told: string[] = [];
  const recorder = new IncidentRecorder("node1", ({ message }) => told.push(message));
  const how = { intervalMs: 0, rc: 1, status: 9, exitReason: "a DC of term 8 decides now" };
  const record = { id: "s", callId: 1, operation: "start", ...how };
  const result = { key: "1", node: "node1", resource: "vip", record, term: 1 };
  recorder.result({ ...result, refused: "superseded" }, 10);
  expect(told).toEqual([]);
  recorder.result({ ...result, refused: "queue-full" }, 10);
  expect(told).toHaveLength(1);
});

test("when what an incident left is solved, that is told once", () => {
  const told: TimelineEntry[] = [];
  const recorder = new IncidentRecorder("node1", (entry) => told.push(entry));
  const record = { id: "s", callId: 1, operation: "stop", intervalMs: 0, rc: 1, status: 0 };
  recorder.result({ key: "1", node: "node1", resource: "db", record, term: 1 }, 10);
  recorder.settled(11, [{ code: "NOT_RUNNING", resource: "db" }]);
  recorder.settled(12, [{ code: "NOT_RUNNING", resource: "db" }]);
  recorder.settled(13, []);
  recorder.settled(14, []);
  const [first] = told;
  expect(first?.incident).toBeDefined();
  const wellAgain = { at: 13, phase: "note", ends: first?.incident };
  expect(told.slice(1)).toMatchObject([{ phase: "stable", left: true }, wellAgain]);
  expect(told).toHaveLength(3);
});

test("what another coordinator left is ended by the one that finds it solved, once", () => {
  const told: TimelineEntry[] = [];
  const recorder = new IncidentRecorder("node1/1", (entry) => told.push(entry));
  const theirs = { at: 5, phase: "stable", message: "db does not run", left: true } as const;
  recorder.timeline.merge([{ ...theirs, incident: "x", origin: "node2/1", number: 1 }]);
  recorder.timeline.lacksQuorum = true;
  recorder.settled(10, []);
  expect(told).toEqual([]);
  recorder.timeline.lacksQuorum = false;
  recorder.settled(11, [{ code: "NOT_RUNNING", resource: "db" }]);
  recorder.settled(12, []);
  recorder.settled(13, []);
  expect(told).toMatchObject([{ at: 12, phase: "note", ends: "x" }]);
});

test("of an incident whose coordinator has gone, the next one tells the end", () => {
  const told: TimelineEntry[] = [];
  const recorder = new IncidentRecorder("node1/1", (entry) => told.push(entry));
  const theirs = (number: number, incident: string, phase: TimelineEntry["phase"]) => {
    return { at: number, phase, message: phase, incident, origin: "node2/1", number };
  };
  recorder.timeline.merge([
    ...[theirs(1, "x", "fault"), theirs(2, "x", "decision")],
    ...[theirs(3, "seen", "fault"), theirs(4, "seen", "detection")],
    ...[theirs(5, "over", "fault"), theirs(6, "over", "decision"), theirs(7, "over", "stable")],
  ]);
  recorder.settled(10, []);
  recorder.settled(11, []);
  expect(told).toMatchObject([{ at: 10, phase: "note", ends: "x" }]);
});

test("what the agent did is told as a code beside the sentence", () => {
  const told: TimelineEntry[] = [];
  const recorder = new IncidentRecorder("node1", (entry) => told.push(entry));
  const result = (operation: string, rc: number): OperationResult => {
    const record = { id: "s", callId: 1, operation, intervalMs: 0, rc, status: 0 };
    return { key: "1", node: "node1", resource: "db", record, term: 1 };
  };
  recorder.result(result("stop", 0), 10);
  recorder.result(result("start", 1), 11);
  const where = { resource: "db", node: "node1" };
  expect(told).toMatchObject([
    { phase: "change", operation: "stop", ...where, fact: { code: "OPERATION_DONE" } },
    { phase: "fault", operation: "start", ...where, fact: { code: "OPERATION_FAILED", rc: 1 } },
  ]);
});

test("an incident that ends with something left is not told as settled", () => {
  const told: TimelineEntry[] = [];
  const recorder = new IncidentRecorder("node1", (entry) => told.push(entry));
  const record = { id: "s", callId: 1, operation: "stop", intervalMs: 0, rc: 1, status: 0 };
  recorder.result({ key: "1", node: "node1", resource: "db", record, term: 1 }, 10);
  recorder.settled(12, [{ code: "BLOCKED", resource: "db" }]);
  expect(told.at(-1)).toMatchObject({
    phase: "stable",
    message: "nothing more can be done 2 ms after the fault: db is blocked",
    left: true,
  });
});

test.each([
  ["silent", "node2 is lost (silent)"],
  ["cut", "node2 is lost (cut: not all members hear each other)"],
] as const)("how a node was lost: %s", (reason, message) => {
  const told: string[] = [];
  const recorder = new IncidentRecorder("node1", (entry) => told.push(entry.message));
  recorder.lost({ node: "node2", incarnation: 1, reason, lastHeard: 5 }, 10, 10);
  expect(told.at(-1)).toBe(message);
});

test("an entry names the first things left undone, and how many others there are", () => {
  const told: TimelineEntry[] = [];
  const recorder = new IncidentRecorder("node1", (entry) => told.push(entry));
  recorder.lost({ node: "node2", incarnation: 1, reason: "silent", lastHeard: 5 }, 10, 10);
  const left = ["a", "b", "c", "d", "e", "f", "g"].map((resource) => {
    return { code: "BLOCKED", resource } as const;
  });
  recorder.settled(12, left);
  expect(told.at(-1)?.message).toMatch(/: a is blocked, .*e is blocked, 2 more$/);
  expect(told.at(-1)?.fact).toMatchObject({ code: "INCOMPLETE", more: 2 });
});

describe("the stop of a copy on node2", () => {
  const twice = ["nodes node1 node2", "is db started node1", "is db started node2"];
  const resultOf = (operation: string, node: string, rc: number): OperationResult => {
    const record = { id: "o", callId: 2, intervalMs: 1, operation, rc, status: 0, expectedRc: 0 };
    return { key: "2", node, resource: "db", record, term: 1 };
  };

  function stillOn(policy: string, meanwhile?: (recorder: IncidentRecorder) => void): unknown {
    const told: TimelineEntry[] = [];
    const recorder = new IncidentRecorder("node1", (entry) => told.push(entry));
    recorder.planned(planOf([`primitive db multiple-active=${policy}`, ...twice]), 1, 10);
    meanwhile?.(recorder);
    recorder.result(resultOf("stop", "node2", 0), 11);
    const fact = told.at(-1)?.fact;
    return fact?.code === "OPERATION_DONE" ? fact.stillOn : fact;
  }

  test("names the node whose copy stays", () => {
    expect(stillOn("stop_unexpected")).toBe("node1");
  });

  test.each(["stop_start", "stop_only"])("names none that %s stops as well", (policy) => {
    expect(stillOn(policy)).toBeUndefined();
  });

  test("names none where the copy has failed since, or whose node is lost", () => {
    const fails = (recorder: IncidentRecorder) =>
      recorder.result(resultOf("monitor", "node1", 7), 10);
    expect(stillOn("stop_unexpected", fails)).toBeUndefined();
    const lost = { node: "node1", reason: "silent", incarnation: 1, lastHeard: 0 } as const;
    expect(stillOn("stop_unexpected", (recorder) => recorder.lost(lost, 10, 10))).toBeUndefined();
  });
});

test("the demotion of one of two promoted instances names the other", () => {
  const told: TimelineEntry[] = [];
  const recorder = new IncidentRecorder("node1", (entry) => told.push(entry));
  const set = ["nodes node1 node2", "primitive db", "clone set db promotable=true"];
  const scores = ["attributes node1 master-db=10", "attributes node2 master-db=5"];
  recorder.planned(planOf([...set, ...scores, "is db promoted node1 node2"]), 1, 10);
  const record = { id: "o", callId: 2, intervalMs: 0, operation: "demote", rc: 0, status: 0 };
  recorder.result({ key: "2", node: "node2", resource: "db", record, term: 1 }, 11);
  expect(told.at(-1)?.fact).toMatchObject({ stillOn: "node1" });
});
