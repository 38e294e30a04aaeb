import { expect, test } from "vitest";
import type { ApplyReport, ControlRequest } from "../../src/model/reports/control.ts";
import { changesView } from "../../src/views/explain/changes-view.ts";
import { changeoverCluster, STOP_MS, writer } from "./changeover-cluster.ts";
import type { SimulatedHost } from "./simulated-host.ts";
import { asked, profileOf, smallCluster, smallDefinition, statusOf } from "./small-cluster.ts";

const NAMES = ["node1", "node2", "node3"];
const dummies = (...ids: string[]): string[] => ids.map((id) => writer(id, id));

/** Three nodes without preferences. */
function running(resources: readonly string[]) {
  const textOf = (lines: readonly string[]): string =>
    smallDefinition(NAMES, { resources: `  ${lines.join("\n  ")}\n` });
  const { cluster } = smallCluster(1, profileOf("calm", 3), () => textOf(resources));
  cluster.startAll();
  cluster.runFor(5_000);
  const ask = (request: ControlRequest) => {
    const reply = asked(cluster, request);
    cluster.runFor(1_500);
    return reply;
  };
  return {
    cluster,
    ask,
    apply: (next: readonly string[], edit = (text: string) => text) =>
      ask({ method: "config-apply", text: edit(textOf(next)), author: "ann" }),
    loads: () => cluster.hosts.map(({ world }) => world.active().size).sort(),
  };
}

test.each([
  ["a group", ["db: { group: [fs, server2] }"]],
  ["a cloned group", ["db: { group: [fs, server2] }", "all: { clone: db }"]],
])("a primitive stops when its name passes to %s", (_, collectives) => {
  const { apply, expectInOrder } = changeoverCluster({ resources: [writer("db", "data")] });
  apply({ resources: [writer("fs", "disk"), writer("server2", "data"), ...collectives] });
  expectInOrder(["ended stop db node1", "monitor server2 node1"]);
});

test("a group's order prevails over a cycle when a member is removed", () => {
  const order = "{ sets: [ { members: [g, g] } ] }";
  const { apply, expectInOrder } = changeoverCluster({
    resources: [...dummies("fs", "db"), "g: { group: [fs, db] }"],
    order,
  });
  apply({ resources: [...dummies("fs"), "g: { group: [fs] }"], order });
  expectInOrder(["ended stop db node1", "stop fs node1"]);
});

test("a cycle of orders never makes a second owner", () => {
  const resources = [...dummies("a", "db"), "set: { clone: a, meta: { promotable: true } }"];
  const { apply, expectInOrder } = changeoverCluster({ resources });
  const order = ["set:promote, then: set:demote", "db:start, then: db:stop"]
    .map((pair) => `{ first: ${pair}, symmetrical: false }`)
    .join();
  apply({ resources, order, witness: "node1" });
  expectInOrder(["ended demote a node1", "promote a node2"]);
  expectInOrder(["ended stop db node1", "start db node2"]);
});

test("a reversed order between groups is resolved without a cycle", () => {
  const groups = [...dummies("x", "y"), "g: { group: [x, fs] }", "h: { group: [db, y] }"];
  const { cluster, apply, expectInOrder } = changeoverCluster({
    resources: [...dummies("fs", "db"), ...groups],
    order: "{ first: g, then: h }",
  });
  apply({
    resources: [writer("fs", "new"), ...dummies("db"), ...groups],
    order: "{ first: h, then: g }",
  });
  cluster.runFor(500);
  expect(JSON.stringify(statusOf(cluster))).not.toContain("form a cycle");
  expectInOrder([
    "ended stop y node1",
    "ended stop db node1",
    "stop fs node1",
    "start y node1",
    "start x node1",
  ]);
});

test("the plan for a new witness shows that a unique clone loses its last instance", () => {
  const clone = [
    ...dummies("a", "b"),
    "g: { group: [a, b] }",
    "c: { clone: g, meta: { globally-unique: true } }",
  ];
  const { result } = running(clone).apply(clone, (text) =>
    text.replace("node1: 10.77.0.1", "node1: { addresses: [10.77.0.1], role: witness }"),
  ) as { result: ApplyReport };
  const rows = result.changes.map(({ action, resource }) => `${action} ${resource}`);
  expect(rows.sort()).toEqual(["move a:0", "move b:0", "stop a:2", "stop b:2"]);
});

test("the plan for a former clone shows its stop on every node", () => {
  const { apply } = changeoverCluster({ resources: [writer("a", "x"), "set: { clone: a }"] });
  const { changes } = apply({ resources: [writer("a", "y")] });
  expect(changes.map(({ from }) => from).sort()).toEqual(["node1", "node2"]);
});

test("an edit is refused if it requires unfencing that no device provides", () => {
  const reply = running(dummies("a")).apply([writer("a", "a", "meta: { requires: unfencing }")]);
  expect(reply).toMatchObject({ code: "CERTAIN_OUTAGE" });
});

