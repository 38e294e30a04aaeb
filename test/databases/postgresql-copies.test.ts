import { execFileSync } from "node:child_process";
import { copyFileSync, existsSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import {
  CREATE,
  DATA,
  DEBIAN_PROGRAMS,
  onHost,
  PostgresqlLab,
  pathOn,
  serverLog,
  setAside,
  sql,
  succeed,
  TEST_MS,
} from "./postgresql-lab.ts";
import { attributesOf } from "./replicated-lab.ts";

describe.skipIf(lacks(NAMESPACES, DEBIAN_PROGRAMS))("PostgreSQL", { timeout: TEST_MS }, () => {
  test("a copy without any WAL gets it by streaming", async () => {
    const command = `pg_basebackup -d "$PACELINE_SOURCE" -D "$PGDATA" -c fast -X none`;
    const db = new PostgresqlLab(`copy-command: '${command}'`);
    db.start();
    const primary = await db.verify("first");
    expect((await primary.paceline("history")).stdout).not.toContain("copy_command has failed");
  });

  test("a copy waits for space, shows its progress, and can be aborted", async () => {
    const db = new PostgresqlLab();
    const node = db.lab.node("node3");
    const disk = pathOn(node, "/var/lib/postgresql");
    execFileSync("mount", ["-t", "tmpfs", "-o", "size=70m", "none", disk]);
    onTestFinished(() => void execFileSync("umount", ["-l", disk]));
    const [program, rate] = [join(node.directory, "backup"), join(node.directory, "rate")];
    copyFileSync(`${DEBIAN_PROGRAMS}/pg_basebackup`, program);
    writeFileSync(rate, "64k");
    node.host!.replaceProgram(
      `${DEBIAN_PROGRAMS}/pg_basebackup`,
      `#!/bin/sh\nexec ${program} -r "$(cat ${rate})" "$@"\n`,
    );
    for (const each of [db.nodes[0]!, node]) await succeed(onHost(each, CREATE));
    db.start();
    await db.until(
      "node1 can be chosen",
      async () => (await attributesOf(db.nodes[0]!))?.["paceline-choice-db-server"],
    );
    await succeed(node.paceline("resource", "choose-data", "db", "node1"));
    await db.problem(node, `rm -r '${DATA}'`);

    execFileSync("mount", ["-o", "remount,size=300m", disk]);
    const row = async () =>
      (await node.report())?.resources.find(({ nodes }) => nodes[0] === node.name);
    await db.until(
      "the copy advances",
      async () => ((await row())?.replication?.progress ?? 0) > 0,
    );
    await succeed(node.paceline("node", "standby", node.name));
    await db.until(
      "the copy ends",
      async () =>
        (await sql(db.nodes[0]!, "select count(*) from pg_stat_progress_basebackup")) === "0",
    );
    expect(setAside(node, "replaced")).toEqual([]);
    expect(existsSync(pathOn(node, `${DATA}/PG_VERSION`))).toBe(true);

    writeFileSync(rate, "1000M");
    await succeed(node.paceline("node", "online", node.name));
    await db.verify("first");
    expect(setAside(node, "replaced")).toHaveLength(1);
  });

  test("replicas follow a new timeline after a record that ends in a missing segment", async () => {
    const db = new PostgresqlLab();
    db.start();
    const primary = await db.verify("first");
    const emit =
      "select pg_walfile_name(pg_logical_emit_message(false, '', repeat('x', 16777216)))";
    // The replicas must not replay the record, or they would need it after their restart.
    for (const node of db.others(primary)) await sql(node, "select pg_wal_replay_pause()");
    const last = `${DATA}/pg_wal/${await sql(primary, emit)}`;
    await db.until("both have its beginning", async () =>
      db.nodes.every((node) => existsSync(pathOn(node, last))),
    );
    await Promise.all(db.nodes.map((node) => node.crash()));
    for (const node of db.nodes) rmSync(pathOn(node, last));
    db.start(db.others(primary));
    await db.verify("second", db.others(primary));
    for (const node of db.others(primary)) {
      expect(setAside(node, "replaced")).toEqual([]);
      expect(serverLog(node)).not.toContain("requested starting point");
    }
  });

  test.each([
    ["/usr/bin", "/var/lib/pgsql/data"],
    ["/usr/pgsql-17/bin", "/var/lib/pgsql/17/data"],
  ])("finds Red Hat's installation in %s", (bin, data) => {
    const script = [
      "for each in /mnt /var/lib /etc/postgresql; do mount -t tmpfs none $each; done",
      `install -D /bin/true /mnt${bin}/postgres`,
      "mount -t overlay -o lowerdir=/mnt/usr:/usr none /usr",
      "mount -t tmpfs none /usr/lib/postgresql",
      ...["lesser-user", "postgresql-host"].map((part) => `. ${ROOT}/agents/lib/${part}`),
      'locate && echo "$bin $data"',
    ];
    const found = execFileSync("unshare", ["--mount", "sh", "-ec", script.join("\n")], {
      encoding: "utf8",
    });
    expect(found).toBe(`${bin} ${data}\n`);
  });
});
