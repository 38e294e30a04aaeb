import { describe, expect, test } from "vitest";
import { agentMessage } from "../../../src/model/agents/agent-message.ts";
import type { InstanceSettings } from "../../../src/replication/replication-steps.ts";
import { announceDemotion, elect, recovers } from "./modelled-coordinator.ts";
import { ModelledDatabase } from "./modelled-database.ts";
import type { ModelledNode } from "./modelled-node.ts";
import { contains, upTo } from "./modelled-server.ts";

describe.each([1, 2, 3, 4, 5])("seed %i", (seed) => {
  function running(settings: Partial<InstanceSettings> = {}) {
    const db = new ModelledDatabase(seed, 3, "wait");
    Object.assign(db.settings, settings);
    expect(recovers(db)).toBe(true);
    db.runFor(15_000);
    const primary = db.primary!;
    const replicas = db.nodes.filter((node) => node !== primary) as [ModelledNode, ModelledNode];
    const cut = (...nodes: ModelledNode[]) => {
      for (const { name } of nodes) db.cutLinks.add(`${name} ${primary.name}`);
    };
    /** Returns the primary after an election without the present one. */
    const failOver = (candidate: ModelledNode) => {
      primary.losePower();
      db.stalled.add(primary.name);
      elect(db, candidate, primary);
      db.runFor(15_000);
      return db.primary!.name;
    };
    return { db, primary, replicas, cut, failOver };
  }

  test("a replica whose replay is held leaves the members, so the other can take over", () => {
    const { db, replicas, failOver } = running();
    replicas[0].server!.isReplayHeld = true;
    db.runFor(18_000);
    expect(db.recorded.members).toEqual([replicas[1].disk!.label!.copy]);
    expect(failOver(replicas[1])).toBe(replicas[1].name);
  });

  test("slow replicas keep confirming if there is no other", () => {
    const { db, replicas } = running();
    for (const { server } of replicas) server!.isReplayHeld = true;
    db.runFor(10_000);
    const before = db.lastConfirmed;
    db.runFor(5_000);
    expect(db.lastConfirmed).not.toBe(before);
  });

  test("a lock on all copies fails no monitor, and does not prevent a failover", () => {
    const { db, replicas, failOver } = running();
    const servers = db.nodes.map(({ server }) => server!);
    for (const node of db.nodes) node.hasLockInLog = node.server!.isLocked = true;
    db.runFor(120_000);
    expect(db.nodes.every(({ server }, index) => server === servers[index])).toBe(true);
    const { name } = db.primary!;
    failOver(replicas[0]);
    // A locked candidate cannot catch up, so only the most advanced one wins.
    if (db.primary!.name === name) failOver(replicas[1]);
    expect(db.primary!.server?.state).toBe("primary");
  });

  test("replicas that were rolled back to a snapshot do not succeed the primary", () => {
    const { db, primary, replicas, cut, failOver } = running();
    const snapshots = replicas.map(({ disk }) => disk!.flushed);
    db.runFor(40_000);
    cut(...replicas);
    for (const [index, node] of replicas.entries()) {
      db.reboot(node);
      node.disk!.flushed = snapshots[index]!;
    }
    expect(failOver(replicas[0])).toBe(primary.name);
    expect(replicas[0].attributes["paceline-problem-db"]).toContain("--accept-loss");
    expect(recovers(db)).toBe(true);
  });

  test("the floor does not pass the commits that the members have", () => {
    const { db, replicas, cut, failOver } = running();
    cut(...replicas);
    db.primary!.server!.commit();
    db.clientsArePaused = true;
    db.runFor(40_000);
    expect(failOver(replicas[0])).toBe(replicas[0].name);
  });

  test("the floor does not pass a replica that is slow to replay", () => {
    const { db, replicas } = running();
    replicas[0].server!.isReplayHeld = true;
    db.runFor(45_000);
    expect(replicas[0].attributes["paceline-replication-db"]).toContain("takeover=yes");
  });

  test("an idle database leaves its record alone", () => {
    const { db } = running();
    db.clientsArePaused = true;
    db.runFor(40_000);
    const { serial } = db.recorded;
    db.runFor(120_000);
    expect(db.recorded.serial).toBe(serial);
  });

  test("a change to sync promotes no replica that lacks earlier commits", () => {
    const { db, primary, replicas, cut, failOver } = running({ durability: "async" });
    cut(...replicas);
    // The replicas lack one confirmed commit, and still count as current.
    primary.server!.commit();
    db.clientsArePaused = true;
    db.settings = { ...db.settings, durability: "sync" };
    db.runFor(10_000);
    expect(db.recorded.mode).toBe("sync");
    db.clientsArePaused = false;
    expect(failOver(replicas[0])).toBe(primary.name);
    expect(recovers(db)).toBe(true);
  });

  test("max-lag keeps a lagging replica from succeeding an async primary", () => {
    const { db, primary, replicas, cut, failOver } = running({
      durability: "async",
      maxLagBytes: 10n,
    });
    cut(...replicas);
    db.runFor(20_000);
    expect(failOver(replicas[0])).toBe(primary.name);
    expect(recovers(db)).toBe(true);
  });

  test("an async primary whose shutdown is not clean is not succeeded by a lagging replica", () => {
    const { db, primary, replicas, cut } = running({ durability: "async" });
    cut(...replicas);
    db.runFor(10_000);
    expect(primary.attributes["paceline-replication-db"]).toContain("ahead=yes");
    primary.steps.finalPosition = () => undefined;
    db.call(primary, "demote");
    db.runFor(2_000);
    primary.losePower();
    db.stalled.add(primary.name);
    elect(db, replicas[0], primary);
    db.runFor(15_000);
    expect(db.primary!.name).toBe(primary.name);
  });

  test.each(["changed", "read"])(
    "the demotion of an async primary waits while the record cannot be %s",
    (access) => {
      const { db, primary, replicas, cut, failOver } = running({ durability: "async" });
      cut(...replicas);
      db.runFor(5_000);
      const { record } = primary.steps;
      primary.steps.record = (request) =>
        access === "read" || request.swap ? undefined : record(request);
      db.call(primary, "demote");
      db.runFor(30_000);
      primary.steps.record = record;
      db.runFor(2_000);
      expect(failOver(replicas[0])).toBe(primary.name);
      expect(recovers(db)).toBe(true);
    },
  );

  test.each(["have restarted", "were told of a planned demotion"])(
    "replicas that %s wait for an async primary that recorded nothing",
    (cause) => {
      const { db, primary, replicas, cut, failOver } = running({ durability: "async" });
      cut(...replicas);
      db.runFor(5_000);
      if (cause === "have restarted") {
        primary.losePower();
        db.stalled.add(primary.name);
        for (const node of replicas) db.reboot(node);
      } else {
        // One is told, and attaches afterwards.
        replicas[1].server!.upstream = undefined;
        announceDemotion(db, [replicas[1]]);
      }
      db.runFor(5_000);
      expect(failOver(replicas[0])).toBe(primary.name);
      expect(replicas[0].attributes["paceline-choice-db"]).toMatch(/^loss /);
      expect(recovers(db)).toBe(true);
    },
  );

  test.each([
    "a replica's restart",
    "an abandoned demotion",
    "a recorded demotion",
    "a stray's demotion",
  ])("an async primary is succeeded after %s", (event) => {
    const { db, primary, replicas, failOver } = running({ durability: "async" });
    db.clientsArePaused = true;
    db.runFor(3_000);
    if (event === "a replica's restart") for (const node of replicas) db.reboot(node);
    else announceDemotion(db, replicas, event === "a stray's demotion" ? replicas[1] : primary);
    if (event === "a recorded demotion") db.call(primary, "demote");
    db.runFor(event === "an abandoned demotion" ? 200_000 : 10_000);
    expect(failOver(replicas[0])).toBe(replicas[0].name);
  });

  test("replicas warn while an abandoned demotion would hold up a failover", () => {
    const { db, replicas } = running({ durability: "async" });
    announceDemotion(db, replicas);
    const warningAfter = (ms: number) => {
      db.runFor(ms);
      return replicas[0].attributes["paceline-warning-db"];
    };
    expect(warningAfter(10_000)).toBe("");
    expect(warningAfter(20_000)).toContain("a failover would wait");
    expect(warningAfter(170_000)).toBe("");
  });

  test("a demotion during a change to sync keeps the earlier commits", () => {
    const { db, primary, replicas, cut, failOver } = running({ durability: "async" });
    cut(...replicas);
    db.runFor(10_000);
    // The setting is in force before the record says so.
    primary.server!.allowed = db.recorded.members;
    db.call(primary, "demote");
    db.runFor(2_000);
    expect(failOver(replicas[0])).toBe(primary.name);
  });

  test("never-confirm and never-promote are obeyed", () => {
    const { db, primary } = running({ neverConfirm: ["node3"], neverPromote: ["node1"] });
    expect(primary.name).toBe("node2");
    expect(db.recorded.members).toEqual([db.nodes[0]!.disk!.label!.copy]);
    expect(db.nodes[0]!.attributes["master-db"]).toBe("-INFINITY");
  });

  function promoteByHand(node: ModelledNode) {
    node.server!.promote();
    node.disk!.label!.isForked = true;
    return node.server!.append();
  }

  test("after a promotion by hand, nobody is promoted until an operator chooses", () => {
    const { db, primary, replicas } = running();
    db.stalled.add(primary.name);
    primary.server = undefined;
    const commit = promoteByHand(replicas[0]);
    db.runFor(3_000);
    expect(recovers(db)).toBe(false);
    elect(db, primary);
    db.runFor(10_000);
    expect(db.nodes.map(({ server }) => server?.state)).not.toContain("primary");
    expect(contains(replicas[0].disk!.flushed, commit)).toBe(true);
    expect(replicas[0].attributes["paceline-choice-db"]).toMatch(/^loss /);
  });

  /** As a recovery to a point in time, or a replica that follows one. Neither changes the label. */
  function beginTimeline(node: ModelledNode) {
    const server = node.server!;
    server.received = upTo(server.received, server.received.index - 5);
    server.upstream = undefined;
    return server.append(server.received.timeline + 1);
  }

  test.each(["runs", "has restarted"])(
    "a primary that was recovered by hand and %s replaces no replica's data",
    (state) => {
      const { db, primary, replicas } = running();
      db.clientsArePaused = true;
      db.runFor(3_000);
      const confirmed = db.lastConfirmed!;
      beginTimeline(primary);
      if (state !== "runs") db.reboot(primary);
      db.runFor(5_000);
      expect(primary.attributes["master-db"]).toBe("-INFINITY");
      db.call(primary, "demote");
      expect(recovers(db)).toBe(false);
      for (const { disk } of replicas) expect(contains(disk!.flushed, confirmed)).toBe(true);
      for (const { attributes } of db.nodes)
        expect(attributes["paceline-choice-db"]).toMatch(/^loss /);
    },
  );

  test.each(["before", "after"])(
    "a replica on a foreign timeline keeps its data if it is found %s the next promotion",
    (when) => {
      const { db, primary, replicas } = running();
      const [stray] = replicas;
      const commit = beginTimeline(stray);
      if (when === "after") db.stalled.add(stray.name);
      db.runFor(15_000);
      db.call(primary, "demote");
      db.runFor(5_000);
      elect(db, primary, stray);
      db.runFor(15_000);
      expect(db.recorded.timeline).toBe(commit.timeline);
      expect(recovers(db)).toBe(true);
      db.runFor(90_000);
      expect(contains(stray.disk!.flushed, commit)).toBe(true);
      expect(stray.attributes["paceline-choice-db"]).toMatch(/^loss /);
    },
  );

  test.each(["during the election", "as the candidate", "two promotions later"])(
    "a copy on a foreign timeline with a reused number is held apart if it returns %s",
    (when) => {
      const { db, primary, replicas } = running();
      const [stray, member] = replicas;
      const commit = beginTimeline(stray);
      for (let count = 0; count < 1_000; count++) stray.server!.append();
      stray.losePower();
      db.stalled.add(stray.name);
      const demote = () => {
        db.runFor(15_000);
        db.call(primary, "demote");
        db.runFor(5_000);
      };
      demote();
      elect(db, primary, stray);
      demote();
      expect(db.recorded).toMatchObject({ timeline: commit.timeline, state: "election" });
      if (when === "two promotions later") {
        elect(db, member, stray);
        db.runFor(15_000);
      }
      db.stalled.clear();
      if (when === "as the candidate") {
        stray.steps.launch([]);
        db.call(stray, "promote");
      } else db.reboot(stray);
      db.runFor(10_000);
      expect(stray.attributes["paceline-peer-db"]).toMatch(/^forked /);
      expect(recovers(db)).toBe(true);
      expect(contains(stray.disk!.flushed, commit)).toBe(true);
    },
  );

  /** The agent of `stray` resumes after the cluster has reused the number of its timeline. */
  function withForeignCopy() {
    const cluster = running();
    const {
      db,
      primary,
      replicas: [stray, member],
    } = cluster;
    beginTimeline(stray);
    for (let count = 0; count < 1_000; count++) stray.server!.append();
    db.stalled.add(stray.name);
    db.runFor(15_000);
    db.call(primary, "demote");
    db.runFor(5_000);
    elect(db, primary, stray);
    db.runFor(15_000);
    db.stalled.clear();
    return { ...cluster, stray, member };
  }

  test("a foreign copy that cannot be compared is replaced without attaching", () => {
    const { db, stray } = withForeignCopy();
    const { server, disk } = stray;
    stray.steps.checkOrigin = () => ({ kind: "unproven" });
    db.runFor(15_000);
    expect(server!.upstream).toBeUndefined();
    expect(stray.disk).not.toBe(disk);
    expect(db.recorded.members).toContain(stray.disk!.label!.copy);
  });

  test("a foreign copy does not attach during a long recovery", () => {
    const { db, stray } = withForeignCopy();
    const { server } = stray;
    stray.steps.observe = () => ({ state: "starting" });
    db.runFor(60_000);
    expect(stray.attributes["paceline-peer-db"]).toMatch(/^forked /);
    expect(server!.upstream).toBeUndefined();
  });

  test("a recovering copy whose log cannot be read does not attach", () => {
    const { db, stray } = withForeignCopy();
    stray.steps.observe = () => ({ state: "starting" });
    stray.steps.newestTimeline = () => undefined;
    db.runFor(60_000);
    expect(stray.server!.upstream).toBeUndefined();
  });

  test("an adopted replica attaches if its recovery needs more of the log", () => {
    const { db } = running({ neverConfirm: ["node3"], neverPromote: ["node3"] });
    const { disk, steps, server } = db.nodes[2]!;
    Object.assign(disk!.label!, { timeline: 0, checkedTimeline: undefined });
    steps.observe = () => ({ state: "starting" });
    db.runFor(60_000);
    expect(server!.upstream?.tag).toMatch(/^recovering /);
  });

  test.each(["unproven", "unreachable"] as const)(
    "a foreign copy that 0.3 attached neither follows nor votes while it is %s",
    (kind) => {
      const { db, primary, stray, member, failOver } = withForeignCopy();
      const { observe } = stray.steps;
      stray.steps.observe = () => ({ ...observe(), isStreaming: true });
      stray.steps.checkOrigin = () => ({
        kind,
        problem: agentMessage("SOURCE_UNREACHABLE", "no answer"),
      });
      const tag = `following ${db.recorded.epoch}`;
      stray.server!.upstream = { node: primary.name, copy: stray.disk!.label!.copy, tag };
      db.runFor(10_000);
      expect(stray.attributes["paceline-peer-db"]).toMatch(/^standby /);
      expect(failOver(member)).toBe(member.name);
    },
  );

  test.each(["streams", "attaches again"])(
    "a foreign copy that 0.3 recorded as a member is held apart if it %s",
    (state) => {
      const { db, replicas } = running();
      const [stray, member] = replicas;
      db.call(db.primary!, "demote");
      db.runFor(5_000);
      elect(db, db.primary!);
      db.runFor(15_000);
      // The second member joins after a delay, and the model's monitors run by chance.
      for (let seconds = 0; seconds < 15 && db.recorded.members.length < 2; seconds++)
        db.runFor(1_000);
      expect(db.recorded.members).toContain(stray.disk!.label!.copy);
      stray.steps.markChecked("", 0);
      stray.steps.checkOrigin = () => ({ kind: "forked" });
      if (state !== "streams") stray.server!.upstream = undefined;
      db.runFor(15_000);
      expect(stray.attributes["paceline-peer-db"]).toMatch(/^forked /);
      expect(db.recorded.members).toEqual([member.disk!.label!.copy]);
    },
  );

  test("an unchecked replica that is no member can win once it has been compared", () => {
    const { db, primary } = running({ neverConfirm: ["node3"], neverPromote: ["node3"] });
    const outsider = db.nodes[2]!;
    db.call(primary, "demote");
    expect(recovers(db)).toBe(true);
    db.runFor(15_000);
    outsider.steps.markChecked("", 0);
    for (const node of db.nodes) db.reboot(node);
    db.runFor(5_000);
    elect(db, outsider);
    db.runFor(15_000);
    expect(db.primary).toBe(outsider);
  });

  test("a live primary continues beside such a copy, which keeps its data", () => {
    const { db, replicas, failOver } = running();
    const commit = promoteByHand(replicas[0]);
    db.runFor(3_000);
    expect(recovers(db)).toBe(true);
    db.runFor(15_000);
    expect(failOver(replicas[1])).toBe(replicas[1].name);
    expect(contains(replicas[0].disk!.flushed, commit)).toBe(true);
  });
});
