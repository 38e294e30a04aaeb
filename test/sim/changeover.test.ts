import { describe, expect, test } from "vitest";
import { changeoverCluster, type Setup, STOP_MS, writer } from "./changeover-cluster.ts";
import { asked, dcOf, statusOf } from "./small-cluster.ts";

const [FS, DB] = [writer("fs", "disk"), writer("db", "data")];
const STACK = { resources: [FS, DB, "g: { group: [fs, db] }"] };
const [OLD, NEW] = [{ resources: [writer("old", "x")] }, { resources: [writer("new2", "x")] }];
const RENAMED = ["ended stop old node1", "monitor new2 node1", "start new2 node2"];
const GROUPS = ["g: { group: [fs] }", "h: { group: [db] }"];
const ruledFs = (thing: string): string =>
  `fs: { agent: dummy, params: [ { rule: "#uname eq node1", values: { state: /${thing} } } ] }`;
const promotable = (id: string) => ({
  resources: [
    writer(id, "x"),
    `set: { clone: ${id}, meta: { promotable: true, notify: true } }`,
    DB,
  ],
  order: '{ first: "set:promote", then: "db:start" }',
});

const EDITS: Record<string, [before: Setup, after: Setup, order: string[]]> = {
  "a rename": [OLD, NEW, RENAMED],
  "a replacement": [OLD, { resources: [writer("new2", "y")] }, RENAMED],
  "the removal of a group": [STACK, { resources: [] }, ["ended stop db node1", "stop fs node1"]],
  "the removal of a group's first member": [
    STACK,
    { resources: [DB, "g: { group: [db] }"] },
    ["ended stop db node1", "stop fs node1", "ended stop fs node1", "start db node1"],
  ],
  "the rename of a group's first member": [
    STACK,
    { resources: [writer("mount", "disk"), DB, "g: { group: [mount, db] }"] },
    [
      "ended stop db node1",
      "stop fs node1",
      "ended stop fs node1",
      "monitor mount node1",
      "start db node1",
    ],
  ],
  "a removal that reverses the rest of a group": [
    { resources: [writer("old", "x"), FS, DB, "g: { group: [old, db, fs] }"] },
    STACK,
    [
      "ended stop fs node1",
      "stop db node1",
      "ended stop db node1",
      "stop old node1",
      "start db node1",
    ],
  ],
  "an exchange of names in a group": [
    STACK,
    { resources: [writer("db", "disk"), writer("fs", "data"), "g: { group: [db, fs] }"] },
    [
      "ended stop db node1",
      "stop fs node1",
      "ended stop fs node1",
      "start db node1",
      "start fs node1",
    ],
  ],
  "an exchange of names in two ordered groups": [
    { resources: [FS, DB, ...GROUPS], order: "{ first: g, then: h }" },
    {
      resources: [writer("db", "disk"), writer("fs", "data"), ...GROUPS],
      order: "{ first: h, then: g }",
    },
    ["ended stop db node1", "stop fs node1", "start db node1", "start fs node1"],
  ],
  "a new parameter that reverses a group": [
    STACK,
    { resources: [FS, writer("db", "y"), "g: { group: [db, fs] }"] },
    ["ended stop db node1", "stop fs node1", "start db node1", "start fs node1"],
  ],
  "a new parameter under a rule in a dissolved group": [
    { resources: [ruledFs("disk"), ...STACK.resources.slice(1)] },
    { resources: [ruledFs("y"), DB] },
    ["ended stop db node1", "stop fs node1", "start db node1"],
  ],
  "the removal of resources on two nodes": [
    { resources: [FS, writer("app2", "y")], order: "{ first: fs, then: app2 }" },
    { resources: [] },
    ["ended stop app2 node2", "stop fs node1"],
  ],
  "the rename of a promotable's child": [
    promotable("a"),
    promotable("b"),
    [
      "ended stop db node1",
      "demote a node1",
      "ended stop a node1",
      "monitor b node1",
      "promote b node1",
      "start db node1",
    ],
  ],
  "a parameter that passes to another resource": [
    OLD,
    { resources: [writer("old", "y"), writer("new2", "x")] },
    RENAMED,
  ],
  "a new parameter in a dissolved group": [
    STACK,
    { resources: [writer("fs", "y"), DB] },
    ["ended stop db node1", "stop fs node1", "start db node1"],
  ],
  "the active node becoming a witness": [
    STACK,
    { ...STACK, witness: "node1" },
    ["ended stop db node1", "stop fs node1", "ended stop fs node1", "start fs node2"],
  ],
};

