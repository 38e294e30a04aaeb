import { mkdirSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { setAside } from "../drills/databases/drilled-mysql.ts";
import { MARIADB_DATA } from "../support/installed-servers.ts";
import { lacks } from "../support/prerequisites.ts";
import { ENGINES, MysqlLab, needsOf, TEST_MS } from "./mysql-lab.ts";
import { succeed } from "./postgresql-lab.ts";

for (const engine of ENGINES) {
  describe.skipIf(lacks(...needsOf(engine)))(engine, { timeout: TEST_MS }, () => {
    test("switches over and restarts without a new copy, and reinit makes one", async () => {
      const db = new MysqlLab(engine);
      // As on a volume of its own, the data directory has a directory that only root can read.
      for (const { host } of db.nodes) mkdirSync(host!.pathOf(`${MARIADB_DATA}/lost+found`), 0o700);
      const first = await db.start();
      const [second, third] = db.others(first);
      await db.healthy(first);

      await succeed(first.paceline("resource", "switchover", "db", second.name));
      expect(await db.verify("switched")).toBe(second);

      const before = db.nodes.map((node) => db.serverPid(node));
      await succeed(first.paceline("resource", "restart", "db", "--rolling"));
      const primary = await db.verify("restarted");
      for (const node of db.nodes) expect(before).not.toContain(db.serverPid(node));
      expect(db.nodes.flatMap(setAside)).toEqual([]);

      const replica = primary === third ? first : third;
      await succeed(first.paceline("resource", "reinit", "db", replica.name));
      await db.verify("copied");
      expect(db.nodes.filter((node) => setAside(node).length > 0)).toEqual([replica]);
      await db.problem(first, `set aside ${MARIADB_DATA}/.paceline/replaced-`);
    });
  });
}
