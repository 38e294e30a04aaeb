import { rmSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { asRoot, setAside, tryAsRoot } from "../drills/databases/drilled-mysql.ts";
import { lacks } from "../support/prerequisites.ts";
import { addOptions, ENGINES, keysOn, MysqlLab, needsOf, TEST_MS, valueOn } from "./mysql-lab.ts";
import { succeed } from "./postgresql-lab.ts";

const PROBES =
  "(SELECT count(*) FROM information_schema.processlist WHERE info LIKE 'REPLACE INTO paceline%')";

for (const engine of ENGINES) {
  describe.skipIf(lacks(...needsOf(engine)))(engine, { timeout: TEST_MS }, () => {
    test("reports each premise that fails, and waits for absent replicas", async () => {
      const db = new MysqlLab(engine, ["parameters: { max_connections: 77 }"]);
      const primary = await db.start();
      const [replica, other] = db.others(primary);
      const pid = db.serverPid(primary);
      expect(await valueOn(replica, "@@max_connections")).toBe("77");
      await expect(asRoot(replica, ["INSERT INTO shop.written VALUES ('root')"])).rejects.toThrow(
        /read.only/i,
      );

      await asRoot(primary, [db.term("SET GLOBAL rpl_semi_sync_source_enabled = 0")]);
      await db.problem(primary, "restored the semi-synchronous settings");
      await asRoot(replica, ["SET GLOBAL sync_relay_log = 0"]);
      await db.problem(primary, "restored sync_relay_log");
      await asRoot(primary, ["CREATE TABLE shop.old (id INT) ENGINE = MyISAM"]);
      await db.problem(primary, "tables that are not InnoDB (shop.old)");
      await db.healthy(primary);

      const unblock = await db.block(primary, "output", "tcp sport 3306");
      const waiting = tryAsRoot(primary, ["INSERT INTO shop.written VALUES ('waiting')"], 120_000);
      await db.problem(primary, "commits wait, because no replica can confirm them");
      expect(Number(await valueOn(primary, PROBES))).toBeLessThanOrEqual(1);
      await unblock();
      expect(await waiting).toEqual([]);
      await db.healthy(primary);

      await asRoot(other, ["FLUSH PRIVILEGES"]);
      await db.problem(primary, "this replica has errant transactions");
      await db.verify("beside-errant");
      expect(db.serverPid(primary)).toBe(pid);
      expect(db.nodes.flatMap(setAside)).toEqual([]);
    });

    test("reports a bind_address that excludes the service address", async () => {
      const db = new MysqlLab(engine);
      for (const node of db.nodes) {
        if (engine === "MariaDB")
          rmSync(node.host!.pathOf("/etc/mysql/mariadb.conf.d/50-server.cnf"));
        addOptions(node, `bind_address = 10.77.0.${node.index}`);
      }
      const primary = await db.start();
      await db.problem(primary, "clients cannot connect at 10.77.0.100, because bind_address is");
      expect((await primary.paceline("status", "--check")).code).not.toBe(0);
    });

    test("lets no node take over while a replica that is no member acknowledges", async () => {
      const db = new MysqlLab(engine, ["never-confirm: [node3]", "without-replica: wait"]);
      for (const node of db.nodes) node.start();
      const [primary, , outsider] = db.nodes;
      await db.until("both replicas follow", async () => {
        const rows = (await primary!.report())?.resources;
        return rows?.filter((row) => row.replication?.state === "following").length === 2;
      });
      await db.healthy(primary!);
      await succeed(primary!.paceline("node", "maintenance", "node3"));
      const enable = db.term("SET GLOBAL rpl_semi_sync_replica_enabled = 1");
      await asRoot(outsider!, ["STOP REPLICA IO_THREAD", enable, "START REPLICA IO_THREAD"]);
      await db.problem(primary!, "a replica that is not a member acknowledges commits");
      await db.until("no replica can take over", async () =>
        (await primary!.report())?.resources.every(
          (row) => row.nodes[0] !== "node2" || !row.replication?.canTakeOver,
        ),
      );
    });
  });
}

describe.skipIf(lacks(...needsOf("MySQL")))("MySQL", { timeout: TEST_MS }, () => {
  test("promotes no replica that lacks a dump which was loaded without the binary log", async () => {
    const db = new MysqlLab("MySQL");
    const primary = await db.start();
    const replicas = db.others(primary);
    // As mysqldump writes it by default.
    await asRoot(primary, [
      "SET @@SESSION.SQL_LOG_BIN = 0",
      "SET @@GLOBAL.GTID_PURGED = '+3e11fa47-71ca-11e1-9e33-c80aa9429562:1-5'",
      "INSERT INTO shop.written VALUES ('imported')",
    ]);
    await db.problem(primary, "data was loaded without the binary log");
    await db.until("no replica can take over", async () =>
      (await primary.report())?.resources.every(
        (row) => row.role !== "Unpromoted" || !row.replication?.canTakeOver,
      ),
    );
    for (const { name } of replicas)
      await succeed(primary.paceline("resource", "reinit", "db", name));
    expect(await db.verify("copied")).toBe(primary);
    for (const node of replicas) expect(await keysOn(node)).toContain("imported");
    await db.healthy(primary);
  });
});