type Run = ReturnType<typeof changeoverCluster>;

const DISTURBANCES: Record<string, (run: Run, after: Setup) => void> = {
  "nothing else": () => {},
  "a change of the DC": ({ cluster }) => dcOf(cluster).upgradeDaemon(500),
  "a restart of the holder's daemon": ({ cluster }) => cluster.hosts[0]!.upgradeDaemon(500),
  "a second edit": ({ apply }, after) =>
    apply({ ...after, resources: [...after.resources, writer("extra", "z")] }),
};

describe.each(Object.entries(DISTURBANCES))("with %s", (_, disturb) => {
  test.each(Object.entries(EDITS))("%s keeps the order", (_, [before, after, order]) => {
    const run = changeoverCluster(before);
    const { changes } = run.apply(after);
    run.cluster.runFor(1_000);
    disturb(run, after);
    run.expectInOrder(order);
    run.cluster.runFor(STOP_MS + 2_000);
    const { transition, resources, fencing } = statusOf(run.cluster);
    expect(transition.state).toBe("idle");
    expect(resources.filter(({ orphan, blocked }) => orphan || blocked)).toEqual([]);
    expect(fencing.history).toEqual([]);
    const stopped = run.events.flatMap((each) => /^stop (\S+)/.exec(each)?.[1] ?? []);
    const shown = changes.filter(({ action }) => ["stop", "move", "restart"].includes(action));
    expect(new Set(stopped)).toEqual(new Set(shown.map(({ resource }) => resource!.split(":")[0])));
  });
});

test("a second change of a parameter does not hide the value that is still in use", () => {
  const { cluster, apply, expectInOrder } = changeoverCluster(OLD);
  for (const thing of ["y", "z"]) apply({ resources: [writer("old", thing), ...NEW.resources] });
  dcOf(cluster).upgradeDaemon(500);
  expectInOrder(RENAMED);
});

test("an unrelated resource recovers during the stop", () => {
  const { cluster, apply, expectInOrder } = changeoverCluster(OLD);
  apply(NEW);
  cluster.hosts[0]!.world.kill("other");
  expectInOrder(["start other node1", ...RENAMED]);
});

test("a removed resource keeps its stop timeout", () => {
  const patient = writer("old", "x", "operations: { stop: { timeout: 77s } }");
  const { cluster, apply } = changeoverCluster({ resources: [patient] });
  const timeouts: number[] = [];
  cluster.hosts[0]!.world.onRun = ({ action, timeoutMs }) => {
    if (action === "stop") timeouts.push(timeoutMs);
  };
  apply({ resources: [] });
  cluster.runFor(1_000);
  expect(timeouts).toEqual([77_000]);
});

test("a stop that fails without fencing blocks only the possible successors", () => {
  const stubborn = writer("old", "x", "operations: { stop: { on-fail: block } }");
  const { cluster, apply, row } = changeoverCluster({ resources: [stubborn] });
  cluster.hosts[0]!.world.faults = (_, __, action) =>
    action === "stop" ? { kind: "fail", rc: 1 } : undefined;
  const replacement = writer("same-edit2", "y");
  apply({ resources: [replacement] });
  apply({ resources: [replacement, ...NEW.resources, writer("unrelated", "z")] });
  cluster.runFor(STOP_MS + 1_000);
  const why = { code: "AWAITS_STOP", resource: "old", node: "node1" };
  for (const id of ["same-edit2", "new2"])
    expect(row(id)).toMatchObject({ nodes: [], blocked: { why } });
  expect(row("unrelated")?.nodes).toEqual(["node1"]);
  cluster.hosts[0]!.world.faults = () => undefined;
  asked(cluster, { method: "cleanup", resource: "old" });
  cluster.runFor(STOP_MS + 2_000);
  expect(row("new2")?.nodes).toEqual(["node2"]);
});

