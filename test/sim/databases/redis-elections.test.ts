import { describe, expect, test } from "vitest";
import type { RedisModelCluster } from "./redis-model-cluster.ts";
import type { RedisModelNode } from "./redis-model-node.ts";
import { cut, heal, pick, promoteElected, recovers, serves, started } from "./redis-model-steps.ts";

const SEEDS = 20;
const ROUNDS = 20;
const EVENTS_PER_ROUND = 5;

function elect(db: RedisModelCluster, node: RedisModelNode) {
  db.runFor(db.random.below(2_000));
  if (db.random.next() < 0.3) db.call(node, "promote");
  else promoteElected(db);
}

function isolate(db: RedisModelCluster, node: RedisModelNode) {
  db.staleViews.set(node.name, db.view());
}

/** As `leave_members` in the agent, if the primary does not react. */
function stopEarly(db: RedisModelCluster, node: RedisModelNode) {
  const before = node.disk.note;
  db.end(node, "stop", false);
  if (node.disk.note !== before) node.disk.note = `0,${node.disk.note}`;
}

type Event = (db: RedisModelCluster, node: RedisModelNode, primary: RedisModelNode) => unknown;

/** These destroy no data, so any number of them may overlap. */
const HARMLESS: Record<string, Event> = {
  healing: heal,
  election: elect,
  "cut link": cut,
  "lost quorum": isolate,
  snapshots: (db) => db.nodes.map((node) => node.save()),
  "stalled agent": (db, node) => db.stalled.add(node.name),
  "clean stop": (db, node) => db.end(node, "stop", db.random.next() < 0.5),
  "early stop": (db, node) => stopEarly(db, node),
  "stray promotion": (db, node) => db.call(node, "promote"),
  "two candidates": (db) => db.nodes.slice(-2).map((node) => db.call(node, "promote")),
  switchover: (db, node, primary) => {
    db.call(primary, "demote");
    elect(db, node);
  },
  "failover beside a live primary": (db, node, primary) => {
    isolate(db, primary);
    elect(db, node);
  },
  "a lagging candidate beside a live primary": (db, node, primary) => {
    cut(db, node, primary);
    for (const other of db.nodes) if (other !== node && db.random.next() < 0.5) isolate(db, other);
    db.runFor(db.random.below(8_000));
    isolate(db, primary);
    elect(db, node);
  },
  "a member that leaves while the other lags": (db, node, primary) => {
    cut(db, node, primary);
    db.runFor(1_000);
    for (const other of db.nodes)
      if (other !== node && other !== primary) db.end(other, "stop", false);
    db.runFor(db.random.below(8_000));
    isolate(db, primary);
    elect(db, node);
  },
  "voters that see the former primary again": (db, node, primary) => {
    const before = db.view();
    isolate(db, primary);
    db.runFor(2_000);
    db.call(node, "promote");
    db.runFor(db.random.below(500));
    for (const { name } of db.nodes) if (name !== node.name) db.staleViews.set(name, before);
  },
};

/** With `appendfsync always`, these are harmless too. */
const CRASHES: Record<string, Event> = {
  "power loss": (db, node) => db.end(node, "crash", db.random.next() < 0.5),
  "failover after a power loss": (db, node, primary) => {
    db.end(primary, "crash", db.random.next() < 0.5);
    elect(db, node);
  },
  "blackout after a replica fell behind": (db, node, primary) => {
    if (node !== primary) db.end(node, "stop", false);
    db.runFor(db.random.below(8_000));
    for (const each of db.nodes) db.end(each, "crash", each === node || db.random.next() < 0.6);
    elect(db, node);
  },
};

/** The manual allows one such fault until all replicas follow again. */
function destroy(db: RedisModelCluster) {
  const [victim, lagging] = [pick(db, [db.primary!, ...db.nodes]), pick(db, db.nodes)];
  cut(db, lagging, db.primary!);
  db.runFor(db.random.below(2_000));
  db.end(victim, "crash");
  if (db.syncsAlways || db.random.next() < 0.5) victim.loseAppendFile();
  if (db.random.next() < 0.3) victim.disk.note = "";
}

test.each([
  [2, "always"],
  [3, "always"],
  [3, "everysec"],
  [5, "always"],
] as const)(
  "%i Redis nodes with appendfsync %s lose no confirmed write in 250 elections",
  (size, appendfsync) => {
    let promotions = 0;
    for (let seed = 1; seed <= SEEDS; seed++) {
      const { db } = started(seed, size, appendfsync === "always");
      db.promotions = 0;
      db.lateShare = 0.05;
      expect(() => {
        for (let round = 0; round < ROUNDS; round++) {
          const isDestructive = db.random.next() < 0.3;
          if (isDestructive) destroy(db);
          const mayCrash = db.syncsAlways && !isDestructive;
          const events = Object.values({ ...HARMLESS, ...(mayCrash && CRASHES) });
          for (let count = 0; count < EVENTS_PER_ROUND; count++) {
            pick(db, events)(db, pick(db, db.nodes), db.primary!);
            db.runFor(db.random.below(pick(db, [500, 4_000])));
          }
          if (!recovers(db)) throw new Error(`no recovery: ${JSON.stringify(db.view())}`);
        }
      }, `seed ${seed}`).not.toThrow();
      promotions += db.promotions;
    }
    expect(promotions).toBeGreaterThanOrEqual(250);
  },
);

