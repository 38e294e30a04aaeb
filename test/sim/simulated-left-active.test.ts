import { describe, expect, test } from "vitest";
import type { OverrideKind } from "../../src/model/cluster/cib.ts";
import type { SimulatedCluster } from "./simulated-cluster.ts";
import type { SimulatedHost } from "./simulated-host.ts";
import {
  asked,
  clusterAtHome,
  dcOf,
  HOME,
  profileOf,
  smallCluster,
  smallDefinition,
  statusOf,
} from "./small-cluster.ts";

/** Longer than anything takes that would start the resource elsewhere. */
const LONG_MS = 30_000;
const OTHERS = ["node2", "node3"];

function set(cluster: SimulatedCluster, kind: OverrideKind, target: string): void {
  const override = { id: `${kind}:${target}`, kind, target, author: "jo" };
  expect(asked(cluster, { method: "override-set", override })).toMatchObject({ ok: true });
  cluster.runFor(2_000);
}

function unset(cluster: SimulatedCluster, kind: OverrideKind, target: string): void {
  const request = { method: "override-remove", ids: [`${kind}:${target}`] } as const;
  expect(asked(cluster, request)).toMatchObject({ ok: true });
}

function leave(cluster: SimulatedCluster, name: string): void {
  const host = cluster.host(name);
  host.deliver({ kind: "shutdown", mode: "leave" });
  expect(cluster.runUntil(() => host.daemon === undefined, 10_000)).toBe(true);
}

/** Where r1 is active in the world, whatever the cluster believes. */
function places(cluster: SimulatedCluster): string[] {
  const runs = (host: SimulatedHost) => host.world.active().size > 0;
  return cluster.hosts.filter(runs).map(({ name }) => name);
}

/** r1 runs at home, where nobody may stop it, and the daemon there has left. */
function leftRunning(kind: OverrideKind, target: string): SimulatedCluster {
  const cluster = clusterAtHome();
  set(cluster, kind, target);
  leave(cluster, HOME);
  cluster.runFor(LONG_MS);
  expect(places(cluster)).toEqual([HOME]);
  return cluster;
}

describe.each([
  ["maintenance", HOME],
  ["unmanage", "r1"],
] as const)("left running under %s of %s", (kind, target) => {
  test("it starts nowhere else, also once it is managed again; status says so", () => {
    const cluster = leftRunning(kind, target);
    expect(statusOf(cluster).resources).toMatchObject([{ id: "r1", nodes: [HOME], blocked: {} }]);
    unset(cluster, kind, target);
    cluster.runFor(LONG_MS);
    expect(places(cluster)).toEqual([HOME]);
    expect(statusOf(cluster).warnings).toContainEqual(
      expect.objectContaining({ code: "LEFT_ACTIVE", values: { node: HOME, resources: ["r1"] } }),
    );
  });

  test("nor by another DC", () => {
    const cluster = leftRunning(kind, target);
    const dc = dcOf(cluster);
    dc.crashDaemon();
    cluster.runFor(1_000);
    dc.startDaemon();
    cluster.runFor(LONG_MS);
    expect(places(cluster)).toEqual([HOME]);
  });

  test("the node comes back: it is adopted", () => {
    const cluster = leftRunning(kind, target);
    cluster.host(HOME).startDaemon();
    cluster.runFor(LONG_MS);
    unset(cluster, kind, target);
    cluster.runFor(LONG_MS);
    expect(places(cluster)).toEqual([HOME]);
    expect(statusOf(cluster).resources).toMatchObject([{ nodes: [HOME], blocked: null }]);
  });

  test("the node boots anew: it runs nothing, and the resource starts without a person", () => {
    const cluster = leftRunning(kind, target);
    if (kind === "unmanage") unset(cluster, kind, target);
    cluster.host(HOME).powerOff();
    cluster.runFor(LONG_MS);
    expect(places(cluster)).toEqual([]);
    cluster.host(HOME).powerOn(1_000);
    expect(cluster.runUntil(() => places(cluster).length === 1, LONG_MS)).toBe(true);
  });

  test("a person confirms that it is off: the resource starts elsewhere", () => {
    const cluster = leftRunning(kind, target);
    if (kind === "unmanage") unset(cluster, kind, target);
    cluster.host(HOME).powerOff();
    const request = { method: "fence", action: "confirm", target: HOME, author: "jo" } as const;
    expect(asked(cluster, request)).toMatchObject({ ok: true });
    expect(cluster.runUntil(() => OTHERS.includes(places(cluster)[0] ?? ""), LONG_MS)).toBe(true);
  });
});

