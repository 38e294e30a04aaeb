import { describe, expect, test } from "vitest";
import { findProblems } from "../../src/health/problems.ts";
import type { OverrideKind } from "../../src/model/cluster/cib.ts";
import { type GraceSetup, graceCluster, holderOf, isolate } from "./grace-cluster.ts";
import type { SimulatedCluster } from "./simulated-cluster.ts";
import { asked, dcOf, statusOf } from "./small-cluster.ts";

/** Longer than the guardian and the other nodes wait. */
const AWAY_MS = 8_000;

/** The group `db` of `ip` and `r1` runs on node1, under that override until `end` is called. */
function inMaintenance(kind: OverrideKind, target: string, setup: Partial<GraceSetup> = {}) {
  const { cluster, acts } = graceCluster({ nodes: 3, fencing: "none", ...setup });
  const override = { id: `${kind}:${target}`, kind, target, author: "jo" };
  expect(asked(cluster, { method: "override-set", override })?.ok).toBe(true);
  cluster.runFor(500);
  const end = (): void => {
    expect(asked(cluster, { method: "override-remove", ids: [override.id] })?.ok).toBe(true);
    cluster.runFor(AWAY_MS);
  };
  return { cluster, acts, end };
}

function unmanageGroup(cluster: SimulatedCluster): void {
  const override = { id: "unmanage:db", kind: "unmanage", target: "db", author: "jo" } as const;
  asked(cluster, { method: "override-set", override });
  cluster.runFor(500);
}

function crash(cluster: SimulatedCluster): void {
  cluster.host("node1").crashDaemon();
  cluster.runFor(AWAY_MS);
}

describe.each([
  ["maintenance", "node1"],
  ["unmanage", "db"],
  ["unmanage", "r1"],
] as const)("after %s %s", (kind, target) => {
  test("the group outlives the daemon, starts nowhere else, and is adopted", () => {
    const { cluster, acts, end } = inMaintenance(kind, target);
    crash(cluster);
    end();
    dcOf(cluster).upgradeDaemon(500);
    cluster.runFor(AWAY_MS);
    expect(findProblems(statusOf(cluster))).toContainEqual(
      expect.objectContaining({
        severity: "error",
        help: expect.stringContaining("paceline fence confirm node1"),
      }),
    );
    cluster.host("node1").startDaemon();
    cluster.runFor(AWAY_MS);
    expect(acts).toEqual([]);
    crash(cluster);
    expect(acts).toContain("guardian stops r1 node1");
    expect(holderOf(cluster)?.name).toMatch(/node[23]/);
  });

  test("with fencing, the node is fenced and the group recovers once it is managed", () => {
    const { cluster, acts, end } = inMaintenance(kind, target, { fencing: "devices" });
    crash(cluster);
    end();
    expect(acts[0]).toBe("fence node1");
    expect(holderOf(cluster)).toBeDefined();
  });
});

test("a lost node is fenced once a kept resource is the first to be managed again", () => {
  const resources = "  solo: { agent: dummy, prefer: [node1] }\n";
  const { cluster, acts, end } = inMaintenance("unmanage", "solo", {
    fencing: "devices",
    resources,
  });
  unmanageGroup(cluster);
  crash(cluster);
  expect(acts).toEqual([]);
  end();
  expect(acts.slice(0, 3)).toEqual([
    "fence node1",
    "node1 is off",
    expect.stringMatching(/^start solo/),
  ]);
});

test("maintenance ends while the holder's daemon hangs: the entry stays until it answers", () => {
  const { cluster, acts } = inMaintenance("unmanage", "db");
  cluster.host("node1").blockMain(5_000);
  asked(cluster, { method: "override-remove", ids: ["unmanage:db"] });
  cluster.runFor(300);
  crash(cluster);
  expect(acts).toEqual([]);
});

test("the guardian stops a resource that only depends on one in maintenance", () => {
  const { cluster, acts } = inMaintenance("unmanage", "ip");
  crash(cluster);
  expect(acts).toEqual(["guardian stops r1 node1"]);
});

test("a primary that is kept for a resource in maintenance is not replaced", () => {
  const resources = `  data: { agent: stateful }
  data-set: { clone: data, meta: { promotable: true } }
  gate: { agent: dummy }
constraints:
  colocation: [{ resource: gate, with: "data-set:Promoted" }]
  order: [{ first: "data-set:promote", then: "gate:start" }]
`;
  const { cluster, acts } = graceCluster({ nodes: 3, fencing: "none", resources });
  for (const [at, { name: node }] of cluster.hosts.entries()) {
    const score = { name: "master-data", node, value: `${9 - at}` };
    asked(cluster, { method: "attribute", action: "set", scope: "permanent", ...score });
  }
  cluster.runFor(1_000);
  const override = { id: "unmanage:gate", kind: "unmanage", target: "gate", author: "jo" } as const;
  asked(cluster, { method: "override-set", override });
  cluster.runFor(500);
  crash(cluster);
  asked(cluster, { method: "override-remove", ids: [override.id] });
  cluster.runFor(AWAY_MS);
  const ofData = () => acts.filter((act) => /(mote|stops?) data/.test(act));
  expect(ofData()).toEqual(["promote data node1"]);
  cluster.host("node1").powerOff();
  asked(cluster, { method: "fence", action: "confirm", target: "node1", author: "jo" });
  cluster.runFor(AWAY_MS);
  expect(ofData()).toEqual(["promote data node1", "promote data node2"]);
});

