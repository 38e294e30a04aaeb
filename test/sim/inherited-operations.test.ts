import { describe, expect, test } from "vitest";
import type { OverrideKind } from "../../src/model/cluster/cib.ts";
import type { SimulatedCluster } from "./simulated-cluster.ts";
import { asked, dcOf, profileOf, smallCluster, statusOf } from "./small-cluster.ts";

const SLOW_MS = 15_000;

interface Case {
  /** Resources besides the primitives `a` and `b`, and the order constraint. */
  readonly resources?: string;
  readonly order?: string;
  readonly metaOfA?: string;
  /** With `start`, the resource is stopped beforehand. */
  readonly trigger: readonly [OverrideKind, string];
  readonly slow: string;
  /** The operations that must begin after the slow one has ended, in order. */
  readonly later: readonly string[];
}

const clone = (meta = ""): string => `set: { clone: a, meta: { ${meta} } }`;
const PROMOTED = {
  resources: clone("promotable: true"),
  order: 'first: "set:promote", then: "b:start"',
};
const NOTIFIED = { ...PROMOTED, resources: clone("promotable: true, notify: true") };
const CLONED = { resources: clone(), order: "first: set, then: b" };
const GROUPED = { resources: "set: { group: [a] }", order: "first: set, then: b" };
const MIGRATED = { metaOfA: "allow-migrate: true", trigger: ["standby", "node1"] } as const;
const UP = { trigger: ["start", "set"], later: ["start b node1"] } as const;

const CASES: Record<string, Case> = {
  "a primitive's start": {
    ...UP,
    order: "first: a, then: b",
    trigger: ["start", "a"],
    slow: "start a node1",
  },
  "a start within a group": { ...UP, resources: "set: { group: [a, b] }", slow: "start a node1" },
  "a group's start": { ...UP, ...GROUPED, slow: "start a node1" },
  "a clone's start": { ...UP, ...CLONED, slow: "start a node2" },
  "a start under clone-min": {
    ...UP,
    ...CLONED,
    resources: clone("clone-min: 2"),
    slow: "start a node2",
  },
  "an ordered clone's start": {
    ...UP,
    resources: clone("ordered: true"),
    slow: "start a node1",
    later: ["start a node2"],
  },
  "a start before a promotion": {
    ...UP,
    ...PROMOTED,
    slow: "start a node2",
    later: ["promote a node1", "start b node1"],
  },
  "a promotion": { ...UP, ...PROMOTED, slow: "promote a node1" },
  "a promotion with notifications": {
    ...UP,
    ...NOTIFIED,
    slow: "promote a node1",
    later: ["post-promote a node2", "start b node1"],
  },
  "a start with notifications": {
    ...UP,
    ...NOTIFIED,
    slow: "start a node2",
    later: ["post-start a node1", "promote a node1"],
  },
  "a notification before": {
    ...UP,
    ...NOTIFIED,
    slow: "pre-promote a node2",
    later: ["promote a node1"],
  },
  "a notification after": { ...UP, ...NOTIFIED, slow: "post-promote a node2" },
  "a stop before a demotion": {
    ...PROMOTED,
    trigger: ["standby", "node1"],
    slow: "stop b node1",
    later: ["demote a node1", "promote a node2"],
  },
  "a demotion": {
    ...PROMOTED,
    trigger: ["standby", "node1"],
    slow: "demote a node1",
    later: ["promote a node2", "start b node2"],
  },
  "a clone's stop on another node": {
    ...CLONED,
    order: "first: b, then: set",
    trigger: ["stop", "b"],
    slow: "stop a node2",
    later: ["stop b node1"],
  },
  "a migration on its source": {
    ...MIGRATED,
    order: "first: a, then: b",
    slow: "migrate_to a node1",
    later: ["migrate_from a node2", "stop a node1", "start b node2"],
  },
  "a migration on its target": {
    ...MIGRATED,
    order: "first: a, then: b",
    slow: "migrate_from a node2",
    later: ["stop a node1", "start b node2"],
  },
};

function definitionOf({ resources = "", order, metaOfA = "" }: Case): string {
  const tops = [resources === "" ? "a" : "set", ...(resources.includes("a, b") ? [] : ["b"])];
  const locations = tops.flatMap((id) => [
    `{ resource: ${id}, node: node1, score: 100 }`,
    `{ resource: ${id}, node: node2, score: 50 }`,
  ]);
  return `cluster: sim
nodes:
  node1: { addresses: [10.77.0.1], attributes: { master-a: 20 } }
  node2: { addresses: [10.77.0.2], attributes: { master-a: 10 } }
  node3: { addresses: [10.77.0.3] }
messaging: { transport: unicast, advert-interval: 500ms }
properties: { fencing-enabled: false, symmetric-cluster: false }
defaults: { operation: { timeout: 60s } }
resources:
  a: { agent: dummy, meta: { ${metaOfA} } }
  b: { agent: dummy }
  other: { agent: dummy }
  ${resources}
constraints:
  location: [ { resource: other, node: node2, score: 1 }, ${locations.join(", ")} ]
  order: [ ${order === undefined ? "" : `{ ${order} }`} ]
`;
}