test("others can't tell whether they run it: a failed probe starts nothing beside what was left", () => {
  const cluster = leftRunning("unmanage", "r1");
  unset(cluster, "unmanage", "r1");
  const { world } = dcOf(cluster);
  world.faults = (_, __, action) => (action === "monitor" ? { kind: "fail", rc: 1 } : undefined);
  expect(asked(cluster, { method: "cleanup" })).toMatchObject({ ok: true });
  cluster.runFor(2_000);
  world.faults = () => undefined;
  cluster.runFor(LONG_MS);
  expect(places(cluster)).toEqual([HOME]);
  cluster.host(HOME).startDaemon();
  expect(cluster.runUntil(() => statusOf(cluster).resources[0]?.blocked === null, LONG_MS)).toBe(
    true,
  );
  cluster.runFor(LONG_MS);
  expect(places(cluster)).toHaveLength(1);
});

test("a node that still runs something stays in the definition", () => {
  const cluster = leftRunning("unmanage", "r1");
  const before = cluster.host("node2").definitionText ?? "";
  const text = before.replace(`${HOME}: 10.77.0.1, `, "").replaceAll(HOME, "node2");
  const apply = () => asked(cluster, { method: "config-apply", text, author: "jo" });
  expect(apply()).toMatchObject({ ok: false, code: "NODE_PRESENT" });
  asked(cluster, { method: "fence", action: "confirm", target: HOME, author: "jo" });
  expect(apply()).toMatchObject({ ok: true });
});

test("what still runs on a node that left is not forgotten, nor renamed", () => {
  const cluster = leftRunning("unmanage", "r1");
  const text = (cluster.host("node2").definitionText ?? "").replaceAll("r1", "r2");
  const apply = () => asked(cluster, { method: "config-apply", text, author: "jo" });
  expect(apply()).toMatchObject({ ok: false, code: "STILL_ACTIVE" });
  cluster.host(HOME).startDaemon();
  cluster.runFor(LONG_MS);
  expect(apply()).toMatchObject({ message: expect.stringContaining("needs a restart") });
  unset(cluster, "unmanage", "r1");
  expect(apply()).toMatchObject({ ok: true });
});

test("what was taken out before its node left does not stand in the way of the next definition", () => {
  const cluster = settled(3, "  r1: { agent: dummy }\n  r2: { agent: dummy }\n");
  set(cluster, "maintenance", HOME);
  const before = cluster.host("node2").definitionText ?? "";
  const text = before.replace("  r1: { agent: dummy }\n", "").replaceAll("r1", "r2");
  const apply = (next: string) =>
    asked(cluster, { method: "config-apply", text: next, author: "jo" });
  expect(apply(text)).toMatchObject({ ok: true });
  cluster.runFor(LONG_MS);
  leave(cluster, HOME);
  cluster.runFor(LONG_MS);
  expect(activeOn(cluster, HOME)).toEqual(["r1"]);
  expect(apply(text.replace("score: 100", "score: 50"))).toMatchObject({ ok: true });
});

test("a clone that was left running does not start elsewhere as a primitive", () => {
  const clone = "  set: { clone: r1, meta: { clone-max: 1 } }\n";
  const cluster = settled(3, `  r1: { agent: dummy }\n${clone}`);
  set(cluster, "maintenance", HOME);
  leave(cluster, HOME);
  const text = cluster.host("node2").definitionText!.replace(clone, "");
  expect(asked(cluster, { method: "config-apply", text, author: "jo" })).toMatchObject({
    ok: true,
  });
  cluster.runFor(5_000);
  expect(places(cluster)).toEqual([HOME]);
});

/** A settled cluster of so many nodes with these resources, which begin at home. */
function settled(nodes: number, resources: string): SimulatedCluster {
  const { cluster } = smallCluster(5, profileOf("calm", nodes), (names) =>
    smallDefinition(names, {
      resources,
      properties: "fencing-enabled: false",
      location: `{ resource: r1, node: ${HOME}, score: 100 }`,
      fencing: "",
    }),
  );
  cluster.startAll();
  cluster.runFor(LONG_MS);
  expect(places(cluster)).toContain(HOME);
  return cluster;
}

function activeOn(cluster: SimulatedCluster, name: string): string[] {
  return [...cluster.host(name).world.active().keys()].sort();
}

