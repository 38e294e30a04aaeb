import { describe, expect, test } from "vitest";
import { LAST_CHANGE_KEY } from "../../src/model/cluster/last-change.ts";
import type { ControlReply, ControlRequest } from "../../src/model/reports/control.ts";
import type { StatusReport } from "../../src/model/reports/status-report.ts";
import type { SimulatedCluster } from "./simulated-cluster.ts";
import type { SimulatedHost } from "./simulated-host.ts";
import {
  asked,
  busyHostOf,
  dcOf,
  profileOf,
  smallCluster,
  smallDefinition,
} from "./small-cluster.ts";

const STOP = { id: "stop:r1", kind: "stop", target: "r1", author: "ann" } as const;
const RECOVER = { method: "recover", author: "ann" } as const;
const WAIT = expect.objectContaining({
  code: "STATE_LOST",
  hint: expect.stringContaining("paceline node recover"),
});

let cluster: SimulatedCluster;

function start(size: number, properties = "fencing-enabled: false", quorum = "") {
  const resources = "  r1: { agent: dummy, meta: { harmless-twice: true } }\n";
  const built = smallCluster(
    3,
    profileOf("calm", size),
    (names) =>
      `quorum: { ${quorum} }\n${smallDefinition(names, { properties, resources, fencing: "" })}`,
  );
  cluster = built.cluster;
  cluster.startAll();
  expect(startsResource()).toBe(true);
  cluster.runFor(5_000);
  return cluster.hosts as [SimulatedHost, SimulatedHost, SimulatedHost, ...SimulatedHost[]];
}

/** Stops the resource by hand, cuts all power, and destroys the journals of `damaged`. */
function stopAndDamage(damaged: readonly SimulatedHost[]): void {
  cluster.runFor(10_000);
  expect(asked(cluster, { method: "override-set", override: STOP })?.ok).toBe(true);
  cluster.runFor(1_000);
  damage(damaged);
}

function damage(damaged: readonly SimulatedHost[]): void {
  for (const host of cluster.hosts) host.powerOff();
  for (const host of damaged) {
    host.loseDisk(new Map([...host.disk.contents()].filter(([key]) => key === LAST_CHANGE_KEY)));
  }
}

/** Boots the hosts, and checks that the resource does not start. */
function boot(...hosts: SimulatedHost[]): void {
  for (const { name } of hosts) cluster.power.pressButton(name, 10);
  expect(startsResource()).toBe(false);
}

function startsResource(): boolean {
  return cluster.runUntil(() => busyHostOf(cluster) !== undefined, 20_000);
}

function ask(host: SimulatedHost, request: ControlRequest): ControlReply | undefined {
  const replies: ControlReply[] = [];
  host.request(request, (reply) => replies.push(reply));
  cluster.runUntil(() => replies.length > 0, 5_000, 10);
  return replies[0];
}

function errorsOn(host: SimulatedHost) {
  const { result } = ask(host, { method: "status" }) as { result: StatusReport };
  return result.warnings.filter(({ severity }) => severity === "error");
}

function expectRestored(hosts = cluster.hosts): void {
  for (const host of hosts) {
    expect(cluster.observe(host)?.cib?.overrides).toMatchObject([STOP]);
    expect(errorsOn(host)).toEqual([]);
  }
}

