import { describe, expect, test } from "vitest";
import type { RedisModelCluster } from "./redis-model-cluster.ts";
import type { RedisModelNode } from "./redis-model-node.ts";
import { includes } from "./redis-model-server.ts";
import { cut, heal, recovers, serves, started } from "./redis-model-steps.ts";

/** States of a replica in which an operator may take over. */
const BEFORE_PROMOTION: Record<string, (db: RedisModelCluster, node: RedisModelNode) => void> = {
  "it was following": () => undefined,
  "its files were not those of the copy yet": (_, node) => {
    node.disk.note = "";
  },
  "the agent had failed to promote it": (db, node) => {
    for (const other of db.nodes)
      if (other !== db.primary && other !== node) cut(db, other, db.primary!);
    db.runFor(500);
    db.end(db.primary!, "crash", false);
    db.runFor(8_000);
    db.staleViews.set(node.name, db.view());
    db.call(node, "promote");
    db.runFor(15_000);
    expect(db.reasons.at(-1)).toContain("could not be recorded");
    db.staleViews.clear();
    db.runFor(2_000);
  },
  "it had restarted, and found no primary": (db, node) => {
    db.end(db.primary!, "crash", false);
    db.end(node, "stop");
    db.runFor(8_000);
  },
};

describe.each([1, 2, 3, 4, 5])("Redis with seed %i", (seed) => {
  test.each([true, false])(
    "keeps the writes of a promotion by hand (it has all others: %s)",
    (isComplete) => {
      const { db, primary, replicas } = started(seed);
      const [chosen, other] = replicas;
      for (const { name } of db.nodes) db.stalled.add(name);
      primary.server!.isPaused = isComplete;
      if (!isComplete) cut(db, chosen, primary);
      db.runFor(3_000);
      db.end(primary, "crash");
      chosen.server!.promote();
      if (isComplete) other.server!.replicaOf(chosen.name, "");
      db.runFor(3_000);
      const write = chosen.server!.data!;
      heal(db);
      expect(serves(db, 2)).toBe(isComplete);
      expect(includes(chosen.server!.data, write)).toBe(true);
      if (isComplete) expect(db.primary).toBe(chosen);
      else expect(chosen.attributes["paceline-choice-db"]).toMatch(/^loss /);
    },
  );

  test("does not overwrite the writes of a promotion by hand beside a live primary", () => {
    const { db, replicas } = started(seed);
    const [stray] = replicas;
    stray.server!.promote();
    stray.server!.write(1);
    const write = stray.server!.data!;
    db.runFor(5_000);
    db.end(stray, "crash");
    db.runFor(20_000);
    expect(serves(db)).toBe(true);
    expect(includes(stray.server!.data, write)).toBe(true);
  });

  test.each(Object.entries(BEFORE_PROMOTION))(
    "keeps the writes of a promotion by hand that was shut down before any monitor: %s",
    (_, prepare) => {
      const { db, replicas } = started(seed);
      const [stray] = replicas;
      prepare(db, stray);
      stray.server!.promote();
      stray.server!.write(1);
      const write = stray.server!.data!;
      stray.save();
      db.end(stray, "crash");
      db.runFor(20_000);
      expect(includes(stray.server!.data, write)).toBe(true);
      expect(stray.attributes["paceline-choice-db"]).toMatch(/^loss /);
    },
  );

  test("keeps the writes of a promotion by hand on a server that the agent had failed to promote", () => {
    const { db, replicas } = started(seed);
    const [stray] = replicas;
    BEFORE_PROMOTION["the agent had failed to promote it"]!(db, stray);
    stray.server!.promote();
    stray.server!.write(1);
    db.runFor(20_000);
    expect(stray.attributes["paceline-choice-db"]).toMatch(/^loss /);
    expect(stray.disk.divergence).toMatch(/^promoted /);
  });

  test("needs no operator after a power loss in a promotion that had saved a snapshot", () => {
    const { db, primary } = started(seed);
    for (const node of db.nodes) db.end(node, "crash");
    db.runFor(8_000);
    db.staleViews.set(primary.name, db.view());
    const { record } = primary.steps;
    primary.steps.record = (request) => {
      if (request.swap && primary.server?.isPrimary && primary.disk.saved === undefined) {
        primary.server.write(1);
        primary.save();
        primary.resumesAt = db.now + 500;
      }
      return record(request);
    };
    db.call(primary, "promote");
    while (primary.disk.saved === undefined && db.now < 600_000) db.runFor(100);
    primary.steps.record = record;
    db.end(primary, "crash");
    expect(recovers(db)).toBe(true);
  });

  test("ignores the sightings from before a return to release 0.4", () => {
    const { db } = started(seed);
    const stopAll = () => {
      for (const node of db.nodes) db.end(node, "stop");
    };
    stopAll();
    db.runFor(8_000);
    const steps = db.nodes.map((node) => ({ ...node.steps }));
    for (const node of db.nodes)
      Object.assign(node.steps, { readSighting: () => "", writeSighting: () => true });
    stopAll();
    expect(recovers(db)).toBe(true);
    db.call(db.primary!, "demote");
    db.runFor(6_000);
    stopAll();
    for (const [index, node] of db.nodes.entries()) Object.assign(node.steps, steps[index]);
    expect(recovers(db)).toBe(true);
  });
});