test("maintenance ends just after the holder was cut off: the group waits for a confirmation", () => {
  const { cluster, acts, end } = inMaintenance("unmanage", "db");
  isolate(cluster, "node1");
  end();
  crash(cluster);
  expect(acts).toEqual([]);
  cluster.host("node1").powerOff();
  asked(cluster, { method: "fence", action: "confirm", target: "node1", author: "jo" });
  cluster.runFor(1_000);
  expect(holderOf(cluster)?.name).toMatch(/node[23]/);
});

test("maintenance that the holder never heard of does not protect the group", () => {
  const { cluster, acts } = graceCluster({ nodes: 3, fencing: "none" });
  isolate(cluster, "node1");
  unmanageGroup(cluster);
  crash(cluster);
  expect(acts).toContain("guardian stops r1 node1");
});

test.each([10, 300, 600, 2_000])("a daemon that dies again after %d ms stops nothing", (ms) => {
  const { cluster, acts } = inMaintenance("unmanage", "db");
  crash(cluster);
  cluster.host("node1").startDaemon();
  cluster.runFor(ms);
  crash(cluster);
  expect(acts).toEqual([]);
});

test("a kept resource cannot be renamed while its node is lost", () => {
  const { cluster } = inMaintenance("unmanage", "db");
  crash(cluster);
  const text = dcOf(cluster).definitionText!.replaceAll("r1", "r2");
  expect(asked(cluster, { method: "config-apply", text, author: "jo" })).toMatchObject({
    code: "STILL_ACTIVE",
  });
});

test.each(["none", "devices"] as const)(
  "a kept clone instance counts once, with fencing: %s",
  (fencing) => {
    const resources =
      "  one: { agent: dummy }\n  set: { clone: one, meta: { clone-max: 1 }, prefer: [node1] }\n";
    const { cluster, acts } = inMaintenance("unmanage", "set", { fencing, resources });
    unmanageGroup(cluster);
    crash(cluster);
    expect(acts).toEqual([]);
    const instances = statusOf(cluster).resources.filter(({ resource }) => resource === "one");
    expect(instances.flatMap(({ nodes }) => nodes)).toEqual(["node1"]);
  },
);

test.each([
  ["maintenance", "node1"],
  ["unmanage", "set"],
] as const)("after %s %s, no second instance of a cloned group is promoted", (kind, target) => {
  const resources = `  a: { agent: dummy }
  b: { agent: dummy }
  both: { group: [a, b] }
  set: { clone: both, meta: { promotable: true } }\n`;
  const { cluster, acts } = graceCluster({ nodes: 3, fencing: "none", resources });
  for (const [at, { name: node }] of cluster.hosts.entries()) {
    const score = { name: "master-a", node, value: `${9 - at}` };
    asked(cluster, { method: "attribute", action: "set", scope: "permanent", ...score });
  }
  cluster.runFor(1_000);
  const override = { id: `${kind}:${target}`, kind, target, author: "jo" };
  asked(cluster, { method: "override-set", override });
  cluster.runFor(500);
  crash(cluster);
  asked(cluster, { method: "override-remove", ids: [override.id] });
  cluster.runFor(1_000);
  expect(acts.filter((act) => act.includes("mote"))).toEqual([
    "promote a node1",
    "promote b node1",
  ]);
});

test.each([
  ["maintenance", "node2", "r1"],
  ["unmanage", "job", "r1"],
  ["unmanage", "job", "db"],
] as const)(
  "after %s %s, a node without quorum stops %s, which job depends on",
  (kind, target, first) => {
    const resources = `  job: { agent: dummy, prefer: [node2] }
constraints: { order: [{ first: ${first}, then: job }] }\n`;
    const { cluster, acts } = inMaintenance(kind, target, { resources });
    isolate(cluster, "node1");
    cluster.runFor(AWAY_MS);
    expect(acts.filter((act) => act.includes("r1"))).toEqual([
      "stop r1 node1",
      expect.stringMatching(/^start r1/),
    ]);
  },
);

test("a node without quorum stops r1, although a dependent is left on several absent nodes", () => {
  const resources = `  job: { agent: dummy }
  set: { clone: job, meta: { clone-max: 2 }, prefer: [node2, node3] }
constraints: { order: [{ first: r1, then: set }] }\n`;
  const { cluster, acts } = inMaintenance("unmanage", "set", { resources });
  isolate(cluster, "node1");
  cluster.runFor(AWAY_MS);
  expect(acts.filter((act) => act.includes("r1"))).toEqual([
    "stop r1 node1",
    expect.stringMatching(/^start r1/),
  ]);
});
