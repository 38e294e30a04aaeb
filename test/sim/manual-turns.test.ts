import { describe, expect, test } from "vitest";
import { typeFence } from "./fence-commands.ts";
import { OutageCluster, type OutageSetup } from "./outage-cluster.ts";

/** node1 serves and goes first. A device cuts the power 6 s after an order. */
function splitPair(forMs: number) {
  const pair = new OutageCluster();
  expect(pair.holders()).toEqual(["node1"]);
  pair.cluster.power.switchingMs = 6_000;
  pair.split();
  pair.cluster.runFor(forMs);
  return { pair, cluster: pair.cluster };
}

test.each([100, 2_000, 6_000])(
  "`fence reboot` on the idle node waits, %i ms into a split",
  (ms) => {
    const { cluster } = splitPair(ms);
    typeFence(cluster, "node2", "reboot", "node1");
    cluster.runFor(40_000);
    expect(cluster.power.cuts).toMatchObject([{ target: "node2" }]);
  },
);

test("without a committed order, `fence reboot` on both nodes cuts the power of one", () => {
  const pair = new OutageCluster();
  const { cluster } = pair;
  const restarted = cluster.host("node2");
  // Slow disks keep the order for the new incarnation from being committed before the split.
  for (const { disk } of cluster.hosts) disk.latencyMin = 1_500;
  restarted.upgradeDaemon(100);
  cluster.runFor(2_500);
  cluster.power.switchingMs = 6_000;
  pair.split();
  cluster.runFor(1_500);
  typeFence(cluster, "node1", "reboot", "node2");
  typeFence(cluster, "node2", "reboot", "node1");
  cluster.runFor(40_000);
  expect(cluster.power.cuts).toMatchObject([{ target: "node2" }]);
});

test("`fence reboot` on the serving node does not wait for the grace period", () => {
  const { cluster } = splitPair(1_000);
  const typedAt = cluster.queue.now;
  expect(typeFence(cluster, "node1", "reboot", "node2")().outcome).toBe("succeeded");
  expect(cluster.power.cuts[0]!.orderedAt - typedAt).toBeLessThan(1_500);
});

test.each(["lasts", "ends"])("a waiting command is carried out once, if the split %s", (how) => {
  const { pair, cluster } = splitPair(1_000);
  cluster.power.refusedCallers = ["node1"];
  const result = typeFence(cluster, "node2", "reboot", "node1");
  cluster.runFor(500);
  if (how === "ends") pair.heal();
  expect(result().outcome).toBe("succeeded");
  cluster.runFor(20_000);
  expect(cluster.power.cuts).toMatchObject([{ target: "node1" }]);
});

test.each([3_000, 6_000])(
  "`fence reboot` waits on a node whose daemon restarted %i ms ago, during the split",
  (ms) => {
    const { cluster } = splitPair(500);
    cluster.host("node2").upgradeDaemon(100);
    cluster.runFor(ms);
    typeFence(cluster, "node2", "reboot", "node1");
    cluster.runFor(40_000);
    expect(cluster.power.cuts).toMatchObject([{ target: "node2" }]);
  },
);

test("a restarted daemon carries the command out if its peer does not fence it", () => {
  const { cluster } = splitPair(500);
  cluster.power.refusedCallers = ["node1"];
  cluster.host("node2").upgradeDaemon(100);
  cluster.runFor(3_000);
  expect(typeFence(cluster, "node2", "reboot", "node1")().outcome).toBe("succeeded");
  expect(cluster.power.cuts).toMatchObject([{ target: "node1" }]);
});

const LOSING_SIDES = [
  ["a pair with an arbiter", { quorum: "arbiter: 10.9.9.9" }],
  ["a pair with a disk", { quorum: "disk: /dev/shared" }],
  ["three nodes", { nodes: 3 }],
] as const;

/** node2 is cut off, and the others have quorum. */
function outvoted(setup: OutageSetup, forMs: number) {
  const nodes = new OutageCluster(setup);
  expect(nodes.holders()).toEqual(["node1"]);
  nodes.cluster.power.switchingMs = 6_000;
  nodes.split(["node2"], setup.nodes === 3 ? ["node1", "node3"] : ["node1"]);
  nodes.cluster.runFor(forMs);
  return nodes.cluster;
}

describe.each(LOSING_SIDES)("`fence reboot` on the side without quorum of %s", (_, setup) => {
  test.each([2_000, 6_000])("lets the other side go first, %i ms into the split", (ms) => {
    const cluster = outvoted(setup, ms);
    typeFence(cluster, "node2", "reboot", "node1");
    cluster.runFor(40_000);
    expect(cluster.power.cuts).toMatchObject([{ target: "node2" }]);
  });

  test("also waits if the daemon has restarted during the split", () => {
    const cluster = outvoted(setup, 500);
    cluster.host("node2").upgradeDaemon(100);
    cluster.runFor(5_000);
    typeFence(cluster, "node2", "reboot", "node1");
    cluster.runFor(40_000);
    expect(cluster.power.cuts).toMatchObject([{ target: "node2" }]);
  });

  test("is carried out if the other side does not fence it", () => {
    const cluster = outvoted(setup, 2_000);
    cluster.power.refusedCallers = ["node1", "node3"];
    expect(typeFence(cluster, "node2", "reboot", "node1")().outcome).toBe("succeeded");
    expect(cluster.power.cuts).toMatchObject([{ target: "node1" }]);
  });
});

test("the time limit for the command includes that wait", () => {
  const nodes = new OutageCluster({ nodes: 3 });
  const before = nodes.status("node2").fencing.limitMs!;
  nodes.split(["node2"], ["node1", "node3"]);
  nodes.cluster.runFor(2_000);
  expect(nodes.status("node2").fencing.limitMs! - before).toBeGreaterThanOrEqual(59_000);
});
