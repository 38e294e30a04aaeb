import { once } from "node:events";
import { connect } from "node:net";
import { describe, expect, onTestFinished, test } from "vitest";
import { asRoot, SOCKET } from "../drills/databases/drilled-mysql.ts";
import { lacks } from "../support/prerequisites.ts";
import {
  addOptions,
  ENGINES,
  holdAgent,
  MysqlLab,
  needsOf,
  TEST_MS,
  valueOn,
} from "./mysql-lab.ts";
import { succeed } from "./postgresql-lab.ts";

for (const engine of ENGINES) {
  describe.skipIf(lacks(...needsOf(engine)))(engine, { timeout: TEST_MS }, () => {
    test("a promotion ends a session that is still logging in, because it would stay read-only", async () => {
      const db = new MysqlLab(engine);
      for (const node of db.nodes) addOptions(node, "connect_timeout = 3600");
      const primary = await db.start();
      const [successor] = db.others(primary);
      const login = connect(successor.host!.pathOf(SOCKET)).on("error", () => undefined);
      onTestFinished(() => void login.destroy());
      await once(login, "data");
      await succeed(primary.paceline("resource", "switchover", "db", successor.name));
      await db.write(successor, "switched");
      expect(login.closed).toBe(true);
    });
  });
}

// MySQL creates a replica's account before it accepts connections.
describe.skipIf(lacks(...needsOf("MariaDB")))("MariaDB", { timeout: TEST_MS }, () => {
  test("a replica becomes a member although the primary has logged in before its account had privileges", async () => {
    const db = new MysqlLab("MariaDB");
    const primary = await db.start();
    const [replica] = db.others(primary);
    const locally = (...statements: string[]) =>
      asRoot(replica, ["SET sql_log_bin = 0, tx_read_only = 0", ...statements]);
    const resume = await holdAgent(replica);
    await locally("REVOKE SLAVE MONITOR ON *.* FROM paceline", "KILL USER paceline");
    const members = "(SELECT count(*) FROM mysql.user WHERE user LIKE 'paceline\\_________')";
    await db.until("it is no member", async () => (await valueOn(primary, members)) === "1");
    await locally("GRANT SLAVE MONITOR ON *.* TO paceline");
    resume();
    expect(await db.verify("granted")).toBe(primary);
  });
});
