import { describe, expect, test } from "vitest";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import {
  DATA,
  DEBIAN_PROGRAMS,
  insert,
  onHost,
  PostgresqlLab,
  serverPid,
  sql,
  succeed,
  TEST_MS,
} from "./postgresql-lab.ts";

describe.skipIf(lacks(NAMESPACES, DEBIAN_PROGRAMS))("PostgreSQL", { timeout: TEST_MS }, () => {
  test("keeps a commit that ALTER SYSTEM lets the primary confirm alone", async () => {
    const db = new PostgresqlLab();
    db.start();
    const primary = await db.verify("first");
    const [replica] = db.others(primary);
    const blackhole = (verb: string) =>
      succeed(primary.exec("ip", "rule", verb, "ipproto", "tcp", "blackhole"));
    // No monitor repairs the file before the commit.
    await succeed(primary.paceline("resource", "maintenance", "db", "--wait"));
    await sql(primary, "alter system set synchronous_standby_names = ''");
    await sql(primary, "select pg_reload_conf()");
    await blackhole("add");
    await sql(primary, "select pg_terminate_backend(pid, 2000) from pg_stat_replication");
    await db.write(primary, "alone");
    await succeed(primary.paceline("resource", "manage", "db"));
    await db.until("the setting is back", async () =>
      (await sql(primary, "show synchronous_standby_names"))?.startsWith("ANY"),
    );
    expect(await insert(primary, "unconfirmed")).toBe(false);

    await primary.crash();
    await db.problem(replica, "confirmed commits could be lost");
    await blackhole("del");
    primary.start();
    await db.verify("second");
  });

  test("with `async`, a standby of the primary promotes no replica that lacks commits", async () => {
    const db = new PostgresqlLab("durability: async");
    db.start();
    const primary = await db.verify("first");
    const blackhole = (verb: string) =>
      succeed(primary.exec("ip", "rule", verb, "ipproto", "tcp", "blackhole"));
    await blackhole("add");
    await sql(primary, "select pg_terminate_backend(pid, 2000) from pg_stat_replication");
    await db.write(primary, "alone");
    await db.until("a monitor has seen that the primary is ahead", async () =>
      (await primary.report())?.resources.some(({ replication }) => replication?.isAhead),
    );
    expect((await primary.paceline("node", "drain", primary.name)).stderr).toContain(
      "NO_SUCCESSOR",
    );
    expect(await primary.paceline("node", "standby", primary.name)).toMatchObject({
      code: 0,
      stderr: expect.stringContaining("db may have no primary until that node returns"),
    });
    await db.problem(primary, "confirmed commits could be lost");
    await blackhole("del");
    await succeed(primary.paceline("node", "online", primary.name));
    await db.verify("second");
  });

  test("names a typo that keeps it from updating the primary's files", async () => {
    const db = new PostgresqlLab("nodes: [node1]");
    db.start();
    const primary = await db.verify("first", db.nodes.slice(0, 1));
    await succeed(onHost(primary, `echo work_men = 1MB >>${DATA}/postgresql.conf`));
    await db.problem(primary, "work_men");
  });

  test("keeps its replicas when transactions are serializable by default", async () => {
    const db = new PostgresqlLab();
    db.start();
    const primary = await db.verify("first");
    const pids = db.others(primary).map(serverPid);
    await sql(primary, "alter database postgres set default_transaction_isolation = serializable");
    await succeed(primary.paceline("resource", "switchover", "db"));
    expect((await db.primary()).name).not.toBe(primary.name);
    expect(db.others(primary).map(serverPid)).toEqual(pids);
  });
});
