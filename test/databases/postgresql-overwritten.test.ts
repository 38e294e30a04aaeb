import { describe, expect, test } from "vitest";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import {
  DATA,
  DEBIAN_PROGRAMS,
  insert,
  keysOn,
  onHost,
  PostgresqlLab,
  setAside,
  succeed,
  TEST_MS,
} from "./postgresql-lab.ts";

const BACKUP = `${DATA}.backup`;
const DROP_WAL = `table ip blocked {
  chain drops { type filter hook input priority 0; tcp sport 5432 drop; }; }`;

describe.skipIf(lacks(NAMESPACES, DEBIAN_PROGRAMS))("PostgreSQL", { timeout: TEST_MS }, () => {
  test("lets no replica vote that was overwritten with a copy of its stopped directory", async () => {
    const db = new PostgresqlLab();
    db.start();
    const primary = await db.verify("first");
    const [member, other] = db.others(primary);
    await succeed(member.paceline("node", "standby", member.name, "--wait"));
    await succeed(onHost(member, `cp -a ${DATA} ${BACKUP}`));
    await succeed(member.paceline("node", "online", member.name));
    await db.verify("backed-up");

    await succeed(other.exec("nft", DROP_WAL));
    await db.write(primary, "confirmed-by-one");
    await Promise.all(db.nodes.map((node) => node.crash()));
    await succeed(other.exec("nft", "delete table ip blocked"));
    await succeed(onHost(member, `cp -aT ${BACKUP} ${DATA}`));
    db.start([member, other]);
    await db.problem(other, `${member.name} no longer has its data`);
    primary.start();
    await db.verify("returned");
    expect(db.nodes.flatMap((node) => setAside(node, "replaced"))).toEqual([
      expect.stringContaining(`/${member.name}/`),
    ]);
  });

  /** Overwrites the primary with a backup that lacks the key "after-the-backup", and waits for the problem. */
  async function overwritePrimary(db: PostgresqlLab): Promise<LabNode> {
    db.start();
    const primary = await db.verify("first");
    const crashAll = () => Promise.all(db.nodes.map((node) => node.crash()));
    for (const { name } of db.others(primary))
      await succeed(primary.paceline("resource", "ban", "db", name, "--role", "Promoted"));
    // A stop by the cluster would leave a standby.
    await crashAll();
    await succeed(onHost(primary, `cp -a ${DATA} ${BACKUP}`));
    db.start();
    expect(await db.primary()).toBe(primary);
    await db.until("the commit is confirmed", () => insert(primary, "after-the-backup"));
    for (const node of db.others(primary))
      await db.until(`${node.name} has the commit`, async () =>
        (await keysOn(node)).includes("after-the-backup"),
      );
    await succeed(primary.paceline("resource", "clear", "db"));

    await crashAll();
    // The server would replay the later commit from WAL files that the backup does not overwrite.
    await succeed(onHost(primary, `rm -r ${DATA}/pg_wal && cp -aT ${BACKUP} ${DATA}`));
    db.start();
    await db.problem(primary, "or was overwritten with a backup");
    return primary;
  }

  async function choose(db: PostgresqlLab, node: LabNode): Promise<LabNode> {
    await db.until(`${node.name} can be chosen`, async () => {
      const choice = ["resource", "choose-data", "db", node.name, "--accept-loss"];
      return (await node.paceline(...choice)).code === 0;
    });
    return await db.verify("chosen");
  }

  test("holds an overwritten primary, and sets it aside if a replica is chosen", async () => {
    const db = new PostgresqlLab();
    const primary = await overwritePrimary(db);
    const chosen = await choose(db, db.others(primary)[0]);
    expect(await keysOn(chosen)).toContain("after-the-backup");
    expect(setAside(primary, "replaced")).toHaveLength(1);
  });

  test("holds an overwritten primary, and sets its replicas aside if it is chosen", async () => {
    const db = new PostgresqlLab();
    const primary = await overwritePrimary(db);
    await choose(db, primary);
    for (const node of db.nodes) expect(await keysOn(node)).toEqual(["first", "chosen"]);
    for (const node of db.others(primary)) expect(setAside(node, "replaced")).toHaveLength(1);
  });

  test("starts no server whose start cannot be recorded in its directory", async () => {
    const db = new PostgresqlLab();
    db.start();
    const [replica] = db.others(await db.verify("first"));
    const obstacle = `${DATA}/paceline.started.new`;
    await succeed(replica.paceline("node", "standby", replica.name, "--wait"));
    await succeed(onHost(replica, `mkdir ${obstacle}`));
    await succeed(replica.paceline("node", "online", replica.name));
    await db.problem(replica, obstacle);
    await succeed(onHost(replica, `rmdir ${obstacle}`));
    await db.verify("second");
  });
});
