import { describe, expect, test } from "vitest";
import type { Checker } from "./checkers/checker.ts";
import { isolate } from "./grace-cluster.ts";
import { profileOf, smallCluster, smallDefinition } from "./small-cluster.ts";

const GROUP = "  g: { group: [fs, ip, db], prefer: [node1] }\n";
const CHAIN = `constraints:
  location: [ { resource: fs, node: node1, score: 1 } ]
  colocation: [ { resource: ip, with: fs }, { resource: db, with: ip } ]
  order: [ { first: fs, then: ip }, { first: ip, then: db } ]\n`;

/** A file system, an address and a database on node1, where the stop of the database hangs. */
function hangingHolder(ties: string, policy = "stop", meta = "", nodes = 3) {
  const acts: string[] = [];
  const watch: Checker = {
    name: "acts",
    onRun: ({ name }, { action, resource, env }) => {
      const isSilent = env["OCF_RESKEY_CRM_meta_announce"] === "cancel";
      if (/start|stop|announce/.test(action) && !isSilent)
        acts.push(`${action} ${resource} ${name}`);
      return undefined;
    },
  };
  const resources = `  fs: { agent: dummy }
  ip: { agent: vip, params: { ip: 10.77.0.100/24 }, meta: { ${meta} } }
  db: { agent: dummy, operations: { stop: { timeout: 60s } } }\n${ties}`;
  const properties = `no-quorum-policy: ${policy}, fencing-enabled: false`;
  const { cluster } = smallCluster(
    1,
    { ...profileOf("calm", nodes), overlapMaxMs: Number.POSITIVE_INFINITY },
    (names) => smallDefinition(names, { resources, properties, fencing: "" }),
    { moreCheckers: [watch] },
  );
  cluster.startAll();
  cluster.runFor(8_000);
  expect(acts).toContain("start db node1");
  acts.length = 0;
  for (const { world } of cluster.hosts) {
    world.faults = (_, id, action) =>
      id === "db" && action === "stop" ? { kind: "hang" } : undefined;
  }
  return { cluster, acts, on: (node: string) => acts.filter((act) => act.endsWith(node)).sort() };
}

describe.each([
  ["a group", GROUP],
  ["constraints", CHAIN],
])("an address that is ordered behind a hanging stop by %s", (_, ties) => {
  test("is released when the grace ends, and the other resources keep their order", () => {
    const { cluster, acts, on } = hangingHolder(ties);
    isolate(cluster, "node1");
    cluster.runFor(3_500);
    expect(acts).toEqual([]);
    cluster.runFor(10_000);
    expect(on("node1")).toEqual(["stop db node1", "stop ip node1"]);
    expect(acts.indexOf("stop ip node1")).toBeLessThan(acts.indexOf("start ip node2"));
  });

  test.each(["node1", "no node"])(
    "stays with its new holder, and nothing else stops, when the former one rejoins and %s is preferred",
    (preferred) => {
      const location =
        preferred === "node1" ? ties : ties.replace(/, prefer: .node1.| {2}location.*\n/, "");
      const { cluster, acts } = hangingHolder(location);
      isolate(cluster, "node1");
      cluster.runFor(8_000);
      expect(acts).toContain("start db node2");
      acts.length = 0;
      cluster.network.healAll();
      cluster.runFor(8_000);
      expect(new Set(acts)).toEqual(new Set(["announce ip node2"]));
      // The stop times out, and succeeds when it is retried.
      for (const { world } of cluster.hosts) world.faults = () => undefined;
      cluster.runFor(90_000);
      expect(acts.filter((act) => /^stop .* node1/.test(act))).toEqual([
        "stop db node1",
        "stop fs node1",
      ]);
      expect(cluster.hosts.map(({ world }) => world.active().size).sort()).toEqual([0, 0, 3]);
    },
  );

  test("has one holder soon after a split under ignore has healed", () => {
    const { cluster, acts } = hangingHolder(ties, "ignore");
    isolate(cluster, "node1");
    cluster.runFor(5_000);
    acts.length = 0;
    cluster.network.healAll();
    cluster.runFor(4_000);
    expect(acts.sort()).toEqual(["announce ip node1", "stop db node2", "stop ip node2"]);
  });
});

test("when the former holder rejoins with its stop still hanging, the new one announces and keeps running", () => {
  const { cluster, acts } = hangingHolder(GROUP.replace("fs, ", ""));
  isolate(cluster, "node1");
  cluster.runFor(6_000);
  const holder = cluster.hosts.find(({ world }) => world.active().has("ip"));
  acts.length = 0;
  cluster.network.healAll();
  cluster.runFor(3_000);
  expect(acts).toEqual([`announce ip ${holder?.name}`]);
});

test.each([
  ["group", "{ group: [db] }"],
  ["clone", "{ clone: db, meta: { clone-max: 1 } }"],
])("a new coordinator keeps the order behind the hanging stop of a %s", (_, whole) => {
  const { cluster, on } = hangingHolder(`  g: ${whole}
constraints:
  location: [ { resource: fs, node: node1, score: 1 } ]
  colocation: [ { resource: g, with: fs } ]
  order: [ { first: fs, then: g } ]\n`);
  isolate(cluster, "node1");
  cluster.runFor(8_000);
  cluster.network.healAll();
  cluster.runFor(5_000);
  expect(on("node1").filter((act) => !act.includes(" ip "))).toEqual(["stop db node1"]);
});

test("every member of a minority releases its addresses", () => {
  const { cluster, on } = hangingHolder(GROUP, "stop", "", 5);
  cluster.network.partition(
    [
      ["node1", "node2"],
      ["node3", "node4", "node5"],
    ],
    cluster.links,
  );
  cluster.runFor(5_000);
  expect(on("node1")).toEqual(["stop db node1", "stop ip node1"]);
});

test.each([
  ["freeze", ""],
  ["stop", "requires: nothing"],
])("under %s, an address with {%s} is neither released nor announced", (policy, meta) => {
  const { cluster, on } = hangingHolder(GROUP, policy, meta);
  isolate(cluster, "node1");
  cluster.runFor(25_000);
  expect(on("node1").filter((act) => act.includes(" ip "))).toEqual([]);
});

test.each([
  ["maintenance", "node1"],
  ["unmanage", "ip"],
  ["unmanage", "g"],
] as const)("after %s %s, the address is neither released nor announced", (kind, target) => {
  const { cluster, on } = hangingHolder(GROUP);
  const override = { id: `${kind}:${target}`, kind, target, author: "ann" };
  cluster.hosts[0]!.request({ method: "override-set", override }, () => {});
  cluster.runFor(500);
  isolate(cluster, "node1");
  cluster.runFor(15_000);
  expect(on("node1").filter((act) => act.includes(" ip "))).toEqual([]);
});
