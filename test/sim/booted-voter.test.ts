import { describe, expect, test } from "vitest";
import { OutageCluster, type OutageSetup } from "./outage-cluster.ts";

const ARBITER = { quorum: "arbiter: 10.9.9.9" };
const NO_WAIT = { quorum: "two-node: true, wait-for-all: false" };

/** node2 was shut down, and node1 has lost power as the only voter. */
function afterOutage(setup?: OutageSetup): OutageCluster {
  const pair = new OutageCluster(setup);
  pair.shutDown("node2");
  expect(pair.status("node1").quorum).toMatchObject({ quorate: true, expected: 1 });
  pair.powerOff("node1");
  return pair;
}

describe("a sole voter that has booted", () => {
  test.each([
    ["fencing", {}],
    ["fencing and ignore", { properties: "no-quorum-policy: ignore" }],
    ["ping targets", { quorum: "ping-targets: [10.9.9.9]" }],
    ["no fencing", { fencing: "", properties: "no-quorum-policy: stop" }],
  ])("waits for its peer, also after restarts of its daemon (%s)", (_, setup) => {
    const pair = afterOutage(setup);
    pair.boot("node1");
    expect(pair.problems("node1")).toContain("paceline fence confirm node2");
    pair.cluster.host("node1").upgradeDaemon(200);
    pair.cluster.runFor(60_000);
    expect(pair.holders()).toEqual([]);
    expect(pair.cluster.host("node2").isOn).toBe(false);
    pair.boot("node2");
    pair.expectUnited();
  });

  test("starts after a confirmation, and its peer then joins without a report", () => {
    const pair = afterOutage();
    pair.boot("node1");
    pair.confirm("node1", "node2");
    expect(pair.holders()).toEqual(["node1"]);
    const text = pair.edit("node1", "after the takeover");
    pair.boot("node2");
    pair.expectUnited(text);
    expect(pair.problems("node2")).toBe("[]");
  });

  test("starts once the tie-breaker shows its record", () => {
    const pair = afterOutage(ARBITER);
    pair.cluster.tieBreakers.isDown = true;
    pair.boot("node1");
    expect(pair.holders()).toEqual([]);
    pair.cluster.tieBreakers.mendAll();
    pair.cluster.runFor(8_000);
    expect(pair.holders()).toEqual(["node1"]);
  });

  test("does not use a record that a peer replaces as soon as the tie-breaker is back", () => {
    const pair = afterOutage(ARBITER);
    pair.cluster.tieBreakers.cutOff("node2");
    pair.split();
    pair.boot("node2");
    pair.confirm("node2", "node1", true);
    pair.cluster.host("node1").powerOn(0);
    pair.cluster.runFor(2_500);
    pair.cluster.tieBreakers.mendAll();
    pair.cluster.runFor(20_000);
    expect(pair.holders()).toEqual(["node2"]);
  });

  test("fences its peer first with wait-for-all: false, and is not fenced back", () => {
    const pair = afterOutage(NO_WAIT);
    pair.split();
    pair.boot("node1", "node2");
    expect(pair.holders()).toEqual([]);
    pair.cluster.runFor(150_000);
    expect(pair.holders()).toEqual(["node1"]);
    expect(pair.cluster.power.cuts).toMatchObject([{ target: "node2" }]);
    pair.heal();
    pair.expectUnited();
  });

  test("starts no fencing loop with a peer that was forced meanwhile", () => {
    const pair = afterOutage(NO_WAIT);
    pair.split();
    pair.boot("node2");
    pair.confirm("node2", "node1");
    pair.boot("node1");
    pair.cluster.runFor(600_000);
    expect(pair.cluster.power.cuts.map(({ target }) => target)).toEqual(["node2", "node1"]);
    expect(pair.holders()).toEqual(["node2"]);
    expect(pair.problems("node2")).toContain("paceline fence on node1");
  });

  test("does not fence a peer that the tie-breaker records", () => {
    const pair = afterOutage({ quorum: `${ARBITER.quorum}, wait-for-all: false` });
    pair.split();
    pair.boot("node2");
    pair.confirm("node2", "node1");
    pair.cluster.tieBreakers.cutOff("node1");
    pair.boot("node1");
    pair.cluster.tieBreakers.mendAll();
    pair.cluster.runFor(90_000);
    expect(pair.cluster.power.cuts).toEqual([]);
    expect(pair.holders()).toEqual(["node2"]);
  });

  test("continues at once in a pair that holds only addresses", () => {
    const resources = "  vip: { agent: vip, params: { ip: 10.77.0.100/24 } }\n";
    const pair = afterOutage({ resources, fencing: "" });
    pair.boot("node1");
    expect(pair.holders()).toEqual(["node1"]);
    expect(pair.status("node1").dc).toBe("node1");
  });
});

test("a sole voter keeps serving through a restart of its daemon", () => {
  const pair = new OutageCluster();
  pair.shutDown("node2");
  const host = pair.cluster.host("node1");
  const { since } = host.world.active().get("db")!;
  host.upgradeDaemon(200);
  pair.cluster.runFor(20_000);
  expect(host.world.active().get("db")?.since).toBe(since);
  expect(pair.status("node1").dc).toBe("node1");
});

test("a node whose peer dies before it has caught up names the command that lets it continue", () => {
  const pair = new OutageCluster({ properties: "fencing-action: off" });
  pair.shutDown("node2");
  const host = pair.cluster.host("node2");
  host.powerOn(0);
  pair.cluster.runUntil(() => pair.cluster.observe(host)?.members.length === 2, 5_000, 0.1);
  pair.powerOff("node1");
  pair.cluster.runFor(90_000);
  expect(pair.problems("node2")).toContain("paceline fence confirm node1");
  pair.confirm("node2", "node1");
  expect(pair.holders()).toEqual(["node2"]);
});

test("a node that has not regained its vote can be forced to continue", () => {
  const pair = new OutageCluster(ARBITER);
  pair.shutDown("node2");
  pair.cluster.tieBreakers.isDown = true;
  pair.boot("node2");
  pair.powerOff("node1");
  pair.cluster.runFor(10_000);
  expect(pair.status("node2").quorum.votes).toBe(0);
  pair.confirm("node2", "node1", true);
  expect(pair.holders()).toEqual(["node2"]);
});

test("a node that resumes from a long pause without its peer does not fence it", () => {
  const pair = new OutageCluster();
  pair.cluster.power.refusedCallers = ["node1"];
  pair.cluster.host("node2").pause(20_000);
  pair.split();
  pair.cluster.runFor(10_000);
  pair.confirm("node1", "node2");
  pair.cluster.runFor(90_000);
  expect(pair.cluster.power.cuts).toEqual([]);
  expect(pair.status("node2").quorum.mayBeOutdated).toBe(true);
  pair.heal();
  pair.expectUnited();
});
