import { setImmediate } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { expect, test } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";
import type { NodeInput, NodeOutput } from "../../src/controller/contracts/node-io.ts";
import { keptNote } from "../../src/controller/contracts/surplus-copies.ts";
import { note } from "../../src/core/note.ts";
import {
  type AlertEvent,
  AlertWatch,
  type WatchedNode,
} from "../../src/daemon/alerts/alert-watch.ts";
import { REPEATED } from "../../src/lrm/outcome-note.ts";
import type { AgentOutcome } from "../../src/model/agents/operation.ts";
import type { AttributeRecord, Cib, FencingRecord } from "../../src/model/cluster/cib.ts";
import { TURNS } from "../../src/model/definition/alert-selection.ts";
import type { AlertSettings } from "../../src/model/definition/definition.ts";

const TELL: AlertSettings = { name: "tell", command: "true", options: new Map() };

/** A node that does as it is told, and what is told of it. */
class Overheard {
  readonly told: Record<string, string>[] = [];
  readonly subjects: AlertEvent["subject"][] = [];
  members: string[] = ["n1", "n2"];
  fencing: FencingRecord[] = [];
  kept: AttributeRecord[] = [];
  attributes: Record<string, string> = {};
  isCibCurrent = true;
  #next: NodeOutput[] = [];
  readonly #watch: AlertWatch;

  constructor(alerts: readonly AlertSettings[] = [TELL]) {
    const node: WatchedNode = {
      step: () => this.#next,
      nextDeadline: () => undefined,
      attributes: () => this.attributes,
      observe: () =>
        ({
          view: { members: this.members },
          cib: { fencing: this.fencing, attributes: this.kept },
          isCibCurrent: this.isCibCurrent,
        }) as unknown as { view: undefined; cib: Cib; isCibCurrent: boolean },
    };
    this.#watch = new AlertWatch(node, "n1", alerts, (_, event) => {
      this.subjects.push(event.subject);
      this.told.push({ ...event.variables });
    });
  }

  step(input: NodeInput, ...outputs: NodeOutput[]): void {
    this.#next = outputs;
    this.#watch.step(0, input);
  }

  run(
    runId: number,
    action: string,
    interval: string,
    outcome: Partial<AgentOutcome>,
    ...said: NodeOutput[]
  ): WeakRef<object> {
    const command = {
      runId,
      action,
      resource: "db",
      agent: { class: "ocf", type: "x" },
      env: { OCF_RESKEY_CRM_meta_interval: interval },
      params: {},
      timeoutMs: 1000,
    };
    this.step({ kind: "tick" }, { kind: "run", command });
    const whole = { rc: 0, reason: "exited", stdout: "", stderr: "", durationMs: 12, ...outcome };
    this.step({ kind: "agent-done", runId, outcome: whole as AgentOutcome }, ...said);
    return new WeakRef(command);
  }
}

function committed(version: number, alerts: string): NodeOutput {
  const text = `cluster: c\nnodes: { n1: 10.0.0.1, n2: 10.0.0.2 }\nresources: { ip: { agent: vip, params: { ip: 10.0.0.9/24 } } }\n${alerts}`;
  const { definition } = loadDefinition(text, { inForce: true });
  return { kind: "definition", text, definition, version, isCurrent: true };
}

test("nodes that come and go", () => {
  const node = new Overheard();
  node.step({ kind: "tick" });
  node.members = ["n1"];
  node.step({ kind: "tick" });
  node.step({ kind: "tick" });
  expect(node.told).toEqual([
    { kind: "node", node: "n2", desc: "member" },
    { kind: "node", node: "n2", desc: "lost" },
  ]);
});

test("what this node ran: changes always, probes never, monitors when their answer changes", () => {
  const node = new Overheard();
  node.members = ["n1"];
  node.run(1, "monitor", "0", { rc: 7 });
  node.run(2, "start", "0", {});
  for (const [runId, rc] of [
    [3, 0],
    [4, 0],
    [5, 7],
    [6, 7],
    [7, 0],
  ] as const) {
    node.run(runId, "monitor", "10000", { rc });
  }
  node.run(8, "stop", "0", { rc: undefined, reason: "timeout", message: "did not end in time" });
  node.run(9, "stop", "0", { rc: undefined, reason: "cancelled" });
  const rows = node.told.map(({ task, rc, status, desc }) => `${task} ${rc} ${status} ${desc}`);
  expect(rows).toEqual([
    "start 0 0 ok",
    "monitor 7 0 not running",
    "monitor 0 0 ok",
    "stop 1 4 did not end in time",
  ]);
  expect(node.told[0]).toMatchObject({ kind: "resource", node: "n1", rsc: "db", exec_time: "12" });
});

