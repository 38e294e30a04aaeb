import { expect, test } from "vitest";
import { redefine } from "./fence-commands.ts";
import { pagedCluster } from "./paged-cluster.ts";
import { dcOf, smallDefinition, statusOf } from "./small-cluster.ts";

const RESOURCES = `  web: { agent: dummy, prefer: [node3] }
  cache: { agent: dummy }
  caches: { clone: cache }
`;

function running(): ReturnType<typeof pagedCluster> {
  const it = pagedCluster(3, (names) =>
    smallDefinition(names, { resources: RESOURCES, fencing: "" }),
  );
  it.cluster.startAll();
  it.cluster.runFor(30_000);
  return it;
}

type Cluster = ReturnType<typeof running>;

/** Returns the number of failed starts so far. */
function breakStarts(
  { cluster }: Cluster,
  broken: string,
  nodes?: readonly string[],
): () => number {
  let starts = 0;
  for (const { name, world } of cluster.hosts) {
    if (nodes?.includes(name) === false) continue;
    world.faults = (_host, resource, action) => {
      if (action !== "start" || !resource.startsWith(broken)) return undefined;
      starts += 1;
      return { kind: "fail", rc: 1 };
    };
  }
  return () => starts;
}

/** The seconds from `at` to the time since which the resource is reported as stopped. */
function stoppedAfter({ cluster }: Cluster, id: string, at: number): number {
  const row = () =>
    statusOf(cluster).resources.find(({ resource, role }) => resource === id && role === "Stopped");
  expect(cluster.runUntil(() => row() !== undefined, 5_000)).toBe(true);
  return ((row()?.since ?? Number.NaN) - at) / 1_000;
}

const wall = ({ cluster }: Cluster): number => dcOf(cluster).wall();

test.each([
  ["web", undefined, 3],
  ["cache", ["node3"], 1],
])("retries of %s do not move the start of its outage, nor does a new DC", (id, nodes, tries) => {
  const it = running();
  const starts = breakStarts(it, id, nodes);
  const { world } = it.cluster.host("node3");
  const at = wall(it);
  world.kill([...world.active().keys()].find((each) => each.startsWith(id))!);
  it.cluster.runFor(180_000);
  expect(starts()).toBeGreaterThan(tries);
  // The failure lies between two monitors, which are 10 s apart.
  expect(Math.abs(stoppedAfter(it, id, at))).toBeLessThanOrEqual(10);
  dcOf(it.cluster).upgradeDaemon(500);
  it.cluster.runFor(10_000);
  expect(Math.abs(stoppedAfter(it, id, at))).toBeLessThanOrEqual(10);
});

test("a resource that was lost with its node is stopped since then, not since an earlier move", () => {
  const it = running();
  it.override("ban", "web", "node3");
  it.override("ban", "web", "node1");
  it.cluster.runFor(120_000);
  const at = wall(it);
  it.cluster.host("node2").powerOff();
  it.cluster.runFor(60_000);
  expect(Math.abs(stoppedAfter(it, "web", at))).toBeLessThan(1);
});

test("a stop by hand counts from that stop, not from a failure that was recovered", () => {
  const it = running();
  it.cluster.host("node3").world.kill("web");
  it.cluster.runFor(60_000);
  const at = wall(it);
  it.override("stop", "web");
  expect(Math.abs(stoppedAfter(it, "web", at))).toBeLessThan(2);
});

test("a new resource that cannot start was not down before it was defined", () => {
  const it = running();
  breakStarts(it, "late");
  it.cluster.runFor(120_000);
  const at = wall(it);
  redefine(it.cluster, (text) => text.replace("resources:\n", "$&  late: { agent: dummy }\n"));
  it.cluster.runFor(100_000);
  expect(Math.abs(stoppedAfter(it, "late", at))).toBeLessThan(2);
  expect(it.row("late").from).toBeGreaterThanOrEqual(at);
});