test("an edit is refused if only some nodes can be unfenced", () => {
  const { apply } = running(dummies("a"));
  const providing = (devices: RegExp) =>
    apply(dummies("a"), (text) => text.replace(devices, "$& options: { provides: unfencing },"));
  expect(providing(/agent: exec,/)).toMatchObject({
    code: "CERTAIN_OUTAGE",
    message: expect.stringContaining("node2, node3"),
  });
  expect(providing(/agent: exec,/g)).toMatchObject({ ok: true });
});

test("unfencing can be added device by device while nothing runs", () => {
  const stopped = [writer("a", "a", "meta: { target-role: Stopped }")];
  const reply = running(stopped).apply(stopped, (text) =>
    text.replace("agent: exec,", "$& options: { provides: unfencing },"),
  );
  expect(reply).toMatchObject({ ok: true });
});

test("an edit during a retry shows its moves and makes them", () => {
  const preferring = (node: string) => [
    writer("a", "a", `prefer: [${node}], meta: { resource-stickiness: 0 }`),
    ...dummies("bad"),
  ];
  const { cluster, apply } = running(preferring("node1").slice(0, 1));
  let starts = 0;
  for (const { world } of cluster.hosts) {
    world.faults = (_, id, action) =>
      id === "bad" && action === "start" ? { kind: "fail", rc: 1 } : undefined;
    world.onRun = ({ action, resource }) => {
      const isRetry = action === "start" && resource === "bad" && ++starts > NAMES.length;
      world.latencyMin = isRetry ? 10_000 : 2;
    };
  }
  apply(preferring("node1"));
  expect(cluster.runUntil(() => starts > NAMES.length, 30_000)).toBe(true);
  expect(apply(preferring("node2"))).toMatchObject({
    result: { changes: expect.arrayContaining([expect.objectContaining({ action: "move" })]) },
  });
  expect(cluster.host("node2").world.active().has("a")).toBe(true);
});

const promotedOn = ({ world }: SimulatedHost): number =>
  [...world.things().values()].filter(({ promoted }) => promoted).length;

/** A promotable group whose agents set equal scores when they have started. */
function promotedGroup() {
  const { cluster, apply } = running(dummies("other"));
  const demoted: string[] = [];
  for (const host of cluster.hosts) {
    host.world.onRun = ({ action, resource }) => {
      if (action === "demote") demoted.push(resource);
      host.world.latencyMin = action === "start" && promotedOn(host) > 0 ? 500 : 2;
    };
    host.world.onOutcome = ({ action, resource }) => {
      const score = { scope: "transient", name: `master-${resource}`, value: "10" } as const;
      if (action === "start")
        host.request({ method: "attribute", action: "set", ...score }, () => {});
    };
  }
  const withMembers = (...ids: string[]): ApplyReport => {
    const parents = [`g: { group: [${ids}] }`, "c: { clone: g, meta: { promotable: true } }"];
    return (apply([...dummies(...ids), ...parents]) as { result: ApplyReport }).result;
  };
  withMembers("a");
  return { cluster, demoted, withMembers };
}

test("a new member of a promoted group does not move the promotion", () => {
  const { cluster, demoted, withMembers } = promotedGroup();
  withMembers("a", "b");
  expect(demoted).toEqual([]);
  expect(cluster.hosts.map(promotedOn).sort()).toEqual([0, 0, 2]);
});

test("the plan for a replaced primary announces the later promotion", () => {
  const { changes } = promotedGroup().withMembers("b");
  expect(changesView(changes, (_, text) => text).at(-1)).toContain(
    "then: a new instance is promoted",
  );
});

test.each(["standby", "reboot"])("balancing pauses from an edit until a %s", (event) => {
  const { cluster, apply, ask, loads } = running(dummies("a", "b", "c", "d"));
  apply(dummies("a", "d"));
  expect(loads()).toEqual([0, 0, 2]);
  if (event === "standby") {
    const override = {
      id: "standby:node3",
      kind: "standby",
      target: "node3",
      author: "ann",
    } as const;
    ask({ method: "override-set", override });
  } else ask({ method: "fence", action: "reboot", target: "node3", author: "ann" });
  expect(cluster.runUntil(() => loads().join() === "0,1,1", 20_000)).toBe(true);
});

test("a cloned group with a blocked member settles", () => {
  const { cluster, apply } = running([...dummies("a"), "g: { group: [a] }", "c: { clone: g }"]);
  for (const { world } of cluster.hosts) {
    world.faults = (_, id, action) =>
      id === "b" && action !== "monitor" ? { kind: "fail", rc: 1 } : undefined;
  }
  apply([...dummies("a", "b"), "g: { group: [a, b] }", "c: { clone: g }"]);
  expect(statusOf(cluster).transition.state).toBe("idle");
  expect(cluster.trace.lines().filter((line) => line.includes("probe-found"))).toEqual([]);
});

