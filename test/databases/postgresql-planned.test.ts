import { expect, test } from "vitest";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import { DEBIAN_PROGRAMS, PostgresqlLab, serverPid, succeed, TEST_MS } from "./postgresql-lab.ts";

test.skipIf(lacks(NAMESPACES, `${DEBIAN_PROGRAMS}/initdb`))(
  "a rolling restart and a drill end with three copies and no override",
  async () => {
    const db = new PostgresqlLab();
    db.start();
    const first = await db.verify("before");
    expect((await first.paceline("status")).stdout).toMatch(/following, synchronous, lag \d/);
    const shown = await first.paceline("config", "show", "--expanded");
    expect(shown.stdout).toContain("clone: db-server");

    const pids = db.nodes.map(serverPid);
    await succeed(first.paceline("resource", "restart", "db", "--rolling"));
    const second = await db.verify("after-restart");
    expect(second.name).not.toBe(first.name);
    expect(db.nodes.map(serverPid).filter((pid) => pids.includes(pid))).toEqual([]);

    await succeed(first.paceline("drill", "db", "--yes"));
    expect((await db.verify("after-drill")).name).toBe(second.name);
    expect((await first.report())?.overrides).toEqual([]);
  },
  TEST_MS,
);
