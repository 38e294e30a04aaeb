import { describe, expect, test } from "vitest";
import { asRoot, MYSQL_BIN, setAside, tryAsRoot } from "../drills/databases/drilled-mysql.ts";
import { lacks } from "../support/prerequisites.ts";
import {
  addOptions,
  ENGINES,
  keysOn,
  MysqlLab,
  needsOf,
  serverLog,
  TEST_MS,
  valueOn,
} from "./mysql-lab.ts";
import { succeed } from "./postgresql-lab.ts";

const LARGE = [
  "BEGIN",
  ...Array.from(
    { length: 100 },
    (_, id) => `INSERT INTO shop.bulk VALUES (${id}, repeat('x', 100000))`,
  ),
  "COMMIT",
];

for (const engine of ENGINES) {
  describe.skipIf(lacks(...needsOf(engine)))(engine, { timeout: TEST_MS }, () => {
    test("fails over while parallel appliers have half a transaction", async () => {
      const db = new MysqlLab(engine);
      const workers = engine === "MySQL" ? "replica_parallel_workers" : "slave_parallel_threads";
      for (const node of db.nodes) addOptions(node, `${workers} = 4`);
      const primary = await db.start();
      const replicas = db.others(primary);
      const unblock: (() => Promise<unknown>)[] = [];
      for (const node of replicas)
        unblock.push(await db.block(node, "input", "tcp sport 3306 quota over 4 mbytes"));
      const large = tryAsRoot(primary, LARGE, 120_000);
      for (const node of replicas) {
        await db.until(`${node.name} has part of the transaction`, async () => {
          const [status] = await asRoot(node, ["SHOW REPLICA STATUS"]);
          return Number(status?.["Relay_Log_Space"]) > 1_000_000;
        });
      }
      await primary.crash();
      expect(await large).toBeUndefined();
      await Promise.all(unblock.map((each) => each()));

      const successor = await db.verify("failed-over", replicas);
      expect(await valueOn(successor, "(SELECT count(*) FROM shop.bulk)")).toBe("0");
      for (const node of replicas) expect(serverLog(node)).not.toContain("deferring to exit");
      primary.start();
      await db.verify("returned");
      expect(await valueOn(primary, "(SELECT count(*) FROM shop.bulk)")).toBe("0");
      expect(setAside(primary)).toHaveLength(engine === "MySQL" ? 1 : 0);
    });

    test("applies the relay logs after a power loss of all nodes, without the primary", async () => {
      const db = new MysqlLab(engine);
      const primary = await db.start();
      const replicas = db.others(primary);
      for (const node of replicas) await db.delayApplier(node);
      for (let i = 0; i < 10; i++) await db.write(primary, `lagging-${i}`);
      for (const node of replicas) expect(await keysOn(node)).toEqual(["first"]);
      await Promise.all(db.nodes.map((node) => node.crash()));
      for (const node of replicas) node.start();
      await db.verify("restarted", replicas);
    });

    test("repeats lost acknowledgements, but only for what a member has received", async () => {
      const db = new MysqlLab(engine);
      const primary = await db.start();
      const pid = db.serverPid(primary);
      const write = (prefix: string) =>
        Array.from({ length: 8 }, (_, index) =>
          tryAsRoot(primary, [`INSERT INTO shop.written VALUES ('${prefix}${index}')`], TEST_MS),
        );
      // Replicas still receive, and still answer the primary's queries.
      const unblock = await db.block(primary, "input", "tcp dport 3306 tcp flags & psh == psh");
      expect(await Promise.all(write("received"))).not.toContain(undefined);
      await unblock();
      expect(await db.verify("repeated")).toBe(primary);
      expect(db.serverPid(primary)).toBe(pid);

      await db.block(primary, "output", "tcp sport 3306");
      const waiting = write("unsent");
      await db.problem(primary, "commits wait, because no replica");
      process.kill(pid!, "SIGKILL");
      expect(new Set(await Promise.all(waiting))).toEqual(new Set([undefined]));
    });

    test("confirms no waiting commit when it stops a primary", async () => {
      const db = new MysqlLab(engine);
      const primary = await db.start();
      await db.block(primary, "output", "tcp sport 3306");
      const waiting = ["a", "b", "c"].map((key) =>
        tryAsRoot(primary, [`INSERT INTO shop.written VALUES ('${key}')`], TEST_MS),
      );
      await db.commitWaits(primary);
      await primary.stop();
      expect(await Promise.all(waiting)).toEqual([undefined, undefined, undefined]);
      await db.verify("failed-over", db.others(primary));
    });

    test("commits without replicas with durability: async, and fails over", async () => {
      const db = new MysqlLab(engine, ["durability: async"]);
      for (const node of db.nodes) node.start();
      const primary = await db.primary();
      const unblock = await db.block(primary, "output", "tcp sport 3306");
      await asRoot(primary, ["CREATE DATABASE alone"]);
      await unblock();
      const exists =
        "(SELECT count(*) FROM information_schema.schemata WHERE schema_name = 'alone')";
      for (const node of db.nodes)
        await db.until(`${node.name} follows`, async () => (await valueOn(node, exists)) === "1");
      await db.healthy(primary);
      await primary.crash();
      const successor = await db.primary(db.others(primary));
      await asRoot(successor, ["DROP DATABASE alone"]);
    });
  });
}

describe.skipIf(lacks(...needsOf("MySQL")))("MySQL", { timeout: TEST_MS }, () => {
  test("lets a binlog reader continue by GTID through the address", async () => {
    const db = new MysqlLab("MySQL");
    const primary = await db.start();
    const read = await valueOn(primary, "@@gtid_executed");
    await db.write(primary, "before-failover");
    await primary.crash();
    const successor = await db.verify("after-failover", db.others(primary));
    const login = ["--no-defaults", "-h10.77.0.100", "-uadmin", "-padmin"];
    const options = ["--read-from-remote-source=BINLOG-DUMP-GTIDS", `--exclude-gtids=${read}`];
    const reading = successor.exec(
      `${MYSQL_BIN}/mysqlbinlog`,
      ...login,
      ...options,
      "-v",
      "--to-last-log",
      "",
    );
    await succeed(reading);
    expect((await reading).stdout.match(/(?<=@1=')[a-z-]+/g)).toEqual([
      "before-failover",
      "after-failover",
    ]);
  });
});
