import { describe, expect, onTestFinished, test } from "vitest";
import { SqlSession } from "../../src/drivers/mysql/sql/mysql-sql-session.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { asRoot, openAsRoot, SOCKET, setAside } from "../drills/databases/drilled-mysql.ts";
import { lacks } from "../support/prerequisites.ts";
import { ENGINES, MysqlLab, needsOf, probedAt, TEST_MS, valueOn } from "./mysql-lab.ts";
import { blocksOf, follow, keepWriting, reasonsOn } from "./mysql-procedures.ts";
import { succeed } from "./postgresql-lab.ts";

const [LOAD = "", RESTART = ""] = blocksOf("Load a dump");
const LIVE = [
  "CREATE DATABASE live",
  "CREATE TABLE live.orders (id INT AUTO_INCREMENT PRIMARY KEY)",
];
/** The dump then looks like that of a server that has never been in this cluster. */
const RENAME_ACCOUNTS = `sed -i "s/'paceline/'somebody/g" /mnt/backups/all.sql`;
const STREAMS = `(SELECT group_concat(id ORDER BY id) FROM information_schema.processlist
  WHERE command LIKE 'Binlog Dump%')`;

/** Loads the dump while a client writes, and expects all of the client's rows on every node. */
async function loadUnderWrites(db: MysqlLab, primary: LabNode): Promise<void> {
  const before = Number(await valueOn(primary, "(SELECT count(*) FROM live.orders)"));
  const stop = await keepWriting(primary, "live.orders");
  await follow(db, primary, LOAD);
  await asRoot(primary, ["FLUSH PRIVILEGES"], 30_000);
  const count = String(before + (await stop()));
  await db.write(primary, "loaded");
  for (const node of db.nodes)
    await db.until(`${node.name} has the client's rows`, async () => {
      const done = "(SELECT count(*) FROM shop.written WHERE name = 'loaded')";
      return (await valueOn(node, `(SELECT count(*) FROM live.orders WHERE ${done})`)) === count;
    });
}

async function expectOnlyTemporaryWrites(db: MysqlLab, replica: LabNode): Promise<void> {
  await asRoot(await db.primary(), ["GRANT CREATE TEMPORARY TABLES ON shop.* TO app"]);
  await db.verify("granted");
  const insert = "INSERT INTO shop.written VALUES ('on-replica')";
  const refusal = /read.only/i;
  await expect(asRoot(replica, [insert])).rejects.toThrow(refusal);
  const socketPath = replica.host!.pathOf(SOCKET);
  const session = await SqlSession.open({ socketPath, user: "app", password: "app" });
  onTestFinished(() => session.close());
  if (db.engine === "MariaDB")
    await session.query(blocksOf("Temporary tables on replicas", "sql")[0]!);
  await session.query("CREATE TEMPORARY TABLE shop.report AS SELECT * FROM shop.written");
  await expect(session.query(insert)).rejects.toThrow(refusal);
  session.quit();
}

for (const engine of ENGINES) {
  describe.skipIf(lacks(...needsOf(engine)))(engine, { timeout: TEST_MS }, () => {
    test("loads dumps of all schemas while a client writes, and needs no new copy", async () => {
      const db = new MysqlLab(engine);
      let primary = await db.start();
      const [replica] = db.others(primary);
      await expectOnlyTemporaryWrites(db, replica);
      const [dump = ""] = blocksOf(`A dump of ${engine}`);
      const withGtids = dump
        .replace("--set-gtid-purged=OFF", "--set-gtid-purged=ON")
        .replace("mariadb-dump", "mariadb-dump --gtid --master-data");
      await follow(db, replica, dump, "mv /mnt/backups/all.sql /mnt/backups/own.sql", withGtids);
      await asRoot(primary, LIVE);
      const preparations = [RENAME_ACCOUNTS, "mv /mnt/backups/own.sql /mnt/backups/all.sql"];
      for (const [round, preparation] of preparations.entries()) {
        const pids = db.nodes.map((node) => db.serverPid(node));
        await follow(db, primary, preparation);
        await loadUnderWrites(db, primary);
        if (engine === "MySQL") {
          const asker = primary;
          await db.until("status asks for a restart", async () =>
            (await reasonsOn(asker)).includes("ACCOUNTS_REPLACED"),
          );
        } else await db.healthy(primary);
        expect(db.nodes.map((node) => db.serverPid(node))).toEqual(pids);
        if (engine === "MySQL") await follow(db, primary, RESTART);
        else await succeed(primary.paceline("resource", "switchover", "db"));
        const successor = await db.primary();
        expect(successor.name, `round ${round}`).not.toBe(primary.name);
        await db.healthy(successor);
        expect(await successor.hasFailure()).toBe(false);
        primary = successor;
      }
      expect(db.nodes.flatMap(setAside)).toEqual([]);
    });
  });
}

describe.skipIf(lacks(...needsOf("MariaDB")))("MariaDB", { timeout: TEST_MS }, () => {
  test("changes no table and ends no stream while a slow dump has emptied the accounts", async () => {
    const db = new MysqlLab("MariaDB");
    const primary = await db.start();
    const session = await openAsRoot(primary);
    const streams = await valueOn(primary, STREAMS);
    expect(streams).toMatch(/^\d+,\d+$/);
    await session.query("CREATE TABLE shop.accounts AS SELECT * FROM mysql.global_priv");
    await session.query("CREATE OR REPLACE TABLE mysql.gtid_slave_pos (unusable INT)");
    await session.query("TRUNCATE mysql.global_priv");
    await db.severalMonitors(primary);
    await session.query("INSERT INTO mysql.global_priv SELECT * FROM shop.accounts");
    await session.query("DROP TABLE paceline.probe");
    session.quit();
    await db.until("the table returns", () => probedAt(primary));
    expect(await valueOn(primary, STREAMS)).toBe(streams);
    await db.verify("filled");
    await db.healthy(primary);
    expect(db.nodes.flatMap(setAside)).toEqual([]);
  });
});
