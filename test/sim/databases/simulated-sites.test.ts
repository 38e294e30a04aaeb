import { expect, test } from "vitest";
import { readReplication } from "../../../src/model/agents/agent-report.ts";
import { nodeOf } from "../../../src/replication/database-record.ts";
import { elect, recovers } from "./modelled-coordinator.ts";
import { ModelledDatabase } from "./modelled-database.ts";
import type { ModelledNode } from "./modelled-node.ts";

function twoSites(seed: number, confirmAt?: string) {
  const db = new ModelledDatabase(seed, 4, "wait");
  db.sites = ["east", "east", "west", "west"];
  db.settings = { ...db.settings, confirmAt };
  expect(recovers(db)).toBe(true);
  db.runFor(30_000);
  const primary = db.primary!;
  const isLocal = (node: ModelledNode) =>
    db.sites[db.nodes.indexOf(node)] === db.sites[db.nodes.indexOf(primary)];
  const local = db.nodes.find((node) => node !== primary && isLocal(node))!;
  const remote = db.nodes.filter((node) => !isLocal(node));
  return {
    ...{ db, primary, local, remote },
    members: () => db.recorded.members.map(nodeOf).sort(),
    report: () => ({
      siteLoss: readReplication(db.primary!.attributes["paceline-replication-db"]!).siteLoss,
      warning: db.primary!.attributes["paceline-warning-db"],
    }),
    switchOff(nodes: readonly ModelledNode[]) {
      for (const node of nodes) {
        node.losePower();
        db.stalled.add(node.name);
      }
    },
  };
}

test.each([1, 2, 3, 4, 5])("the loss of the primary's site needs no choice (seed %i)", (seed) => {
  const { db, primary, local, remote, members, report, switchOff } = twoSites(seed);
  expect(members()).toEqual(remote.map(({ name }) => name));
  expect(report()).toEqual({ siteLoss: { isSafe: true, bytes: 0 }, warning: "" });
  switchOff([primary, local]);
  elect(db, remote[0]!, primary);
  const before = db.lastConfirmed;
  db.runFor(20_000);
  expect(db.primary).toBe(remote[0]);
  expect(db.lastConfirmed).not.toBe(before);
  expect(members()).toEqual([remote[1]!.name]);
});

test("a local replica confirms only while the other site is gone, with a warning", () => {
  const { db, local, remote, members, report, switchOff } = twoSites(1);
  switchOff(remote.slice(1));
  db.runFor(15_000);
  expect(members()).toEqual([remote[0]!.name]);
  switchOff(remote);
  db.runFor(15_000);
  expect(members()).toEqual([local.name]);
  expect(report()).toEqual({
    siteLoss: { isSafe: false },
    warning: expect.stringContaining("--accept-loss"),
  });
  db.stalled.clear();
  for (const node of remote) db.reboot(node);
  const seen = new Set<string>();
  for (let tick = 0; tick < 300; tick++) {
    db.runFor(100);
    seen.add(members().join());
  }
  // Without this overlap, no replica could confirm until the new members had caught up.
  expect([...seen].filter((each) => each.includes(local.name) && each.includes(","))).not.toEqual(
    [],
  );
  expect(members()).toEqual(remote.map(({ name }) => name));
  expect(report().warning).toBe("");
});

test("the local replica ranks with the members, and the first members after its promotion are remote", () => {
  const { db, primary, local, remote, members, switchOff } = twoSites(2);
  expect(local.attributes["master-db"]).toBe(remote[0]!.attributes["master-db"]);
  db.call(primary, "demote");
  db.runFor(5_000);
  elect(db, local);
  while (db.primary !== local || db.recorded.state !== "open") {
    db.runFor(100);
    expect(db.now).toBeLessThan(120_000);
  }
  switchOff([local]);
  expect(members()).toEqual(remote.map(({ name }) => name));
});

test("with confirm-at: same-site, commits stay local, and the primary reports the cost", () => {
  const { local, members, report } = twoSites(1, "same-site");
  expect(members()).toEqual([local.name]);
  expect(report()).toEqual({ siteLoss: { isSafe: false, bytes: 0 }, warning: "" });
});

test("the cost grows while the other site receives nothing", () => {
  const { db, primary, remote, report } = twoSites(1, "same-site");
  for (const { name } of remote) db.cutLinks.add(`${name} ${primary.name}`);
  db.runFor(15_000);
  const before = report().siteLoss!.bytes!;
  db.runFor(5_000);
  expect(report().siteLoss!.bytes).toBeGreaterThan(before);
  expect(report().warning).toContain("no replica at another site receives commits");
});
