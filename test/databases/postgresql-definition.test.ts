import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import { ADDRESS, asClient } from "./database-lab.ts";
import { answers, define, reports, reportsNothing } from "./postgresql-changes.ts";
import {
  DEBIAN_PROGRAMS,
  driverPid,
  PostgresqlLab,
  serverLog,
  serverPid,
  sql,
  succeed,
  TEST_MS,
} from "./postgresql-lab.ts";

const ADMIT = '"host all postgres 10.77.0.0/24 trust"';

describe.skipIf(lacks(NAMESPACES, DEBIAN_PROGRAMS))(
  "PostgreSQL's definition",
  { timeout: TEST_MS },
  () => {
    test("changes parameters, hba and max-retained-wal on all nodes without a restart", async () => {
      const db = new PostgresqlLab();
      db.start();
      const primary = await db.verify("first");
      const pids = db.nodes.map(serverPid);
      const connects = async () =>
        (await asClient(db.lab, "psql", "-wh", ADDRESS, "-U", "postgres", "-Atc", "select 1")) ===
        "1\n";
      expect(await connects()).toBe(false);
      await sql(primary, "alter system set work_mem = '5MB'");
      const good = String.raw`parameters: { work_mem: 7MB, my.text: "it's \\ # ü" }`;
      const rules = `hba: [${ADMIT}, "local all app md5"]`;
      expect(await define(primary, good, rules, "max-retained-wal: 1GB")).not.toContain("failed");
      const shown = "show work_mem; show my.text; show max_slot_wal_keep_size";
      await answers(db, db.nodes, shown, "7MB\nit's \\ # ü\n1GB");
      await db.until("a client connects", connects);
      await reportsNothing(db);

      // The last two pass `postgres -C`, and would still prevent a start.
      for (const [bad, reason] of [
        ["work_men: 1MB", 'unrecognized configuration parameter "work_men"'],
        ["work_mem: lots", 'invalid value for parameter "work_mem"'],
        ["shared_preload_libraries: absent", 'could not access file "absent"'],
        ["shared_buffers: 4TB", "MB of shared memory"],
      ] as const) {
        expect(await define(primary, `parameters: { ${bad} }`, rules)).toContain(reason);
        for (const node of db.nodes) await reports(db, node, reason);
        await answers(db, db.nodes, shown, "7MB\nit's \\ # ü\n1GB");
      }
      // Only the server knows the options of a method.
      await define(
        primary,
        good,
        'hba: ["host all all all reject", "host all all all md5 colour=red"]',
      );
      for (const node of db.nodes)
        await reports(db, node, 'unrecognized authentication option name: "colour"');
      expect(await connects()).toBe(true);
      expect(db.nodes.map(serverPid)).toEqual(pids);

      const [replica] = db.others(primary);
      await define(
        primary,
        "parameters: { work_men: 1MB }",
        'hba: ["host all all all md5 colour=red"]',
      );
      await replica.stop();
      replica.start();
      await db.verify("second");
      await answers(db, [replica], "show work_mem", "7MB");

      await define(primary);
      await answers(db, db.nodes, "show work_mem; show max_slot_wal_keep_size", "4MB\n8GB");
      await db.until("the client is refused", async () => !(await connects()));
      await reportsNothing(db);
      expect(serverPid(primary)).toBe(pids[primary.index - 1]);
    });

    test("costs an idle node no process and no line in the server's log", async () => {
      const db = new PostgresqlLab(
        "parameters: { log_statement: all, archive_mode: on, archive_command: 'true' }",
        `hba: [${ADMIT}]`,
      );
      db.start();
      await db.verify("first");
      // Field 11 of proc_pid_stat(5) counts the page faults of the children that have exited.
      const activity = () =>
        db.nodes
          .flatMap((node) => [
            readFileSync(`/proc/${driverPid(node)}/stat`, "utf8")
              .split(") ")[1]!
              .split(" ")[8],
            serverLog(node).length,
          ])
          .join();
      await db.until("nothing happens for two rounds of checks", async () => {
        const before = activity();
        await sleep(12_000);
        return activity() === before;
      });
    });

    test("shows a pending restart until a rolling restart has applied it", async () => {
      const db = new PostgresqlLab();
      db.start();
      const first = await db.verify("first");
      const parameters = (limit: number) =>
        `parameters: { max_connections: ${limit}, shared_buffers: 32MB, synchronous_commit: remote_apply }`;
      await define(first, parameters(200));
      for (const node of db.nodes) {
        await reports(db, node, "restart pending for shared_buffers, synchronous_commit");
        await reports(db, node, "restart pending for max_connections");
      }
      await succeed(first.paceline("resource", "restart", "db", "--rolling"));
      await db.verify("second");
      await answers(
        db,
        db.nodes,
        "show max_connections; show shared_buffers; show synchronous_commit",
        "200\n32MB\nremote_apply",
      );
      await reportsNothing(db);
      await define(first, parameters(150));
      await reports(db, first, "max_connections stays at 200 instead of 150");
    });

    test("is the remedy for a limit that ALTER SYSTEM has raised on one node", async () => {
      const db = new PostgresqlLab();
      db.start();
      const first = await db.verify("first");
      await sql(first, "alter system set max_connections = 200");
      await reports(db, first, "ALTER SYSTEM changes only this node");
      await succeed(first.paceline("resource", "restart", "db", "--rolling"));
      await db.verify("second");
      await reports(db, first, "max_connections is 200 on this node and 100 on the primary");
      await succeed(first.paceline("resource", "switchover", "db", first.name));
      await db.verify("third");
      await answers(db, db.nodes, "show max_connections", "200");
      expect(await first.hasFailure()).toBe(false);
      await define(first, "parameters: { max_connections: 200 }");
      await reportsNothing(db);
    });
  },
);