test("of two nodes one left: the other leads, and starts nothing that still runs there", () => {
  const cluster = settled(2, "  r1: { agent: dummy }\n");
  set(cluster, "maintenance", HOME);
  leave(cluster, HOME);
  unset(cluster, "maintenance", HOME);
  cluster.runFor(LONG_MS);
  expect(places(cluster)).toEqual([HOME]);
  expect(dcOf(cluster).name).toBe("node2");
});

test("a member of a group is not managed: the node leaves at once, and nothing starts beside it", () => {
  const group = "  r1: { agent: dummy }\n  r2: { agent: dummy }\n  web: { group: [r1, r2] }\n";
  const cluster = settled(3, group);
  set(cluster, "unmanage", "r2");
  leave(cluster, HOME);
  cluster.runFor(LONG_MS);
  expect(places(cluster)).toEqual([HOME]);
  expect(activeOn(cluster, HOME)).toEqual(["r1", "r2"]);
});

test.each([OTHERS, [...OTHERS].reverse()])(
  "the whole cluster stops, %s last but one; started again without the last, it serves",
  (...order) => {
    const cluster = settled(3, "  r1: { agent: dummy }\n");
    for (const name of [...order, HOME]) leave(cluster, name);
    for (const name of OTHERS) cluster.host(name).startDaemon();
    expect(cluster.runUntil(() => OTHERS.includes(places(cluster)[0] ?? ""), LONG_MS)).toBe(true);
  },
);

test("two of three leave at once, then the last: what that one left running waits for it", () => {
  const cluster = settled(3, "  r1: { agent: dummy }\n");
  set(cluster, "unmanage", "r1");
  for (const name of OTHERS) cluster.host(name).deliver({ kind: "shutdown", mode: "leave" });
  const areGone = () => OTHERS.every((name) => cluster.host(name).daemon === undefined);
  expect(cluster.runUntil(areGone, 10_000)).toBe(true);
  leave(cluster, HOME);
  for (const name of OTHERS) cluster.host(name).startDaemon();
  cluster.runFor(LONG_MS);
  unset(cluster, "unmanage", "r1");
  cluster.runFor(LONG_MS);
  expect(places(cluster)).toEqual([HOME]);
});

test("one dies, one leaves, then the last: what that one left running waits for it", () => {
  const cluster = settled(3, "  r1: { agent: dummy }\n");
  set(cluster, "unmanage", "r1");
  const [left = "", dead = ""] = OTHERS;
  leave(cluster, left);
  cluster.host(dead).powerOff();
  cluster.runFor(2_000);
  leave(cluster, HOME);
  cluster.host(left).startDaemon();
  cluster.host(dead).powerOn(100);
  cluster.runFor(LONG_MS);
  unset(cluster, "unmanage", "r1");
  cluster.runFor(LONG_MS);
  expect(places(cluster)).toEqual([HOME]);
});

test("an instance of a clone that is not managed counts as one of clone-max", () => {
  const clone = "  r1: { clone: one, meta: { clone-max: 2 } }\n  one: { agent: dummy }\n";
  const cluster = settled(3, clone);
  const before = places(cluster);
  expect(before).toHaveLength(2);
  set(cluster, "unmanage", "r1");
  leave(cluster, HOME);
  unset(cluster, "unmanage", "r1");
  cluster.runFor(LONG_MS);
  expect(places(cluster)).toEqual(before);
});

test.each([
  ["first", [HOME, ...OTHERS]],
  ["last, without quorum", [...OTHERS, HOME]],
])(
  "the whole cluster stops, that node %s; started again without it, the others wait for it",
  (_when, order) => {
    const cluster = settled(3, "  r1: { agent: dummy }\n");
    set(cluster, "unmanage", "r1");
    for (const name of order) leave(cluster, name);
    for (const name of OTHERS) cluster.host(name).startDaemon();
    cluster.runFor(LONG_MS);
    unset(cluster, "unmanage", "r1");
    cluster.runFor(LONG_MS);
    expect(places(cluster)).toEqual([HOME]);
    cluster.host(HOME).startDaemon();
    cluster.runFor(LONG_MS);
    expect(places(cluster)).toEqual([HOME]);
    expect(statusOf(cluster).resources).toMatchObject([{ nodes: [HOME], blocked: null }]);
    // From now on it may be lost again like any other.
    cluster.host(HOME).powerOff();
    expect(cluster.runUntil(() => OTHERS.includes(places(cluster)[0] ?? ""), LONG_MS)).toBe(true);
  },
);
