import { describe, expect, test } from "vitest";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { asRoot, createMariadb, SCHEMA, setAside } from "../drills/databases/drilled-mysql.ts";
import { lacks } from "../support/prerequisites.ts";
import { keysOn, MysqlLab, needsOf, TEST_MS, valueOn } from "./mysql-lab.ts";
import { succeed } from "./postgresql-lab.ts";

function startByHand(db: MysqlLab, node: LabNode, options: string) {
  const command = `${node.host!.commands} && install -d -o mysql /run/mysqld && exec mariadbd --user=mysql ${options}`;
  db.lab.spawn(node.namespace, "unshare", ["--mount", "--uts", "sh", "-c", command]);
  return db.until(`${node.name} answers`, () => valueOn(node, "1"));
}

describe.skipIf(lacks(...needsOf("MariaDB")))("MariaDB", { timeout: TEST_MS }, () => {
  test("adopts the chosen side of a running dual-master pair, and follows with a binlog reader", async () => {
    const db = new MysqlLab("MariaDB");
    const [discarded, kept] = db.nodes as [LabNode, LabNode];
    for (const node of [discarded, kept]) {
      createMariadb(node.host!);
      await startByHand(db, node, `--bind-address=0.0.0.0 --log-bin=bin --server-id=${node.index}`);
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
    await db.statusSays(kept, "the nodes may hold different databases");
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