test("a removed resource waits for an unmanaged dependent", () => {
  const { cluster, apply, events, row } = changeoverCluster(STACK);
  apply({ resources: [writer("db", "data", "meta: { is-managed: false }")] });
  cluster.runFor(2_000);
  expect(events.filter((each) => each.startsWith("stop"))).toEqual([]);
  expect(row("fs")?.blocked?.why).toEqual({ code: "AWAITS_STOP", resource: "db", node: "node1" });
  events.length = 0;
  cluster.runFor(5_000);
  expect(events.filter((each) => each.includes(" fs "))).toEqual([]);
  expect(statusOf(cluster).transition.state).toBe("idle");
});

test("a node that left with a removed resource holds back its successor until it returns", () => {
  const properties = "maintenance-mode: true";
  const { cluster, apply, events, expectInOrder } = changeoverCluster(OLD);
  const successor = { resources: [writer("new2", "y")] };
  apply({ ...successor, properties });
  const holder = cluster.hosts[0]!;
  holder.deliver({ kind: "shutdown", mode: "leave" });
  cluster.runFor(5_000);
  apply(successor);
  cluster.runFor(5_000);
  expect(events).not.toContain("start new2 node2");
  const { onRun } = holder.world;
  holder.world.onRun = (command) => {
    onRun(command);
    if (command.resource === "old") holder.world.latencyMin = STOP_MS;
  };
  holder.startDaemon();
  expectInOrder(RENAMED);
});

describe("a new witness", () => {
  test("is fenced if it is lost before it has stopped, also by a new DC", () => {
    const { cluster, apply, events } = changeoverCluster(STACK);
    apply({ ...STACK, witness: "node1" });
    cluster.hosts[0]!.powerOff();
    dcOf(cluster).upgradeDaemon(500);
    expect(cluster.runUntil(() => events.includes("start fs node2"), 60_000)).toBe(true);
    expect(statusOf(cluster).fencing.history).toMatchObject([{ target: "node1" }]);
  });

  test("is not fenced once it runs nothing", () => {
    const { cluster, apply } = changeoverCluster(OLD);
    apply({ ...OLD, witness: "node1" });
    cluster.runFor(STOP_MS + 2_000);
    cluster.hosts[0]!.powerOff();
    cluster.runFor(15_000);
    expect(statusOf(cluster).fencing.history).toEqual([]);
  });
});

test("an edit that drops an order and changes a parameter by a rule stops in the old order", () => {
  const { apply, expectInOrder } = changeoverCluster(STACK);
  const sets =
    '{ rule: "not_defined spare", score: 2, values: { state: /spare } }, { values: { state: /disk } }';
  apply({ resources: [`fs: { agent: dummy, params: [ ${sets} ] }`, DB] });
  expectInOrder(["ended stop db node1", "stop fs node1"]);
});

test("a parameter that a rule changes does not revive an old order", () => {
  const { cluster, apply, events } = changeoverCluster(STACK);
  const sets =
    '{ rule: "defined spare", score: 2, values: { state: /spare } }, { values: { state: /disk } }';
  apply({ resources: [`fs: { agent: dummy, params: [ ${sets} ] }`, DB] });
  for (const { clock } of cluster.hosts) clock.jump(2 * 3_600_000);
  const spare = { name: "spare", value: "1", node: "node1" };
  asked(cluster, { method: "attribute", action: "set", scope: "transient", ...spare });
  cluster.runFor(3 * STOP_MS);
  expect(events.filter((each) => each.startsWith("stop"))).toEqual(["stop fs node1"]);
});

test("a removed resource that keeps running is adopted by its new name, or blocks it", () => {
  const properties = "stop-removed-resources: false";
  const foundByName = (id: string) => `${id}: { agent: dummy, params: { fake: volume } }`;
  const { cluster, apply, row } = changeoverCluster({
    resources: [...OLD.resources, foundByName("first")],
    properties,
  });
  const resources = [writer("adopted", "x"), foundByName("second"), writer("unrelated", "z")];
  apply({ resources, properties });
  cluster.runFor(2_000);
  expect(row("second")).toMatchObject({ nodes: [], blocked: { why: { resource: "first" } } });
  for (const id of ["adopted", "unrelated"])
    expect(row(id)).toMatchObject({ nodes: ["node1"], blocked: null });
  cluster.hosts[0]!.deliver({ kind: "shutdown", mode: "leave" });
  cluster.runFor(3 * STOP_MS);
  expect(cluster.hosts[0]!.world.active().has("first")).toBe(true);
  expect(row("unrelated")).toMatchObject({ nodes: ["node2"] });
  expect(row("second")).toMatchObject({ nodes: [] });
});
