import { beforeAll, describe, expect, test } from "vitest";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { formed } from "../support/formed-cluster.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import { GIT_HISTORY, RELEASE_0_3, RELEASE_0_4, setup } from "../support/released-build.ts";
import { BULK, preallocateWal, reports } from "./postgresql-changes.ts";
import { forkOffline } from "./postgresql-forks.ts";
import {
  DEBIAN_PROGRAMS,
  driverPid,
  PostgresqlLab,
  serverLog,
  serverPid,
  setAside,
  sql,
  succeed,
  TEST_MS,
} from "./postgresql-lab.ts";

const SWITCH = "select pg_switch_wal()";

async function startRelease(release = RELEASE_0_4) {
  const db = new PostgresqlLab();
  for (const node of db.nodes) node.start(release.daemon);
  const upgrade = async (node: LabNode) => {
    await node.restart();
    await formed(db.nodes);
    await db.until("the driver runs", async () => driverPid(node));
    return await db.verify(`upgraded-${node.name}`);
  };
  return { db, upgrade, primary: await db.verify("first") };
}

async function untilStreamed(db: PostgresqlLab, stray: LabNode): Promise<void> {
  stray.start(RELEASE_0_3.daemon);
  await db.until("0.3 attaches the copy", async () =>
    /started streaming WAL from primary at \S+ on timeline 3/.test(serverLog(stray)),
  );
}

/** Upgrades the copy to this release. Its peers must run 0.4 before that. */
async function upgradeStray(db: PostgresqlLab, stray: LabNode): Promise<void> {
  for (const node of db.others(stray)) {
    await node.endForRestart();
    node.start(RELEASE_0_4.daemon);
    await db.until("its driver runs", async () => driverPid(node));
  }
  await stray.restart();
}

describe.skipIf(lacks(NAMESPACES, DEBIAN_PROGRAMS, GIT_HISTORY))(
  "an upgrade of PostgreSQL's agent",
  { timeout: TEST_MS },
  () => {
    beforeAll(setup, TEST_MS);

    test("restarts no server, and neither does the way back", async () => {
      const { db, upgrade, primary: founder } = await startRelease();
      // The replicas were copied on an earlier timeline.
      await succeed(founder.paceline("resource", "switchover", "db", "--wait"));
      const primary = await db.verify("switched");
      for (const node of db.nodes) await preallocateWal(node);
      const pids = db.nodes.map(serverPid);
      const [first, last] = db.others(primary);
      for (const node of [first, primary, last])
        expect((await upgrade(node)).name).toBe(primary.name);
      await primary.endForRestart();
      primary.start(RELEASE_0_4.daemon);
      await formed(db.nodes);
      expect((await db.verify("downgraded")).name).toBe(primary.name);
      expect(db.nodes.map(serverPid)).toEqual(pids);
      expect(await first.hasFailure()).toBe(false);
    });

    test("loses nothing if the primary fails half-way, whichever release is elected", async () => {
      const { db, upgrade, primary } = await startRelease();
      const [upgraded, old] = db.others(primary);
      await upgrade(upgraded);
      const ban = (node: LabNode) =>
        succeed(upgraded.paceline("resource", "ban", "db", node.name, "--role", "Promoted"));
      await ban(old);
      await primary.crash();
      expect((await db.verify("second", [upgraded, old])).name).toBe(upgraded.name);
      primary.start();
      await db.verify("third");
      await succeed(upgraded.paceline("resource", "clear", "db"));
      await ban(primary);
      await upgraded.crash();
      expect((await db.verify("fourth", [primary, old])).name).toBe(old.name);
      expect(db.nodes.flatMap((node) => setAside(node, "replaced"))).toEqual([]);
    });

    test("holds a copy apart that 0.3 attached although it is ahead of the primary", async () => {
      const { db, primary } = await startRelease(RELEASE_0_3);
      const { stray, pair } = await forkOffline(db, primary, [BULK]);
      await untilStreamed(db, stray);
      await upgradeStray(db, stray);
      await reports(db, stray, "this copy was promoted by hand");
      await db.verify("third", pair);
    });

    test.each([
      ["an earlier segment", [SWITCH, BULK]],
      ["its lost checkpoint", [BULK]],
    ])(
      "takes no vote from such a copy after the primary has passed it, because of %s",
      async (_, statements) => {
        const { db, primary } = await startRelease(RELEASE_0_3);
        const { stray, pair, successor } = await forkOffline(db, primary, statements);
        for (const each of [...statements, BULK]) await sql(successor, each);
        await untilStreamed(db, stray);
        await db.until("it cannot replay", async () =>
          /incorrect prev-link|invalid (resource|record|magic|cont)/.test(
            serverLog(stray).split("on timeline 3").at(-1)!,
          ),
        );
        await upgradeStray(db, stray);
        await formed(db.nodes);
        for (const { name } of pair)
          await succeed(stray.paceline("resource", "ban", "db", name, "--role", "Promoted"));
        await reports(db, stray, "this copy was promoted by hand");
        await succeed(stray.paceline("resource", "clear", "db"));
        await db.verify("third", pair);
      },
    );
  },
);