test("a monitor whose failure does not count sends no alert", () => {
  const node = new Overheard();
  node.members = ["n1"];
  node.run(1, "monitor", "10000", {});
  node.run(2, "monitor", "10000", { rc: 7 }, note("info", REPEATED, "it is repeated"));
  node.run(3, "monitor", "10000", {});
  expect(node.told).toEqual([]);
});

test("a run that has ended is not kept in memory, also where no alert is defined", async () => {
  const node = new Overheard([]);
  const command = node.run(1, "monitor", "10000", {});
  // The target of a WeakRef lives until the end of the job that made it.
  await setImmediate();
  setFlagsFromString("--expose-gc");
  runInNewContext("gc")();
  expect(command.deref()).toBeUndefined();
  node.step({ kind: "tick" });
});

test("who keeps what was active twice tells of it as of a start", () => {
  const node = new Overheard();
  node.members = ["n1"];
  const kept = keptNote({ resource: "ip", node: "n1", others: ["n2"] });
  node.step({ kind: "tick" }, kept);
  const start = { kind: "resource", node: "n1", rsc: "ip", task: "start", rc: "0", status: "0" };
  expect(node.told).toEqual([expect.objectContaining(start)]);
});

test("fencing, once it has ended", () => {
  const record: FencingRecord = {
    id: "1",
    target: "n2",
    action: "off",
    requestedBy: "n1",
    reason: "lost",
    startedAt: 1,
    outcome: "pending",
  };
  const node = new Overheard();
  node.members = ["n1"];
  node.fencing = [record];
  node.step({ kind: "tick" });
  expect(node.told).toEqual([]);
  node.fencing = [{ ...record, outcome: "failed", detail: "no answer" }];
  node.step({ kind: "tick" });
  node.step({ kind: "tick" });
  expect(node.told).toEqual([
    {
      kind: "fencing",
      node: "n2",
      task: "off",
      rc: "1",
      desc: "off of n2 for n1 (lost) failed: no answer",
    },
  ]);
});

const FAILED: FencingRecord = {
  id: "1",
  target: "n2",
  action: "off",
  requestedBy: "n1",
  reason: "lost",
  startedAt: 4_000,
  finishedAt: 5_000,
  outcome: "failed",
};

function fencedBy({ told }: Overheard): (string | undefined)[] {
  return told.filter(({ kind }) => kind === "fencing").map(({ node }) => node);
}

test("a fencing from before this daemon's start is not reported when the state is read", () => {
  const node = new Overheard();
  node.step({ kind: "clock", wall: 9_000 });
  node.fencing = [FAILED];
  node.step({ kind: "tick" });
  node.step({ kind: "clock", wall: 20_000 });
  node.fencing = [FAILED, { ...FAILED, id: "2", target: "n3", finishedAt: 10_000 }];
  node.step({ kind: "tick" });
  expect(fencedBy(node)).toEqual(["n3"]);
});

test("a fencing is reported though the clock was set back", () => {
  const node = new Overheard();
  node.step({ kind: "clock", wall: 9_000 });
  node.step({ kind: "clock", wall: 3_000 });
  node.fencing = [FAILED];
  node.step({ kind: "tick" });
  expect(fencedBy(node)).toEqual(["n2"]);
});

test("a fencing is reported once, also when a snapshot replaces the state", () => {
  const node = new Overheard();
  node.fencing = [FAILED];
  node.step({ kind: "tick" });
  node.fencing = structuredClone(node.fencing);
  node.step({ kind: "tick" });
  expect(fencedBy(node)).toEqual(["n2"]);
  node.fencing = [{ ...FAILED, outcome: "confirmed-by-operator", finishedAt: 6_000 }];
  node.step({ kind: "tick" });
  expect(fencedBy(node)).toEqual(["n2", "n2"]);
});

test("the first alert that is added gets no earlier fencings", () => {
  const node = new Overheard([]);
  node.fencing = [FAILED];
  node.step({ kind: "tick" });
  node.step({ kind: "tick" }, committed(2, "alerts: { a: { command: /bin/true } }\n"));
  node.fencing = [FAILED, { ...FAILED, id: "2", target: "n3" }];
  node.step({ kind: "tick" });
  expect(fencedBy(node)).toEqual(["n3"]);
});

