import { describe, expect, test } from "vitest";
import { findProblems } from "../../src/health/problems.ts";
import type { AgentCommand } from "../../src/model/agents/operation.ts";
import { type GraceSetup, graceCluster, graceDefinition, isolate } from "./grace-cluster.ts";
import { asked, dcOf, statusOf } from "./small-cluster.ts";

const NODES = ["node1", "node2", "node3"];

function route(device: string, id = "route", more = "prefer: [node1]"): string {
  return `  ${id}: { agent: ocf:heartbeat:Route, params: { device: ${device} }, ${more} }\n`;
}

/** A running cluster. The actions in `failing` fail for the device `eht0`. */
function site(fencing: GraceSetup["fencing"] = "devices", actions = ["start", "stop"]) {
  const { cluster, acts } = graceCluster({ nodes: 3, fencing });
  const failing = new Set(actions);
  for (const { world } of cluster.hosts) {
    const { onRun } = world;
    let last: AgentCommand;
    world.onRun = (command) => {
      last = command;
      onRun(command);
    };
    world.faults = () =>
      last.params["device"] === "eht0" && failing.has(last.action)
        ? { kind: "fail", rc: 1 }
        : undefined;
  }
  const run = (request: Parameters<typeof asked>[1]): void => {
    expect(asked(cluster, request)).toMatchObject({ ok: true });
    cluster.runFor(2_000);
  };
  const apply = (resources: string): void => {
    const text = graceDefinition(NODES, { nodes: 3, fencing, resources });
    run({ method: "config-apply", text, author: "jo" });
  };
  const blocks = () =>
    statusOf(cluster).resources.flatMap(({ resource, blocked }) =>
      blocked?.why?.code === "NEVER_RAN"
        ? blocked.why.blocks.map((each) => ({ ...each, resource }))
        : [],
    );
  return {
    ...{ cluster, acts, failing, run, apply },
    blocked: () => blocks().map(({ resource, node }) => `${resource} ${node}`),
    confirm: (only?: string) =>
      run({
        method: "confirm-stopped",
        ids: blocks().flatMap(({ id, node }) => ((only ?? node) === node ? id : [])),
        author: "jo",
      }),
    holders: (id: string) => NODES.filter((name) => cluster.host(name).world.active().has(id)),
    /** The fencings and resets, and the starts of routes. */
    harm: () => acts.filter((act) => /^fence|is off$|^start route/.test(act)),
  };
}

function blockedSite(fencing?: GraceSetup["fencing"], resources = route("eht0")) {
  const it = site(fencing);
  it.apply(resources);
  expect(it.harm()).toEqual(["start route node1"]);
  expect(it.blocked()).toEqual(["route node1"]);
  it.acts.length = 0;
  return it;
}

test.each(["devices", "watchdog", "none"] as const)(
  "with fencing by %s, a block outlasts cleanup, retries, restarts and a correction",
  (fencing) => {
    const typo = route("eht0", "route", "prefer: [node1], meta: { failure-timeout: 3s }");
    const { cluster, run, apply, ...it } = blockedSite(fencing, typo);
    run({ method: "cleanup" });
    expect(it.acts).toContain("stop route node1");
    for (const host of [dcOf(cluster), cluster.host("node1")]) {
      host.upgradeDaemon(500);
      cluster.runFor(8_000);
    }
    apply(route("eth0"));
    expect(new Set(it.acts)).toEqual(new Set(["stop route node1"]));
    expect(it.acts.length).toBeLessThan(10);
    expect(findProblems(statusOf(cluster)).map(({ help }) => help)).toContainEqual(
      expect.stringContaining("node1, then: paceline resource confirm-stopped route"),
    );
    it.confirm();
    expect(it.holders("route")).toEqual(["node1"]);
    expect(it.harm()).toEqual(["start route node1"]);
  },
);

test("a failed probe and stop block all nodes, also after a whole outage", () => {
  const { cluster, ...it } = site("devices", ["monitor", "start", "stop"]);
  it.apply(route("eht0"));
  // A blocked stop is retried.
  expect(new Set(it.acts)).toEqual(new Set(NODES.map((node) => `stop route ${node}`)));
  for (const host of cluster.hosts) host.powerOff();
  it.acts.length = 0;
  for (const host of cluster.hosts) host.powerOn(500);
  cluster.runFor(10_000);
  expect(it.harm()).toEqual([]);
  expect(it.blocked()).toHaveLength(3);
  it.apply(route("eth0"));
  it.confirm();
  expect(it.holders("route")).toEqual(["node1"]);
});

test("a typo in an edit of a running resource blocks it", () => {
  const it = site();
  it.apply(route("eth0"));
  it.apply(route("eht0"));
  expect(it.harm()).toEqual(["start route node1", "start route node1"]);
  expect(it.blocked()).toEqual(["route node1"]);
});

test("a successful retry of the stop ends the block, but none runs during maintenance", () => {
  const { cluster, run, ...it } = blockedSite();
  const override = {
    id: "unmanage:route",
    kind: "unmanage",
    target: "route",
    author: "jo",
  } as const;
  run({ method: "override-set", override });
  it.failing.clear();
  run({ method: "cleanup" });
  cluster.runFor(15_000);
  expect(it.blocked()).toEqual(["route node1"]);
  run({ method: "override-remove", ids: [override.id] });
  expect(cluster.runUntil(() => it.holders("route").length > 0, 60_000)).toBe(true);
  expect(it.harm()).toEqual(["start route node1"]);
});