function override(cluster: SimulatedCluster, kind: OverrideKind, target: string): void {
  const wanted = { id: `${kind}:${target}`, kind, target, author: "ann" };
  expect(asked(cluster, { method: "override-set", override: wanted })?.ok).toBe(true);
}

/** Runs until the slow operation has begun under node3 as the DC. `acts` lists the operations from then on. */
function duringSlowOperation(setup: Case, prepare = (_: SimulatedCluster): void => {}) {
  const { cluster } = smallCluster(1, profileOf("calm", 3), () => definitionOf(setup));
  const [kind, target] = setup.trigger;
  cluster.startAll();
  cluster.runFor(12_000);
  prepare(cluster);
  if (kind === "start") override(cluster, "stop", target);
  cluster.runFor(500);
  const acts: string[] = [];
  let hasBegun = false;
  for (const { world, name } of cluster.hosts) {
    world.onRun = ({ action, resource, env }) => {
      const notify = ["type", "operation"].map((part) => env[`OCF_RESKEY_CRM_meta_notify_${part}`]);
      const act = `${action === "notify" ? notify.join("-") : action} ${resource} ${name}`;
      if (hasBegun) acts.push(act);
      world.latencyMin = act === setup.slow && !hasBegun ? SLOW_MS : 2;
      hasBegun ||= act === setup.slow;
    };
  }
  if (setup.slow.startsWith("monitor")) asked(cluster, { method: "cleanup", resource: "a" });
  override(cluster, kind, target);
  expect(cluster.runUntil(() => hasBegun, 3_000)).toBe(true);
  expect(dcOf(cluster).name).toBe("node3");
  return { cluster, acts };
}

const EVENTS: Record<string, (cluster: SimulatedCluster) => void> = {
  leaves: (cluster) => dcOf(cluster).deliver({ kind: "shutdown", mode: "leave" }),
  "loses power": (cluster) => dcOf(cluster).powerOff(),
  restarts: (cluster) => dcOf(cluster).upgradeDaemon(500),
  "plans again": (cluster) => override(cluster, "stop", "other"),
};

describe.each(Object.entries(EVENTS))("when the DC %s", (_, event) => {
  test.each(Object.entries(CASES))("the order behind %s holds", (_, setup) => {
    const { cluster, acts } = duringSlowOperation(setup);
    const later = () => acts.filter((act) => setup.later.includes(act));
    event(cluster);
    cluster.runFor(SLOW_MS - 1_000);
    expect(later()).toEqual([]);
    expect(statusOf(cluster).transition.running).toHaveLength(1);
    cluster.runFor(4_000);
    expect(later()).toEqual(setup.later);
    if (!setup.slow.startsWith("pre-")) expect(acts).not.toContain(setup.slow);
    expect(statusOf(cluster).transition.state).toBe("idle");
  });
});

test.each(["a promotion", "a clone's start"])(
  "a dependent that is enabled during %s waits",
  (name) => {
    const { cluster, acts } = duringSlowOperation(CASES[name]!, (each) =>
      override(each, "stop", "b"),
    );
    override(cluster, "start", "b");
    cluster.runFor(SLOW_MS - 1_000);
    expect(acts).not.toContain("start b node1");
    cluster.runFor(2_000);
    expect(acts).toContain("start b node1");
  },
);

test("a new DC starts nothing before an inherited probe has ended", () => {
  const { cluster, acts } = duringSlowOperation({ ...UP, ...CLONED, slow: "monitor a node2" });
  const starts = () => acts.filter((act) => act.startsWith("start"));
  dcOf(cluster).powerOff();
  cluster.runFor(SLOW_MS - 1_000);
  expect(starts()).toEqual([]);
  cluster.runFor(2_000);
  expect(starts()).toHaveLength(3);
});

test("an unrelated resource does not wait for an inherited operation", () => {
  const { cluster, acts } = duringSlowOperation(CASES["a promotion"]!);
  dcOf(cluster).powerOff();
  cluster.runFor(9_000);
  override(cluster, "stop", "other");
  cluster.runFor(500);
  expect(acts).toContain("stop other node2");
});
