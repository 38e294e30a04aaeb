import { describe, expect, test } from "vitest";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import { answers, reports, reportsNothing } from "./postgresql-changes.ts";
import {
  DATA,
  DEBIAN_PROGRAMS,
  NEWEST,
  OTHER_VERSION,
  PostgresqlLab,
  setAside,
  sql,
  succeed,
  TEST_MS,
} from "./postgresql-lab.ts";

const LOGICAL = "parameters: { wal_level: logical }";

async function consume(node: LabNode): Promise<string> {
  return (
    (await sql(node, "select data from pg_logical_slot_get_changes('feed', null, null)")) ?? ""
  );
}

/** Writes that many segments of WAL, and lets each node remove those that it does not keep. */
async function advanceWal(
  db: PostgresqlLab,
  primary: LabNode,
  nodes: readonly LabNode[],
  segments: number,
): Promise<void> {
  for (let count = 0; count < segments; count++) {
    await db.write(primary, "filler");
    await sql(primary, "select pg_switch_wal()");
  }
  await db.until(
    "the checkpoint ends",
    async () => (await sql(primary, "checkpoint")) !== undefined,
  );
  await db.verify(`after-${await sql(primary, "select pg_current_wal_lsn()")}`, nodes);
  for (const node of nodes)
    await db.until(
      "the checkpoint ends",
      async () => (await sql(node, "checkpoint")) !== undefined,
    );
}

describe.skipIf(lacks(NAMESPACES, DEBIAN_PROGRAMS))(
  "PostgreSQL's slots",
  { timeout: TEST_MS },
  () => {
    test("keep the WAL for a replica that misses a switchover, and release it afterwards", async () => {
      const db = new PostgresqlLab("parameters: { wal_keep_size: 0 }");
      db.start();
      const first = await db.verify("first");
      const [successor, absent] = db.others(first);
      await absent.stop();
      await advanceWal(db, first, [first, successor], 4);
      await succeed(first.paceline("resource", "switchover", "db", successor.name));
      await advanceWal(db, await db.verify("second", [first, successor]), [first, successor], 1);
      absent.start();
      await db.verify("third");
      expect(setAside(absent, "replaced")).toEqual([]);
      await sql(successor, "checkpoint");
      const segment = await sql(
        successor,
        "select redo_lsn - (redo_lsn - '0/0') % 16777216 from pg_control_checkpoint()",
      );
      await advanceWal(db, successor, db.nodes, 1);
      await answers(
        db,
        db.nodes,
        `select count(*) from pg_replication_slots where restart_lsn >= '${segment}'`,
        "2",
      );
    });

    test("that cannot follow the primary are named before and after a switchover", async () => {
      const db = new PostgresqlLab(LOGICAL);
      db.start();
      const first = await db.verify("first");
      await sql(first, "select pg_create_logical_replication_slot('feed', 'test_decoding')");
      await advanceWal(db, first, db.nodes, 9);
      await reports(db, first, "unused replication slots retain WAL on this primary: feed");
      const { stdout, stderr } = await first.paceline("resource", "switchover", "db");
      expect(stdout + stderr).toMatch(/logical (replication )?slot/);
      await db.verify("second");
      await reports(db, first, "unused replication slots retain WAL on this replica: feed");
      await sql(first, "select pg_drop_replication_slot('feed')");
      await reportsNothing(db);
    });

    test.skipIf(lacks(OTHER_VERSION))(
      "with `failover` follow the primary, there and back",
      async () => {
        const db = new PostgresqlLab(
          `bin-directory: ${NEWEST}`,
          `data-directory: ${DATA}`,
          LOGICAL,
        );
        db.start();
        const first = await db.verify("first");
        await sql(
          first,
          "select pg_create_logical_replication_slot('feed', 'test_decoding', failover => true)",
        );
        const synchronized = async (primary: LabNode): Promise<void> => {
          const ready =
            "select count(*) from pg_replication_slots where synced and not temporary and invalidation_reason is null";
          await db.until("the replicas have the slot", async () => {
            await sql(primary, "select pg_log_standby_snapshot()");
            await consume(primary);
            const counts = await Promise.all(db.others(primary).map((node) => sql(node, ready)));
            return counts.every((count) => count === "1");
          });
        };
        await synchronized(first);
        await db.write(first, "before-switchover");
        const { stdout, stderr } = await first.paceline("resource", "switchover", "db");
        expect(stdout + stderr).not.toContain("slot");
        const second = await db.verify("second");
        expect(second.name).not.toBe(first.name);
        expect(await consume(second)).toContain("before-switchover");
        await synchronized(second);
        await reportsNothing(db);

        // The consumer waits for both members, and for an absent one only until it has left them.
        const awaited =
          "select string_to_array(current_setting('synchronized_standby_slots'), ',')";
        await answers(db, [second], `select cardinality((${awaited}))`, "2");
        const [absent] = db.others(second).filter((node) => node !== first);
        await absent!.crash();
        await answers(db, [second], awaited, `{paceline_${first.name}}`);
        await db.write(second, "one-replica");
        expect(await consume(second)).toContain("one-replica");
        absent!.start();
        await db.verify("third");

        await db.write(second, "before-crash");
        await second.crash();
        const third = await db.verify("fourth", db.others(second));
        expect(await consume(third)).toContain("before-crash");
      },
    );
  },
);