describe("nodes with damaged state", () => {
  test.each([
    [3, 1],
    [4, 1],
    [5, 1],
    [5, 2],
  ])("in a cluster of %i wait for the %i intact, also after a second restart", (size, count) => {
    const hosts = start(size);
    const damaged = hosts.slice(count);
    stopAndDamage(damaged);
    boot(...damaged);
    for (const host of damaged) host.powerOff();
    boot(...damaged);
    for (const host of damaged) expect(errorsOn(host)).toContainEqual(WAIT);
    boot(...hosts.slice(0, count));
    expectRestored();
    // The restored nodes vote again.
    hosts[0].powerOff();
    boot();
    expectRestored(hosts.slice(1));
  });

  test.each([2, 3])("in a cluster of %i refuse an intact node that missed the change", (size) => {
    const [stale, ...damaged] = start(size, "no-quorum-policy: stop");
    stale.deliver({ kind: "shutdown", mode: "leave" });
    stopAndDamage(damaged);
    boot(...cluster.hosts);
    for (const host of cluster.hosts) expect(errorsOn(host)).toContainEqual(WAIT);
    cluster.foundAnew();
    expect(ask(damaged[0], RECOVER)?.ok).toBe(true);
    expect(startsResource()).toBe(true);
    expect(cluster.trace.lines().filter((line) => line.includes("cluster-founded"))).toHaveLength(
      1,
    );
  });

  test("wait for an absent voter, until an operator continues without it", () => {
    const [intact, damaged] = start(3);
    stopAndDamage([damaged]);
    boot(intact, damaged);
    expect(errorsOn(intact)).toContainEqual(WAIT);
    expect(ask(intact, RECOVER)?.ok).toBe(true);
    boot();
    expectRestored([intact, damaged]);
    expect(ask(intact, RECOVER)).toMatchObject({ code: "NOT_WAITING" });
  });

  test("found a new cluster only on request, and report a survivor of the old one", () => {
    const [survivor, ...damaged] = start(3);
    stopAndDamage(damaged);
    boot(...damaged);
    cluster.foundAnew();
    expect(ask(damaged[0], RECOVER)?.ok).toBe(true);
    expect(startsResource()).toBe(true);
    cluster.foundAnew();
    cluster.power.pressButton(survivor.name, 10);
    cluster.runFor(10_000);
    for (const host of cluster.hosts) {
      expect(errorsOn(host).map(({ code }) => code)).toContain("STATE_CONFLICT");
    }
  });

  test("start nothing alone with no-quorum-policy: ignore", () => {
    const [, damaged] = start(2, "no-quorum-policy: ignore");
    stopAndDamage([damaged]);
    boot(damaged);
    expect(errorsOn(damaged)).toContainEqual(WAIT);
    expect(ask(damaged, RECOVER)?.ok).toBe(true);
    expect(startsResource()).toBe(true);
  });
});

describe("an agent's record", () => {
  const READ = { method: "record", name: "db" } as const;
  const write = (expected: string, value: string) =>
    expect(asked(cluster, { ...READ, swap: { expected, value } })?.ok).toBe(true);

  function recoverOn(host: SimulatedHost) {
    cluster.runFor(10_000);
    cluster.foundAnew();
    expect(ask(host, RECOVER)?.ok).toBe(true);
    cluster.runFor(5_000);
    return (ask(host, READ) as { result: unknown }).result;
  }

  /** The first node has missed the last change of the record, and the others are damaged. */
  function withStaleSurvivor() {
    const [stale, ...damaged] = start(3);
    write("", "old");
    stale.deliver({ kind: "shutdown", mode: "leave" });
    cluster.runFor(5_000);
    write("old", "new");
    damage(damaged);
    return { stale, damaged };
  }

  test.each([0, 1])("is outdated after a recovery on node %i that loses a change", (at) => {
    withStaleSurvivor();
    boot(...cluster.hosts);
    expect(recoverOn(cluster.hosts[at]!)).toEqual({ value: "old", isOutdated: true, nodes: [] });
  });

  test("is outdated if an emptied node cannot tell what an absent one has", () => {
    const { stale, damaged } = withStaleSurvivor();
    damaged[0].loseDisk();
    boot(stale, damaged[0]);
    expect(recoverOn(stale)).toMatchObject({ value: "old", isOutdated: true });
  });

  test("is outdated if the first recovery had no quorum", () => {
    const { stale, damaged } = withStaleSurvivor();
    for (const host of damaged) {
      boot(host);
      expect(ask(host, RECOVER)?.ok).toBe(true);
      cluster.runFor(1_000);
      host.powerOff();
    }
    boot(...cluster.hosts);
    expect(recoverOn(stale)).toMatchObject({ value: "old", isOutdated: true });
  });

  test("stays valid if the recovery provably loses nothing", () => {
    const [intact, damaged] = start(3);
    write("", "new");
    stopAndDamage([damaged]);
    boot(intact, damaged);
    expect(recoverOn(intact)).toEqual({ value: "new", nodes: [] });
  });
});

