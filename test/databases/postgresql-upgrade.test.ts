import { beforeAll, describe, expect, test } from "vitest";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { formed } from "../support/formed-cluster.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import { GIT_HISTORY, RELEASE_0_3, setup } from "../support/released-build.ts";
import {
  DEBIAN_PROGRAMS,
  driverPid,
  PostgresqlLab,
  serverPid,
  setAside,
  succeed,
  TEST_MS,
} from "./postgresql-lab.ts";

async function startRelease() {
  const db = new PostgresqlLab();
  for (const node of db.nodes) node.start(RELEASE_0_3.daemon);
  const upgrade = async (node: LabNode) => {
    expect(driverPid(node)).toBeUndefined();
    await node.restart();
    await formed(db.nodes);
    await db.until("the driver runs", async () => driverPid(node));
    return await db.verify(`upgraded-${node.name}`);
  };
  return { db, upgrade, primary: await db.verify("first") };
}

describe.skipIf(lacks(NAMESPACES, DEBIAN_PROGRAMS, GIT_HISTORY))(
  "an upgrade of PostgreSQL's agent from 0.3",
  { timeout: TEST_MS },
  () => {
    beforeAll(setup, TEST_MS);

    test("restarts no server, and neither does the way back", async () => {
      const { db, upgrade, primary } = await startRelease();
      const pids = db.nodes.map(serverPid);
      const [first, last] = db.others(primary);
      for (const node of [first, primary, last])
        expect((await upgrade(node)).name).toBe(primary.name);
      await primary.endForRestart();
      primary.start(RELEASE_0_3.daemon);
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
  },
);