test("the plan shows that the running instances of a blocked clone cannot restart", () => {
  const { cluster, apply } = running(dummies("other"));
  cluster.host("node1").world.faults = (_, id, action) =>
    id === "a" && action !== "monitor" ? { kind: "fail", rc: 1 } : undefined;
  const cloned = (thing: string) => apply([writer("a", thing), "c: { clone: a }"]);
  cloned("x");
  expect(cloned("y")).toMatchObject({
    result: { changes: [{ action: "stop" }, { action: "stop" }] },
  });
});

test.each(["stateful", "ocf:paceline:typo"])(
  "a unique clone that becomes anonymous with the agent %s settles",
  (agent) => {
    const { cluster, apply } = running([
      ...dummies("a"),
      "c: { clone: a, meta: { globally-unique: true } }",
    ]);
    for (const { world } of cluster.hosts) {
      world.onRun = ({ agent: { type } }) => {
        world.faults = () =>
          type === "typo" ? { kind: "fail", rc: 5, isMissing: true } : undefined;
      };
    }
    apply([`a: { agent: ${agent} }`, "c: { clone: a }"]);
    cluster.runFor(9_000);
    expect(statusOf(cluster).transition.state).toBe("idle");
  },
);

test("the remaining copy of a former clone restarts with its changed dependency", () => {
  const rest = [...dummies("db"), "g: { group: [fs, db] }"];
  const { apply, expectInOrder } = changeoverCluster({
    resources: [writer("fs", "x"), ...rest, "c: { clone: g }"],
  });
  apply({ resources: [writer("fs", "y"), ...rest] });
  expectInOrder(["ended stop db node1", "stop fs node1", "start fs node1", "start db node1"]);
});

test("a changed service stops before a former dependency that is not its neighbour", () => {
  const others = dummies("fs", "ip");
  const { apply, expectInOrder } = changeoverCluster({
    resources: [...others, writer("db", "x"), "g: { group: [fs, ip, db] }"],
  });
  apply({ resources: [...others, writer("db", "y")], witness: "node1" });
  expectInOrder(["ended stop db node1", "stop fs node1"]);
});

test("a start waits for the running probe of a removed resource, which could find it and be stopped", () => {
  const { apply, cluster, events, expectInOrder } = changeoverCluster({
    resources: [writer("db", "data")],
  });
  const { world } = cluster.hosts[0]!;
  const { onRun } = world;
  world.onRun = (command) => {
    onRun(command);
    if (command.resource === "renamed") world.latencyMin = STOP_MS;
  };
  apply({ resources: [writer("renamed", "data")] });
  cluster.runUntil(() => events.includes("monitor renamed node1"), 60_000);
  apply({ resources: [writer("db", "data")] });
  expectInOrder(["ended monitor renamed node1", "start db node1"]);
});

test("a resource that is changed before its first probe is not probed while its predecessor stops", () => {
  const { cluster, apply, expectInOrder } = changeoverCluster({
    resources: [writer("db", "data"), writer("old", "other")],
  });
  apply({ resources: [writer("db", "data"), writer("new", "other")] });
  cluster.runFor(STOP_MS / 2);
  apply({ resources: [writer("new", "data"), writer("db", "other")] });
  expectInOrder(["ended stop db node1", "monitor new node1"]);
});

test("`ordered: false` on a clone leaves the members of its group in order", () => {
  const resources = [
    ...dummies("fs", "db"),
    "g: { group: [fs, db] }",
    "all: { clone: g, meta: { ordered: false } }",
  ];
  const { apply, expectInOrder } = changeoverCluster({ resources });
  apply({ resources, witness: "node1" });
  expectInOrder(["ended stop db node1", "stop fs node1"]);
});

test("`ordered: false` in the defaults leaves the members of a group in order", () => {
  const resources = [...dummies("fs", "db"), "g: { group: [fs, db] }"];
  const defaults = "ordered: false";
  const { apply, expectInOrder } = changeoverCluster({ resources, defaults });
  apply({ resources, defaults, witness: "node1" });
  expectInOrder(["ended stop db node1", "stop fs node1", "ended start fs node2", "start db node2"]);
});

test("a running resource that becomes promotable can set its score before any promotion", () => {
  const db = writer("db", "data");
  const { cluster, apply, events } = changeoverCluster({ resources: [db] });
  for (const host of cluster.hosts) {
    const { world, name } = host;
    const { onRun, onOutcome } = world;
    world.onRun = (command) => {
      onRun(command);
      if (name === "node1") world.latencyMin = 2_000;
    };
    world.onOutcome = (command, outcome) => {
      onOutcome(command, outcome);
      if (command.resource !== "db" || outcome.rc !== 0) return;
      const score = { name: "master-db", value: name === "node1" ? "10" : "5" };
      host.request({ method: "attribute", action: "set", scope: "transient", ...score }, () => {});
    };
  }
  apply({ resources: [db, "set: { clone: db, meta: { promotable: true } }"] });
  cluster.runFor(10_000);
  expect(events.filter((each) => each.startsWith("promote"))).toEqual(["promote db node1"]);
});