describe.each([
  [2, "arbiter: 10.9.9.9"],
  [2, "disk: /dev/shared"],
  [4, "arbiter: 10.9.9.9"],
  [2, "two-node: true"],
  [4, "last-man-standing: true, last-man-standing-window: 1s"],
])("of %i nodes with %s, the half that continued alone loses its state", (size, quorum) => {
  function shrink() {
    const hosts = start(size, "no-quorum-policy: stop", quorum);
    const excused = hosts.slice(0, size / 2);
    for (const host of excused) {
      host.deliver({ kind: "shutdown", mode: "leave" });
      cluster.runFor(5_000);
    }
    return { excused, voters: hosts.slice(size / 2) };
  }

  test("all nodes name the wait if the other half is behind, and an operator ends it", () => {
    const { voters } = shrink();
    stopAndDamage(voters);
    boot(...cluster.hosts);
    for (const host of cluster.hosts) expect(errorsOn(host)).toContainEqual(WAIT);
    cluster.foundAnew();
    expect(ask(voters[0]!, RECOVER)?.ok).toBe(true);
    expect(startsResource()).toBe(true);
  });

  test.each([0, -1])("it is restored if the power fails just as node %i has caught up", (at) => {
    const { excused, voters } = shrink();
    const first = excused.at(at)!;
    const position = (host: SimulatedHost) => String(host.disk.contents().get(LAST_CHANGE_KEY));
    expect(asked(cluster, { method: "override-set", override: STOP })?.ok).toBe(true);
    cluster.runFor(1_000);
    first.startDaemon();
    expect(cluster.runUntil(() => position(first) === position(voters[0]!), 9_000, 0.2)).toBe(true);
    damage(voters);
    boot(...cluster.hosts);
    expectRestored();
  });

  test.each(["damaged", "emptied"])("%s, it is restored from nodes that had caught up", (how) => {
    const { excused, voters } = shrink();
    // Votes are not restored while the tie-breaker is unreachable.
    for (const { name } of cluster.hosts) cluster.tieBreakers.cutOff(name);
    for (const host of excused) host.startDaemon();
    stopAndDamage(voters);
    if (how === "emptied") for (const host of voters) host.loseDisk();
    cluster.tieBreakers.mendAll();
    boot(...cluster.hosts);
    expectRestored();
  });
});

test("a majority with empty directories joins the intact node that it hears", () => {
  const [first, second, intact] = start(3);
  stopAndDamage([]);
  for (const host of [first, second]) host.loseDisk();
  boot(intact);
  boot(first, second);
  expectRestored();
});

describe("an idle bystander that cannot write its state", () => {
  function breakBystander(): SimulatedHost {
    const busy = [dcOf(cluster), busyHostOf(cluster)];
    const bystander = cluster.hosts.find((host) => !busy.includes(host))!;
    bystander.disk.isFull = true;
    cluster.runFor(11_000);
    return bystander;
  }
  const codesOn = (host: SimulatedHost) => errorsOn(host).map(({ code }) => code);

  test("is reported as preventing a failover, which follows when the disk recovers", () => {
    start(3);
    const bystander = breakBystander();
    const dc = dcOf(cluster);
    expect(codesOn(dc)).toEqual(["STATE_NOT_WRITTEN", "NO_FAILOVER"]);
    const [third] = cluster.hosts.filter((host) => host !== dc && host !== bystander);
    dc.powerOff();
    cluster.runFor(10_000);
    expect(codesOn(third!)).toEqual(["NO_DC", "STATE_NOT_WRITTEN", "NO_FAILOVER"]);
    bystander.disk.isFull = false;
    cluster.runFor(10_000);
    expect(codesOn(third!)).toEqual([]);
  });

  test("does not endanger a failover among five nodes", () => {
    const [first] = start(5);
    breakBystander();
    expect(codesOn(first)).toEqual(["STATE_NOT_WRITTEN"]);
  });
});

test("a DC that has just lost its peers does not confirm an unchanged attribute", () => {
  start(3);
  const dc = dcOf(cluster);
  const set = {
    method: "attribute",
    action: "set",
    scope: "cluster",
    name: "a",
    value: "1",
  } as const;
  expect([ask(dc, set)?.ok, ask(dc, set)?.ok]).toEqual([true, true]);
  for (const host of cluster.hosts) if (host !== dc) host.powerOff();
  expect(ask(dc, set)?.ok).toBe(false);
});
