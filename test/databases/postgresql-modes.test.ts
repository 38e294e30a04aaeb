import { describe, expect, test } from "vitest";
import { findProblems } from "../../src/health/problems.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import {
  DEBIAN_PROGRAMS,
  insert,
  keysOn,
  PostgresqlLab,
  serverLog,
  sql,
  succeed,
  TEST_MS,
} from "./postgresql-lab.ts";

async function twoDataNodes(choice: string) {
  const db = new PostgresqlLab("nodes: [node1, node2]", `without-replica: ${choice}`);
  const pair = db.nodes.slice(0, 2);
  db.start();
  const primary = await db.verify("first", pair);
  return { db, pair, primary, replica: db.others(primary)[0] };
}

describe.skipIf(lacks(NAMESPACES, DEBIAN_PROGRAMS))("PostgreSQL", { timeout: TEST_MS }, () => {
  test("with `wait`, confirms nothing without its replica", async () => {
    const { db, pair, primary, replica } = await twoDataNodes("wait");
    await db.problem(primary, "commits would wait for a replica");
    await replica.crash();
    await db.problem(primary, "commits wait");
    expect(findProblems((await primary.report())!)).toContainEqual(
      expect.objectContaining({ code: "AGENT_MESSAGE", impact: "outage" }),
    );
    expect(await insert(primary, "alone")).toBe(false);
    replica.start();
    await db.verify("second", pair);
  });

  test("with `continue`, commits alone and does not promote the outdated replica", async () => {
    const { db, pair, primary, replica } = await twoDataNodes("continue");
    await replica.crash();
    await db.write(primary, "alone");
    await primary.crash();
    replica.start();
    await db.problem(replica, "no replica had caught up");
    primary.start();
    expect((await db.verify("second", pair)).name).toBe(primary.name);
    await primary.crash();
    await db.verify("third", [replica]);
  });

  test("with `async`, fails over while a replica is stopped", async () => {
    const db = new PostgresqlLab("durability: async");
    db.start();
    const primary = await db.verify("first");
    const [stopped, last] = db.others(primary);
    await succeed(last.paceline("node", "standby", stopped.name));
    await primary.crash();
    await db.verify("second", [last]);
  });

  test("a candidate fetches the commits that only the other replica has", async () => {
    const db = new PostgresqlLab();
    db.start();
    const primary = await db.verify("first");
    const [behind, ahead] = db.others(primary);
    await succeed(ahead.paceline("resource", "ban", "db", ahead.name, "--role", "Promoted"));
    const rule = ["to", `10.77.0.${behind.index}`, "ipproto", "tcp", "blackhole"];
    await succeed(primary.exec("ip", "rule", "add", ...rule));
    await sql(
      primary,
      `select pg_terminate_backend(pid, 3000) from pg_stat_replication where application_name like '${behind.name}/%'`,
    );
    await db.write(primary, "on-one-replica");
    expect(await keysOn(behind)).not.toContain("on-one-replica");
    await primary.crash();
    expect((await db.verify("second", [behind, ahead])).name).toBe(behind.name);
  });

  test("the guardian shuts the primary down immediately", async () => {
    const db = new PostgresqlLab();
    db.start();
    const primary = await db.verify("first");
    await primary.kill();
    await db.until("the server stops", async () =>
      serverLog(primary).includes("received immediate shutdown request"),
    );
    await db.verify("second", db.others(primary));
    primary.start();
    await db.verify("third");
  });
});