test("the block follows renames and outlasts a removal, which holds back nothing else", () => {
  const { apply, ...it } = blockedSite();
  apply(route("eht0", "route2"));
  apply(route("eth0", "route3"));
  expect(it.blocked()).toEqual(["route3 node1"]);
  apply("  web: { agent: dummy }\n");
  expect(it.holders("web")).toHaveLength(1);
  expect(it.blocked()).toEqual(["route node1"]);
  apply(route("eth1", "other") + route("eht0", "route4"));
  expect(it.holders("other")).toHaveLength(1);
  apply("");
  it.confirm();
  expect(it.harm()).toEqual([]);
  expect(findProblems(statusOf(it.cluster)).filter(({ rows }) => rows)).toEqual([]);
});

const MEMBERS = `  a: { agent: dummy }\n  z: { agent: dummy }\n${route("eht0", "route", "")}`;
const GROUP = `${MEMBERS}  g: { group: [a, route, z], prefer: [node1] }\n`;

test("in a cloned group, earlier members run and later ones wait", () => {
  const it = site();
  const clone = `${MEMBERS}  g: { group: [a, route, z] }\n  all: { clone: g }\n`;
  it.apply(clone);
  // The first block also prevents the starts that have not begun.
  expect(it.blocked()).not.toEqual([]);
  expect(it.harm().sort()).toEqual(
    it
      .blocked()
      .map((each) => `start ${each}`)
      .sort(),
  );
  expect([it.holders("a"), it.holders("z")]).toEqual([NODES, []]);
  it.apply(clone.replace("eht0", "eth0"));
  it.confirm();
  expect(it.holders("z")).toEqual(NODES);
});

test("a clone that is rolled back returns on each node that is confirmed", () => {
  const it = site();
  for (const device of ["eth0", "eht0", "eth0"])
    it.apply(`${route(device, "route", "")}  all: { clone: route }\n`);
  expect(it.blocked()).toHaveLength(3);
  it.confirm("node2");
  expect(it.holders("route")).toEqual(["node2"]);
});

describe("a node with a block in a group", () => {
  test("is not reset by its watchdog, and the block holds while it is cut off", () => {
    const { cluster, ...it } = blockedSite("watchdog", GROUP);
    expect([it.holders("a"), it.holders("z")]).toEqual([["node1"], []]);
    isolate(cluster, "node1");
    cluster.runFor(20_000);
    expect(it.holders("a")).toEqual([expect.stringMatching(/node[23]/)]);
    cluster.network.healAll();
    cluster.runFor(12_000);
    expect(it.harm()).toEqual([]);
    expect(it.blocked()).toEqual(["route node1"]);
  });

  test.each(["devices", "watchdog"] as const)("leaves cleanly with fencing by %s", (fencing) => {
    const { cluster, ...it } = blockedSite(fencing, GROUP);
    cluster.host("node1").deliver({ kind: "shutdown", mode: "leave" });
    cluster.runFor(16_000);
    expect(statusOf(cluster).nodes[0]?.state).toBe("offline");
    it.apply(GROUP.replace("eht0", "eth0"));
    expect(it.harm()).toEqual([]);
    it.confirm();
    expect(it.holders("z")).toHaveLength(1);
  });

  test.each([
    { goes: "leaves", ends: "confirm-stopped" },
    { goes: "leaves", ends: "fence confirm" },
    { goes: "is cut off", ends: "fence confirm" },
  ])("and that $goes cannot be removed before $ends", ({ goes, ends }) => {
    const { cluster, ...it } = blockedSite("watchdog", GROUP);
    const resources = GROUP.replace("eht0", "eth0");
    it.apply(resources);
    if (goes === "leaves") cluster.host("node1").deliver({ kind: "shutdown", mode: "leave" });
    else isolate(cluster, "node1");
    cluster.runFor(20_000);
    const text = graceDefinition(NODES, { nodes: 3, fencing: "watchdog", resources });
    const rename = {
      method: "config-apply",
      text: text.replaceAll("node1", "node4"),
      author: "jo",
    } as const;
    expect(asked(cluster, rename)).toMatchObject({
      code: "NODE_PRESENT",
      hint: expect.stringContaining("paceline resource confirm-stopped route --node node1"),
    });
    expect(statusOf(cluster).nodes[0]?.mayStillRun).toEqual(["route"]);
    if (ends === "confirm-stopped") it.confirm();
    else it.run({ method: "fence", action: "confirm", target: "node1", author: "jo" });
    it.run(rename);
  });

  test("loses the block when a device fences it", () => {
    const { cluster, ...it } = blockedSite("devices", GROUP);
    it.apply(GROUP.replace("eht0", "eth0"));
    isolate(cluster, "node1");
    expect(cluster.runUntil(() => it.holders("z").length > 0, 20_000)).toBe(true);
    expect(it.harm()[0]).toBe("fence node1");
  });
});

describe("a failed stop still fences", () => {
  test("with on-fail: fence", () => {
    const it = site();
    it.apply(route("eht0", "route", "prefer: [node1], operations: { stop: { on-fail: fence } }"));
    expect(it.acts).toContain("fence node1");
  });

  test("after the first start has succeeded", () => {
    const it = site("devices", ["stop"]);
    it.apply(route("eht0"));
    it.apply("");
    expect(it.acts).toContain("fence node1");
  });

  test.each(["start", "monitor"])("after a whole outage and a failed %s", (action) => {
    const { cluster, ...it } = site("devices", []);
    it.apply(route("eht0"));
    for (const host of cluster.hosts) host.powerOff();
    it.failing.add(action).add("stop");
    for (const host of cluster.hosts) host.powerOn(500);
    const isFenced = () => it.acts.some((act) => act.startsWith("fence"));
    expect(cluster.runUntil(isFenced, 15_000)).toBe(true);
    expect(it.acts).toContain("stop route node1");
  });
});