test("attributes of this node, transient and kept, when they change; only where they are selected", () => {
  const select = new Map([["select", "attributes"]]);
  for (const alerts of [[TELL], [TELL, { ...TELL, options: select }]]) {
    const node = new Overheard(alerts);
    node.members = ["n1"];
    node.step({ kind: "tick" });
    node.attributes = { ping: "100" };
    node.step({ kind: "tick" });
    node.step({ kind: "tick" });
    node.kept = [
      { node: "n1", name: "rack", value: "a" },
      { node: "n2", name: "rack", value: "b" },
      { name: "cluster-wide", value: "c" },
    ];
    node.attributes = { ping: "0" };
    node.step({ kind: "tick" });
    node.attributes = {};
    node.step({ kind: "tick" });
    const rows = node.told.map((told) => `${told["attribute_name"]}=${told["attribute_value"]}`);
    expect(rows).toEqual(alerts.length === 1 ? [] : ["ping=100", "ping=0", "rack=a", "ping="]);
    for (const told of node.told) expect(told).toMatchObject({ kind: "attribute", node: "n1" });
  }
});

test("permanent attributes that are read again after a start are no changes", () => {
  const node = new Overheard([{ ...TELL, options: new Map([["select", "attributes"]]) }]);
  node.members = ["n1"];
  node.isCibCurrent = false;
  node.step({ kind: "tick" });
  const racked = (value: string) => {
    node.kept = [{ node: "n1", name: "rack", value }];
    node.step({ kind: "tick" });
  };
  node.attributes = { ping: "100" };
  racked("old");
  node.isCibCurrent = true;
  racked("newer");
  racked("changed");
  const rows = node.told.map((told) => `${told["attribute_name"]}=${told["attribute_value"]}`);
  expect(rows).toEqual(["ping=100", "rack=changed"]);
});

test("incidents that this node recorded, at their begin and their end", () => {
  const node = new Overheard();
  node.members = ["n1"];
  const entry = { at: 1, message: "db failed", resource: "db" };
  for (const phase of ["fault", "decision", "stable"] as const) {
    node.step(
      { kind: "tick" },
      { kind: "timeline", entry: { ...entry, phase, origin: "n1/5" } },
      { kind: "timeline", entry: { ...entry, phase, origin: "n2/7" } },
    );
  }
  expect(node.told.map(({ kind, task, rsc }) => [kind, task, rsc])).toEqual([
    ["incident", "fault", "db"],
    ["incident", "stable", "db"],
  ]);
});

test("an incident as a whole: what began it, and whether all is well at its end", () => {
  const node = new Overheard();
  node.members = ["n1"];
  const entry = { at: 1, message: "m", origin: "n1/5", incident: "i" };
  for (const phase of ["fault", "fault", "decision", "stable"] as const) {
    const left = phase === "stable" ? { left: true as const } : {};
    node.step({ kind: "tick" }, { kind: "timeline", entry: { ...entry, phase, ...left } });
  }
  const whole = node.told.filter((_, index) => node.subjects[index] === TURNS);
  const common = { kind: "incident", node: "n1", desc: "m", incident: "i" };
  expect(whole).toEqual([
    { ...common, task: "fault" },
    { ...common, task: "stable", rc: "1" },
  ]);
});

test("the result of a drill, by the node that recorded it", () => {
  const node = new Overheard();
  node.members = ["n1"];
  const drill = { name: "monthly", outcome: "skipped", resources: [] } as const;
  const entry = { at: 1, message: "m", phase: "note", drill } as const;
  node.step({ kind: "tick" }, { kind: "timeline", entry: { ...entry, origin: "n2/7" } });
  expect(node.told).toEqual([]);
  node.step({ kind: "tick" }, { kind: "timeline", entry: { ...entry, origin: "n1/5" } });
  expect(node.subjects).toEqual(["incidents", TURNS]);
  expect(node.told[0]).toMatchObject({ kind: "drill", drill: "monthly", rc: "1", desc: "m" });
});

test("a new definition may add an alert, and take the last one away", () => {
  const node = new Overheard([]);
  node.step({ kind: "tick" });
  expect(node.told).toEqual([]);
  node.step({ kind: "tick" }, committed(2, "alerts: { a: { command: /bin/true } }\n"));
  expect(node.told).toEqual([]);
  node.members = ["n1", "n2", "n3"];
  node.step({ kind: "tick" });
  expect(node.told).toEqual([{ kind: "node", node: "n3", desc: "member" }]);
  node.step({ kind: "tick" }, committed(3, ""));
  node.members = ["n1"];
  node.step({ kind: "tick" });
  expect(node.subjects).toEqual(["nodes"]);
});