describe.each([1, 2, 3, 4, 5])("Redis with seed %i", (seed) => {
  test("resumes without the replicas if the last primary synced every write, even of an empty queue", () => {
    const { db, primary, replicas } = started(seed);
    db.end(replicas[0], "stop", false);
    db.keys = 0;
    expect(serves(db)).toBe(true);
    db.runFor(2_000);
    db.end(primary, "crash");
    db.end(replicas[1], "crash", false);
    replicas[0].isOn = true;
    expect(serves(db)).toBe(true);
    expect(db.primary).toBe(primary);
  });

  test("fails over without a member that is loading, but keeps its only member", () => {
    const { db, primary, replicas } = started(seed);
    const [loading, other] = replicas;
    loading.server!.loadingTicks = 10_000;
    db.runFor(5_000);
    expect(db.recorded.members.map(({ node }) => node)).toEqual([other.name]);
    db.end(primary, "crash", false);
    db.runFor(5_000);
    expect(other.attributes["master-db"]).toBe("100");
    primary.isOn = true;
    expect(serves(db)).toBe(true);
    db.nodes.find((node) => node !== loading && node !== db.primary)!.server!.loadingTicks = 10_000;
    db.runFor(5_000);
    expect(db.recorded.members).toHaveLength(1);
  });

  test.each([
    ["loses its files", "runs"],
    ["loses its files", "crashes"],
    ["loses unsynced writes", "runs"],
  ])(
    "asks the operator if the primary %s, a replica crashes, and a lagging one %s",
    (loss, fate) => {
      const { db, primary, replicas } = started(seed, 3, loss === "loses its files");
      const [lagging, current] = replicas;
      cut(db, lagging, primary);
      db.runFor(3_000);
      for (const node of fate === "runs" ? [primary, current] : db.nodes) db.end(node, "crash");
      if (db.syncsAlways) primary.loseAppendFile();
      expect(recovers(db)).toBe(false);
      for (const { attributes } of replicas) {
        expect(attributes["paceline-choice-db"]).toMatch(/^loss /);
        expect(attributes["paceline-problem-db"]).toMatch(/cannot be compared.*--accept-loss/);
      }
    },
  );

  test("resumes on the last primary if all nodes lose power with appendfsync everysec", () => {
    const { db, primary } = started(seed, 3, false);
    db.runFor(20_000);
    for (const node of db.nodes) db.end(node, "crash");
    db.lastConfirmed = undefined;
    expect(recovers(db)).toBe(true);
    expect(db.primary).toBe(primary);
  });

  test("promotes no lagging replica after a demotion that had to wait for quorum", () => {
    const { db, primary, replicas } = started(seed);
    for (const node of replicas) cut(db, node, primary);
    db.runFor(2_000);
    isolate(db, primary);
    db.call(primary, "demote");
    db.runFor(10_000);
    db.staleViews.clear();
    db.runFor(2_000);
    db.end(primary, "stop", false);
    expect(serves(db)).toBe(false);
    expect(recovers(db)).toBe(true);
  });

  test("a demotion says so if it cannot record its last offset", () => {
    const { db, primary } = started(seed);
    isolate(db, primary);
    db.call(primary, "demote");
    db.runFor(25_000);
    expect(db.reasons).toContainEqual(expect.stringContaining("could not be recorded"));
  });

  test("promotes no lagging replica if only a server outside the cluster received the last writes", () => {
    const { db, primary, replicas } = started(seed);
    const { observe } = primary.steps;
    primary.steps.observe = () => ({ ...observe(), acknowledged: [primary.server!.offset] });
    for (const node of replicas) cut(db, node, primary);
    db.runFor(2_000);
    db.call(primary, "demote");
    db.runFor(7_000);
    db.end(primary, "stop", false);
    expect(serves(db)).toBe(false);
  });

  test.each([
    [1, true],
    [2, false],
  ])("with %i of 2 members stopped early, elects without the primary: %s", (count, isElected) => {
    const { db, primary, replicas } = started(seed);
    db.stalled.add(primary.name);
    for (const node of replicas.slice(0, count)) stopEarly(db, node);
    db.runFor(2_000);
    db.end(primary, "stop", false);
    for (const node of replicas) node.isOn = true;
    expect(serves(db)).toBe(isElected);
    expect(recovers(db)).toBe(true);
  });

  test("gives no access to a replica while it cannot be recorded", () => {
    const { db, primary, replicas } = started(seed);
    const [member, joining] = replicas;
    db.end(joining, "stop", false);
    db.runFor(5_000);
    db.stalled.add(primary.name);
    joining.isOn = true;
    db.runFor(3_000);
    isolate(db, primary);
    db.stalled.clear();
    db.runFor(3_000);
    db.call(member, "promote");
    cut(db, joining, member);
    db.stalled.add(joining.name);
    db.runFor(15_000);
    expect(db.primary).toBe(member);
  });

  test("does not let a voter confirm while its vote may still be counted", () => {
    const { db, primary, replicas } = started(seed);
    const [voter, candidate] = replicas;
    isolate(db, primary);
    db.runFor(3_000);
    // The candidate keeps the votes that it has seen, while the voter sees the primary return.
    db.stalled.add(primary.name).add(candidate.name);
    db.staleViews.clear();
    const votes = { ...voter.attributes };
    db.runFor(5_000);
    db.stalled.add(voter.name);
    voter.attributes = votes;
    isolate(db, primary);
    db.stalled.delete(candidate.name);
    db.call(candidate, "promote");
    db.runFor(3_000);
    expect(recovers(db)).toBe(true);
  });

  test("does not count a vote on an earlier record", () => {
    const { db, primary, replicas } = started(seed);
    const [voter, candidate] = replicas;
    isolate(db, primary);
    db.runFor(3_000);
    const votes = { ...voter.attributes };
    expect(recovers(db)).toBe(true);
    db.stalled.add(voter.name);
    voter.attributes = votes;
    isolate(db, primary);
    db.call(candidate, "promote");
    db.runFor(15_000);
    expect(db.primary).toBe(primary);
  });
});
