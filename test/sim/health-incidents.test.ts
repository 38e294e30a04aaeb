import { expect, test } from "vitest";
import { HOST_WARNINGS, writeHostWarnings } from "../../src/health/host-warnings.ts";
import { warning } from "../../src/health/warning.ts";
import { addressConflictName } from "../../src/model/network/announcement.ts";
import { redefine } from "./fence-commands.ts";
import { pagedCluster } from "./paged-cluster.ts";
import { dcOf, smallDefinition, statusOf } from "./small-cluster.ts";

const RESOURCES = `  web: { agent: dummy, prefer: [node3], operations: { monitor: { interval: 1s } }, meta: { migration-threshold: INFINITY } }
  db: { agent: stateful }
  db-set: { clone: db, meta: { promotable: true } }
`;
const LOCATION = '{ resource: web, rule: "defined broken", score: -INFINITY }';
const CONFLICT = addressConflictName("web");

const define = (names: readonly string[]) =>
  smallDefinition(names, { resources: RESOURCES, location: LOCATION, fencing: "" }).replace(
    "200ms",
    "500ms",
  );

/** The primary and web run on node3. No replica has a promotion score. */
function running() {
  const it = pagedCluster(3, define);
  it.cluster.startAll();
  it.cluster.runFor(10_000);
  it.setAttribute("node3", "master-db", "10");
  expect(it.codes()).toEqual(["FENCING_NOT_CHOSEN", "FAILOVER_GAP"]);
  expect(it.pages).toEqual([]);
  return it;
}

type Cluster = ReturnType<typeof running>;

test.each([
  {
    name: "the primary's node is lost",
    resource: "db",
    fail: ({ cluster }: Cluster) => {
      cluster.host("node3").powerOff();
      cluster.host("node3").powerOn(8_000);
    },
    repair: (it: Cluster) => it.setAttribute("node2", "master-db", "10"),
  },
  {
    name: "the primary loses its score",
    resource: "db",
    fail: (it: Cluster) => it.setAttribute("node3", "master-db"),
    repair: (it: Cluster) => it.setAttribute("node3", "master-db", "10"),
  },
  {
    name: "another host answers for the address",
    resource: "web",
    fail: (it: Cluster) => it.setAttribute("node3", CONFLICT, "10.0.0.100 02:00:00:00:00:01"),
    repair: (it: Cluster) => it.setAttribute("node3", CONFLICT),
  },
  {
    name: "a rule bans every node",
    resource: "web",
    fail: (it: Cluster) => it.cluster.hosts.map(({ name }) => it.setAttribute(name, "broken", "1")),
    repair: (it: Cluster) => it.setAttribute("node3", "broken"),
  },
])(
  "$name: it pages, outlasts the DC, and counts until the repair",
  ({ resource, fail, repair }) => {
    const it = running();
    fail(it);
    it.cluster.runFor(15_000);
    expect(it.turns()).toEqual(["fault", "open"]);
    expect(dcOf(it.cluster).name).toBe("node1");
    dcOf(it.cluster).powerOff();
    it.cluster.runFor(15_000);
    expect(it.turns()).not.toContain("resolved");
    expect(it.row(resource).downMs).toBeGreaterThan(30_000);
    repair(it);
    const resolved = it.pages.filter(({ ends }) => ends).map(({ incident }) => incident);
    expect(new Set(resolved)).toEqual(new Set(it.pages.map(({ incident }) => incident)));
    it.cluster.runFor(10_000);
    expect(it.row(resource)).toMatchObject({ outages: 1, plannedMs: 0 });
    expect(it.row(resource).downMs).toBeLessThan(32_000);
    expect(it.report().incidents.at(-1)?.resolvedMs).toBeGreaterThan(30_000);
  },
);

test("a conflict stays open until the next holder has had time to probe", () => {
  const it = running();
  it.setAttribute("node3", CONFLICT, "10.0.0.100 02:00:00:00:00:01");
  it.override("ban", "web", "node3");
  expect(it.codes()).not.toContain("ADDRESS_CONFLICT");
  expect(it.turns()).toEqual(["fault", "open"]);
  it.cluster.runFor(8_000);
  expect(it.turns()).toEqual(["fault", "open", "resolved"]);
});

test("of two outages, the first repair ends its downtime but not the page", () => {
  const it = running();
  it.setAttribute("node3", CONFLICT, "10.0.0.100 02:00:00:00:00:01");
  it.setAttribute("node3", "master-db");
  it.setAttribute("node3", CONFLICT);
  it.cluster.runFor(10_000);
  expect(it.turns()).toEqual(["fault", "open", "fault", "open"]);
  expect(it.row("web").downMs).toBeCloseTo(2_000, -3);
  expect(it.row("db").downMs).toBeCloseTo(12_000, -3);
});

test("slow moves, standby of every node and a clean shutdown page nobody", () => {
  const it = running();
  for (const name of ["node1", "node2"]) it.setAttribute(name, "master-db", "5");
  for (const { world } of it.cluster.hosts) world.latencyMin = 12_000;
  it.override("standby", "node3");
  it.cluster.runFor(90_000);
  for (const { world } of it.cluster.hosts) world.latencyMin = 2;
  for (const name of ["node1", "node2"]) it.override("standby", name);
  it.cluster.runFor(60_000);
  expect(it.codes()).toContain("NOT_RUNNING");
  expect(it.row("web").downMs + it.row("db").downMs).toBe(0);
  for (const name of ["node1", "node2"]) {
    it.cluster.host(name).deliver({ kind: "shutdown", mode: "leave" });
    it.cluster.runFor(50_000);
  }
  expect(it.pages).toEqual([]);
});

