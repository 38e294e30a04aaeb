import { describe, expect, test } from "vitest";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import {
  DATA,
  DEBIAN_PROGRAMS,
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

  test("promotes no primary that was overwritten with a copy of its stopped directory", async () => {
    const db = new PostgresqlLab();
    db.start();
    const primary = await db.verify("first");
    const [member] = db.others(primary);
    const crashAll = () => Promise.all(db.nodes.map((node) => node.crash()));
    for (const { name } of db.others(primary))
      await succeed(primary.paceline("resource", "ban", "db", name, "--role", "Promoted"));
    // A stop by the cluster would leave a standby.
    await crashAll();
    await succeed(onHost(primary, `cp -a ${DATA} ${BACKUP}`));
    db.start();
    expect(await db.verify("after-the-backup")).toBe(primary);
    await succeed(primary.paceline("resource", "clear", "db"));

    await crashAll();
    await succeed(onHost(primary, `cp -aT ${BACKUP} ${DATA}`));
    db.start();
    await db.problem(primary, "or was overwritten with a backup");
    await db.until("the replica can be chosen", async () => {
      const choice = ["resource", "choose-data", "db", member.name, "--accept-loss"];
      return (await primary.paceline(...choice)).code === 0;
    });
    await db.verify("chosen");
    expect(setAside(primary, "replaced")).toHaveLength(1);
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
