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
});
