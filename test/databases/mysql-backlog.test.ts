import { describe, expect, onTestFinished, test } from "vitest";
import type { SqlSession } from "../../src/drivers/mysql/sql/mysql-sql-session.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { asRoot, openAsRoot, setAside } from "../drills/databases/drilled-mysql.ts";
import { lacks } from "../support/prerequisites.ts";
import { ADDRESS } from "./database-lab.ts";
import { ENGINES, holdAgent, keysOn, MysqlLab, needsOf, TEST_MS, valueOn } from "./mysql-lab.ts";
import { succeed } from "./postgresql-lab.ts";
import { attributesOf } from "./replicated-lab.ts";

/**
 * Gives the replicas one statement that they apply until the returned sessions end. It polls a user lock, because the
 * agent would end a session whose lock the applier waits for.
 */
async function keepApplying(db: MysqlLab, primary: LabNode): Promise<SqlSession[]> {
  const sessions = await Promise.all(db.others(primary).map(openAsRoot));
  onTestFinished(() => {
    for (const session of sessions) session.close();
  });
  for (const session of sessions) await session.query("DO GET_LOCK('long', 0)");
  await asRoot(primary, [
    `CREATE FUNCTION shop.slow() RETURNS INT DETERMINISTIC BEGIN
      WHILE NOT IS_FREE_LOCK('long') DO DO SLEEP(0.5); END WHILE; RETURN 1; END`,
    "SET SESSION binlog_format = 'STATEMENT'",
    "INSERT INTO shop.bulk VALUES (1, shop.slow())",
  ]);
  return sessions;
}

function appliersOn(db: MysqlLab, nodes: readonly LabNode[]): Promise<string[]> {
  const query = "SELECT id AS id FROM information_schema.processlist WHERE state = 'User sleep'";
  const find = async (node: LabNode) => (await asRoot(node, [query]))[0]?.["id"];
  return Promise.all(nodes.map((node) => db.until("it applies", () => find(node))));
}

/** Kills the server, and waits until its successor on the same node confirms a write at the address. */
async function killAndWrite(db: MysqlLab, primary: LabNode, key: string): Promise<void> {
  const pid = db.serverPid(primary)!;
  process.kill(pid, "SIGKILL");
  await db.until("the server has started again", async () => {
    const next = db.serverPid(primary);
    return next !== undefined && next !== pid && (await primary.hasAddress(ADDRESS));
  });
  await db.until("it accepts writes", async () => {
    const rows = await asRoot(primary, ["SELECT @@global.read_only AS value"]).catch(() => []);
    return rows[0]?.["value"] === "0";
  });
  await db.write(primary, key);
}

for (const engine of ENGINES) {
  describe.skipIf(lacks(...needsOf(engine)))(engine, { timeout: TEST_MS }, () => {
    test("a long statement on the replicas keeps no crashed primary down, and is never restarted", async () => {
      const db = new MysqlLab(engine);
      const primary = await db.start();
      const replicas = db.others(primary);
      const sessions = await keepApplying(db, primary);
      const appliers = await appliersOn(db, replicas);
      await db.write(primary, "queued");
      for (const key of ["after-crash", "after-second-crash"]) await killAndWrite(db, primary, key);
      await db.primary();

      // Only the relay logs have these commits now.
      await primary.crash();
      await db.reason(replicas[0], "PROMOTION_AWAITS_REPLAY");
      expect(await appliersOn(db, replicas)).toEqual(appliers);
      for (const node of replicas) expect(await keysOn(node)).toEqual(["first"]);
      for (const session of sessions) session.quit();
      await db.verify("failed-over", replicas);
      for (const node of replicas) expect(await node.hasFailure()).toBe(false);
    });

    test("a replica that becomes a member as a long statement begins confirms without waiting for it", async () => {
      const db = new MysqlLab(engine);
      const primary = await db.start();
      const [member, joining] = db.others(primary);
      expect(joining.name).toBe("node3");
      const accounts = `(SELECT count(*) FROM mysql.user WHERE user LIKE 'paceline\\_________')`;
      await db.define(primary, "never-confirm: [node3]");
      await db.until("node3 streams without confirming", async () => {
        const [status] = await asRoot(joining, ["SHOW REPLICA STATUS"]);
        const state = (await attributesOf(joining))?.["paceline-replication-db-server"];
        return (
          Object.values(status ?? {}).includes("paceline") && /following.*sync=no/.test(`${state}`)
        );
      });
      const resume = await holdAgent(joining);
      await db.define(primary);
      await db.until(
        "node3 has an account",
        async () => (await valueOn(primary, accounts)) === "2",
      );
      await keepApplying(db, primary);
      await appliersOn(db, [joining]);
      resume();
      await member.crash();
      await db.write(primary, "confirmed-by-node3");
      expect(await keysOn(joining)).toEqual(["first"]);
    });

    test("a former member keeps its account until it has applied what it has confirmed", async () => {
      const db = new MysqlLab(engine);
      const primary = await db.start();
      const [, leaving] = db.others(primary);
      const account = async () => {
        const [status] = await asRoot(leaving, ["SHOW REPLICA STATUS"]);
        return status?.["Source_User"] ?? status?.["Master_User"];
      };
      const confirming = await account();
      expect(confirming).toMatch(/^paceline_\w{8}$/);
      const sessions = await keepApplying(db, primary);
      const appliers = await appliersOn(db, [leaving]);
      await db.write(primary, "queued");
      await db.define(primary, `never-confirm: [${leaving.name}]`);
      await db.until(
        "its account is dropped",
        async () =>
          (await valueOn(
            primary,
            `(SELECT count(*) FROM mysql.user WHERE user = '${confirming}')`,
          )) === "0",
      );
      await db.severalMonitors(primary);
      expect(await account()).toBe(confirming);
      expect(await appliersOn(db, [leaving])).toEqual(appliers);
      for (const session of sessions) session.quit();
      await db.until("it uses the shared account", async () => (await account()) === "paceline");
      await db.write(primary, "later");
      await db.until("it has every row", async () => (await keysOn(leaving)).length === 3);
    });

    test("a crashed primary commits again although both appliers have failed", async () => {
      const db = new MysqlLab(engine);
      const primary = await db.start();
      await asRoot(primary, [
        "SET sql_log_bin = 0",
        "CREATE TABLE shop.unlogged (id INT PRIMARY KEY)",
        "SET sql_log_bin = 1",
        "INSERT INTO shop.unlogged VALUES (1)",
      ]);
      await db.write(primary, "queued");
      await db.problem(primary, "NO_TAKEOVER");
      await killAndWrite(db, primary, "after-crash");
      for (const { name } of db.others(primary))
        await succeed(primary.paceline("resource", "reinit", "db", name));
      expect(await db.verify("repaired")).toBe(primary);
      expect(setAside(primary)).toEqual([]);
      await db.healthy(primary);
    });

    test("the replicas apply a backlog after a power loss of all nodes", async () => {
      const db = new MysqlLab(engine);
      const primary = await db.start();
      await asRoot(primary, [
        "SET SESSION binlog_format = 'STATEMENT'",
        "INSERT INTO shop.bulk VALUES (1, IF(@@global.read_only, SLEEP(45), 0))",
      ]);
      await db.write(primary, "queued");
      await Promise.all(db.nodes.map((node) => node.crash()));
      for (const node of db.nodes) node.start();
      if (engine === "MariaDB") await db.reason(primary, "COMMITS_AWAIT_REPLAY");
      expect(await db.verify("restarted")).toBe(primary);
    });
  });
}
