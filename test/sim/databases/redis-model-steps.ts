/* The steps that the tests of the Redis model share. */
import { expect } from "vitest";
import { RedisModelCluster } from "./redis-model-cluster.ts";
import type { RedisModelNode } from "./redis-model-node.ts";

export function pick<T>(db: RedisModelCluster, list: readonly T[]): T {
  return list[db.random.below(list.length)]!;
}

export function heal(db: RedisModelCluster) {
  for (const faults of [db.cutLinks, db.staleViews, db.stalled]) faults.clear();
  for (const node of db.nodes) node.isOn = true;
}

/** As a DC that sees no primary. */
export function promoteElected(db: RedisModelCluster) {
  const elected = db.nodes.filter(({ attributes }) => attributes["master-db"] === "100");
  if (elected.length > 0) db.call(pick(db, elected), "promote");
}

/** Runs until a new write is confirmed, and at least this many replicas follow. */
export function serves(db: RedisModelCluster, followers = 1): boolean {
  for (let round = 0; round < 60; round++) {
    const before = db.lastConfirmed;
    db.runFor(1_500);
    const { primary } = db;
    const following = db.nodes.filter(
      ({ server, attributes }) =>
        server?.history === primary?.server?.history &&
        attributes["paceline-replication-db"]?.startsWith("state=following"),
    );
    if (primary?.server?.isPaused) {
      // An abandoned demotion.
      db.call(primary, "demote");
      db.runFor(6_000);
    } else if (!primary?.server?.isPrimary) promoteElected(db);
    else if (db.lastConfirmed !== before && following.length >= followers) return true;
  }
  return false;
}

export function recovers(db: RedisModelCluster): boolean {
  heal(db);
  db.runFor(2_000);
  return serves(db, db.nodes.length - 1);
}

export function started(seed: number, size = 3, syncsAlways = true) {
  const db = new RedisModelCluster(seed, size, syncsAlways);
  expect(recovers(db), `the first start with seed ${seed}`).toBe(true);
  db.runFor(3_000);
  const primary = db.primary!;
  const replicas = db.nodes.filter((node) => node !== primary) as [RedisModelNode, RedisModelNode];
  return { db, primary, replicas };
}

export function cut(db: RedisModelCluster, node: RedisModelNode, primary: RedisModelNode) {
  db.cutLinks.add(`${node.name} ${primary.name}`);
}
