import { describe, expect, test } from "vitest";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import {
  asRoot,
  createMariadb,
  MYSQL_BIN,
  SCHEMA,
  setAside,
} from "../drills/databases/drilled-mysql.ts";
import { lacks } from "../support/prerequisites.ts";
import { ENGINES, keysOn, MysqlLab, needsOf, TEST_MS, valueOn } from "./mysql-lab.ts";
import { onHost, succeed } from "./postgresql-lab.ts";

describe.skipIf(lacks(...needsOf("MariaDB")))("MariaDB", { timeout: TEST_MS }, () => {
  test("adopts the chosen side of a running dual-master pair, and follows with a binlog reader", async () => {
    const db = new MysqlLab("MariaDB");
    const [discarded, kept] = db.nodes as [LabNode, LabNode];
    for (const node of [discarded, kept]) {
      createMariadb(node.host!);
      await db.startByHand(node, `--bind-address=0.0.0.0 --log-bin=bin --server-id=${node.index}`);
      await asRoot(node, [
        ...[
          "SET sql_log_bin = 0",
          ...SCHEMA,
          `INSERT INTO shop.written VALUES ('only-${node.name}')`,
        ],
        `CHANGE MASTER TO MASTER_HOST = '10.77.0.${3 - node.index}', MASTER_USER = 'admin', MASTER_PASSWORD = 'admin'`,
        "START SLAVE",
      ]);
    }
    const pid = db.serverPid(kept);
    for (const node of db.nodes) node.start();
    await db.problem(kept, "the nodes may hold different databases");
    expect(db.serverPid(kept)).toBe(pid);
    await db.until("the choice is accepted", async () => {
      return (
        (await kept.paceline("resource", "choose-data", "db", "node2", "--accept-loss")).code === 0
      );
    });
    expect(await db.verify("adopted")).toBe(kept);
    for (const node of db.nodes)
      expect((await keysOn(node)).sort()).toEqual(["adopted", "only-node2"]);
    expect(setAside(discarded)).toHaveLength(1);

    await asRoot(kept, [
      "CREATE EVENT shop.on1 ON SCHEDULE EVERY 1 DAY DO DO 1",
      "CREATE EVENT shop.off1 ON SCHEDULE EVERY 1 DAY DISABLE DO DO 1",
    ]);
    await db.until("the probe has noted the event", () =>
      valueOn(kept, "(SELECT enabled_events FROM paceline.probe)"),
    );
    await db.healthy(kept);
    const position = await valueOn(kept, "@@gtid_binlog_pos");
    await db.write(kept, "before-failover");
    await kept.crash();
    const successor = await db.verify("after-failover", db.others(kept));
    const enabled =
      "(SELECT group_concat(event_name) FROM information_schema.events WHERE status = 'ENABLED')";
    expect(await valueOn(successor, enabled)).toBe("on1");
    const reader = [
      "mariadb-binlog",
      "--no-defaults",
      "-R",
      "-h10.77.0.100",
      "-uadmin",
      "-padmin",
      "-v",
      "--to-last-log",
    ];
    const [log] = await asRoot(successor, ["SHOW BINARY LOGS"]);
    const reading = successor.exec(...reader, `--start-position=${position}`, log!["Log_name"]!);
    await succeed(reading);
    expect((await reading).stdout.match(/(?<=@1=')[a-z-]+/g)).toEqual([
      "before-failover",
      "after-failover",
    ]);
  });
});

for (const engine of ENGINES) {
  describe.skipIf(lacks(...needsOf(engine)))(engine, { timeout: TEST_MS }, () => {
    test("adopts a running primary whose replica uses file positions, without --accept-loss", async () => {
      const db = new MysqlLab(engine);
      const [replica, primary] = db.nodes as [LabNode, LabNode];
      for (const node of [replica, primary]) {
        if (engine === "MariaDB") createMariadb(node.host!);
        else await succeed(onHost(node, `${MYSQL_BIN}/mysqld --initialize-insecure --user=mysql`));
        await db.startByHand(
          node,
          `--bind-address=0.0.0.0 --log-bin=bin --server-id=${node.index}`,
        );
      }
      await asRoot(primary, [...SCHEMA, "INSERT INTO shop.written VALUES ('old')"]);
      const source = "SOURCE_HOST = '10.77.0.2', SOURCE_USER = 'admin', SOURCE_PASSWORD = 'admin'";
      await asRoot(replica, [
        engine === "MySQL"
          ? `CHANGE REPLICATION SOURCE TO ${source}, SOURCE_SSL = 1`
          : `CHANGE MASTER TO ${source.replaceAll("SOURCE", "MASTER")}, MASTER_USE_GTID = no`,
        "START REPLICA",
      ]);
      await db.until("it replicates", async () => (await keysOn(replica)).includes("old"));
      for (const node of db.nodes) node.start();
      await db.problem(primary, "choose-data");
      const choose = (node: LabNode) =>
        primary.paceline("resource", "choose-data", "db", node.name);
      await db.until("the primary is accepted", async () => {
        expect((await choose(replica)).code).not.toBe(0);
        return (await choose(primary)).code === 0;
      });
      expect(await db.verify("adopted")).toBe(primary);
      for (const node of db.nodes) expect((await keysOn(node)).sort()).toEqual(["adopted", "old"]);
      expect(db.nodes.map((node) => setAside(node).length)).toEqual([1, 0, 0]);
    });
  });
}
