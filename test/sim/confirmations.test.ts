import { describe, expect, test } from "vitest";
import { CONFIRM, OutageCluster } from "./outage-cluster.ts";

const CONFIRM_NODE1 = { ...CONFIRM, target: "node1" };
const KEEP_OFF = "keep node1 off until the tie-breaker answers";

describe.each(["arbiter: 10.9.9.9", "disk: /dev/shared"])("with %s", (quorum) => {
  /** The tie-breaker records node1, which is off. node2 has booted and cannot reach node1. */
  function bootedAlone(): OutageCluster {
    const pair = new OutageCluster({ quorum });
    pair.shutDown("node2");
    pair.powerOff("node1");
    pair.split();
    pair.boot("node2");
    return pair;
  }

  function cutOff({ cluster }: OutageCluster): void {
    cluster.tieBreakers.cutOff("node2");
    cluster.runFor(8_000);
  }

  test("a confirmation that cannot be recorded is refused, and the recorded node starts alone", () => {
    const pair = bootedAlone();
    cutOff(pair);
    const command = "paceline fence confirm node1 --stays-off";
    expect(pair.problems("node2")).toContain(command);
    expect(pair.ask("node2", CONFIRM_NODE1)).toMatchObject({
      code: "TIE_BREAKER_UNREACHABLE",
      hint: expect.stringContaining(command),
    });
    pair.boot("node1");
    pair.cluster.runFor(20_000);
    expect(pair.holders()).toEqual(["node1"]);
  });

  test("with the promise to keep the node off, status reports an error until the record is made", () => {
    const pair = bootedAlone();
    cutOff(pair);
    pair.confirm("node2", "node1", true);
    expect(pair.holders()).toEqual(["node2"]);
    expect(pair.problems("node2")).toContain(KEEP_OFF);
    pair.cluster.tieBreakers.mendAll();
    pair.cluster.runFor(8_000);
    cutOff(pair);
    expect(pair.problems("node2")).not.toContain(KEEP_OFF);
    pair.boot("node1");
    pair.cluster.runFor(20_000);
    expect(pair.holders()).toEqual(["node2"]);
  });

  test("once the command has succeeded, the node may boot", () => {
    const pair = bootedAlone();
    pair.run("node2", CONFIRM_NODE1);
    cutOff(pair);
    pair.boot("node1");
    pair.cluster.runFor(20_000);
    expect(pair.holders()).toEqual(["node2"]);
  });

  test("the command fails if the tie-breaker is lost before it has made the record", () => {
    const pair = bootedAlone();
    pair.cluster.tieBreakers.cutOff("node2");
    expect(pair.ask("node2", CONFIRM_NODE1)).toMatchObject({
      code: "TIMED_OUT",
      hint: expect.stringContaining(KEEP_OFF),
    });
  });
});

test.each(["node3", "node4"])("half of four nodes takes over if %s has the newer log", (newer) => {
  const four = new OutageCluster({ nodes: 4 });
  const older = newer === "node3" ? "node4" : "node3";
  four.shutDown(older);
  const text = four.edit(newer, "without one node");
  four.cluster.runFor(1_000);
  for (const name of ["node1", "node2"]) four.cluster.power.loseMains(name);
  four.powerOff(newer);
  four.boot("node3", "node4");
  expect(four.ask("node3", CONFIRM_NODE1)).toMatchObject({ code: "NOT_QUORATE" });
  four.confirm("node3", "node2");
  expect(four.holders()).toHaveLength(1);
  // The next DC does not commit its copy of the confirmations again.
  four.shutDown(newer);
  expect(four.run(older, { method: "fence-history" })).toHaveLength(2);
  for (const name of ["node1", "node2"]) four.cluster.power.restoreMains(name);
  four.boot("node1", "node2", newer);
  four.expectUnited(text);
});

test("status names `fence on` for a confirmed node that a late `off` has hit", () => {
  const pair = new OutageCluster();
  const { cluster } = pair;
  cluster.power.switchingMs = 10_000;
  cluster.host("node1").pause(60_000);
  pair.split();
  expect(cluster.runUntil(() => !cluster.power.isQuiet, 30_000, 10)).toBe(true);
  // The device accepts the order while the machine still has power.
  cluster.runFor(2_000);
  pair.powerOff("node1");
  pair.confirm("node2", "node1");
  cluster.power.pressButton("node1", 100);
  cluster.runFor(60_000);
  expect(cluster.host("node1").isOn).toBe(false);
  expect(pair.problems("node2")).toContain("paceline fence on node1");
  pair.heal();
  pair.run("node2", { ...CONFIRM_NODE1, action: "on" });
  cluster.runFor(20_000);
  pair.expectUnited();
});