test("a standby that leaves no primary pages after 30 s", () => {
  const it = running();
  it.override("standby", "node3");
  expect(it.pages).toEqual([]);
  it.cluster.runFor(40_000);
  expect(it.pages[0]?.message).toBe("no instance of db-set is promoted");
  expect(it.row("db").downMs).toBeGreaterThan(42_000);
});

test("an old standby does not excuse a new outage", () => {
  const it = running();
  it.override("standby", "node1");
  for (const name of ["node2", "node3"]) it.setAttribute(name, "broken", "1");
  expect(it.turns()).toEqual(["fault", "open"]);
});

test("an edit that leaves a resource nowhere pages, and maintenance does not resolve that", () => {
  const it = running();
  it.override("standby", "node1");
  redefine(it.cluster, (text) => text.replace("defined broken", "not_defined typo"));
  it.cluster.runFor(30_000);
  it.override("unmanage", "web");
  expect(it.turns()).toEqual(["fault", "open"]);
  it.override("stop", "web");
  expect(it.turns().at(-1)).toBe("resolved");
});

test("the survivor of a pair that ignores quorum reports the missing primary", () => {
  const it = pagedCluster(
    2,
    (names) => `${define(names).replace("node3", "node1")}properties: { no-quorum-policy: ignore }`,
  );
  it.cluster.startAll();
  it.cluster.runFor(10_000);
  it.setAttribute("node2", "master-db", "10");
  it.cluster.host("node2").powerOff();
  it.cluster.runFor(15_000);
  expect(it.turns()).toEqual(["fault", "open"]);
});

test("a primary that needs its last replica is a gap, and then an outage", () => {
  const it = running();
  const withoutNode2 = () => statusOf(it.cluster).nodeLosses![1]!.gaps.map(({ reason }) => reason);
  it.setAttribute("node3", "paceline-replication-db", "state=primary commits=confirmed");
  expect(withoutNode2()).toEqual([]);
  it.override("standby", "node1");
  expect(withoutNode2()).toEqual(["commits would wait for a replica"]);
  it.setAttribute("node3", "paceline-replication-db", "state=primary commits=blocked");
  it.setAttribute("node3", "paceline-problem-db", "commits wait");
  it.cluster.runFor(32_000);
  expect(it.pages[0]?.message).toBe("db on node3: commits wait");
  expect(it.row("db").downMs).toBeGreaterThan(30_000);
});

test("the agents' election of a primary is part of the failover", () => {
  const it = running();
  it.setAttribute("node2", "paceline-replication-db", "state=following");
  it.cluster.host("node3").powerOff();
  it.cluster.runFor(9_000);
  it.setAttribute("node2", "master-db", "10");
  expect(it.turns()).toEqual(["fault", "resolved"]);
});

test("a node that boots alone pages once, and the page ends when the cluster serves", () => {
  const it = pagedCluster(3, define);
  it.cluster.host("node3").startDaemon();
  it.cluster.runFor(120_000);
  expect(it.turns().filter((turn) => turn !== "open")).toEqual(["fault"]);
  it.cluster.host("node1").startDaemon();
  it.cluster.runFor(15_000);
  expect(it.turns()).not.toContain("resolved");
  it.setAttribute("node3", "master-db", "10");
  expect(it.turns().at(-1)).toBe("resolved");
});

test("a flapping resource keeps one incident open, which does not hide another fault", () => {
  const it = running();
  const flap = (times: number) => {
    for (let i = 0; i < times; i++) {
      it.cluster.host("node3").world.kill("web");
      it.cluster.runFor(3_000);
    }
  };
  flap(12);
  expect(it.turns()).toEqual(["fault", "resolved", "fault", "resolved", "fault", "open"]);
  expect(it.report().incidents.map(({ repeats }) => repeats)).toEqual([9, 0, 0]);
  expect(it.row("web").outages).toBe(12);
  it.cluster.host("node2").powerOff();
  flap(3);
  expect(it.pages.map(({ message }) => message)).toContain("last heartbeat of node2");
  it.cluster.runFor(20_000);
  expect(it.turns().at(-1)).toBe("resolved");
});

test("a node's local problem reaches the DC, causes no plan, and ends with the node", () => {
  const it = running();
  const { id } = statusOf(it.cluster).transition;
  it.setAttribute("node1", HOST_WARNINGS, "[not JSON");
  it.setAttribute(
    "node2",
    HOST_WARNINGS,
    writeHostWarnings([warning("HELPER_LOST", { node: "node2", detail: "gone" })]),
  );
  expect(it.codes()[0]).toBe("HELPER_LOST");
  expect(statusOf(it.cluster).transition.id).toBe(id);
  it.cluster.host("node2").powerOff();
  it.cluster.runFor(8_000);
  expect(it.codes()).not.toContain("HELPER_LOST");
});
