import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { formed } from "../support/formed-cluster.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import { GIT_HISTORY, RELEASE_0_3, RELEASE_0_4, setup } from "../support/released-build.ts";
import { ExampleLab } from "./example-lab.ts";
import {
  cli,
  command,
  cutReplication,
  driverPid,
  REDIS_LONG_FORM,
  replicating,
  serverPid,
} from "./redis.ts";

const TEST_MS = 400_000;

async function startRelease(release = RELEASE_0_4) {
  const cluster = new ExampleLab(REDIS_LONG_FORM);
  onTestFinished(() => cluster.lab.close());
  await cluster.prepare();
  const { nodes } = cluster.lab;
  for (const node of nodes) node.start(release.daemon);
  const verify = async (running = nodes) => {
    await cluster.expectAllWrites(running);
    return await replicating(cluster, running);
  };
  const upgrade = async (node: LabNode) => {
    await node.restart();
    await formed(nodes);
    await cluster.until("the driver runs", async () => driverPid(node, REDIS_LONG_FORM));
    return await verify();
  };
  const primary = await verify();
  const replicas = cluster.without(primary) as [LabNode, LabNode];
  return { cluster, nodes, upgrade, verify, primary, replicas };
}

describe.skipIf(lacks(NAMESPACES, "/usr/bin/redis-server", GIT_HISTORY))(
  "an upgrade of Redis's agent",
  { timeout: TEST_MS },
  () => {
    beforeAll(setup, TEST_MS);

    test("restarts no server, and neither does the way back", async () => {
      const { cluster, nodes, upgrade, verify, primary, replicas } = await startRelease();
      const pids = () => nodes.map((node) => serverPid(node, REDIS_LONG_FORM));
      const before = pids();
      await cluster.whileWriting(async () => {
        for (const node of [replicas[0], primary, replicas[1]])
          expect((await upgrade(node)).name).toBe(primary.name);
        await primary.endForRestart();
        primary.start(RELEASE_0_4.daemon);
        await formed(nodes);
      });
      expect((await verify()).name).toBe(primary.name);
      expect(pids()).toEqual(before);
      expect(await replicas[0].hasFailure()).toBe(false);
    });

    test("loses nothing if the primary fails half-way, whichever release is elected", async () => {
      const { cluster, upgrade, verify, primary, replicas } = await startRelease();
      const [upgraded, old] = replicas;
      await upgrade(upgraded);
      // The other replica must lag, because only the highest offset is elected.
      const failOver = async (lost: LabNode, behind: LabNode, ahead: LabNode) => {
        const heal = await cutReplication(behind);
        await cluster.write();
        await lost.crash();
        expect((await cluster.primary([ahead, behind])).name).toBe(ahead.name);
        await heal();
        await verify([ahead, behind]);
      };
      await failOver(primary, old, upgraded);
      primary.start();
      await verify();
      await failOver(upgraded, primary, old);
    });

    test("starts after a reboot with the files that CONFIG REWRITE has saved under 0.4", async () => {
      const { nodes, verify } = await startRelease();
      for (const node of nodes) expect(await cli(node, "CONFIG REWRITE")).toBe("OK");
      await Promise.all(nodes.map((node) => node.crash()));
      for (const node of nodes) node.start();
      await verify();
    });

    test.each([RELEASE_0_3, RELEASE_0_4])(
      "reads the notes of $version after a clean stop",
      async (release) => {
        const { nodes, verify, primary, replicas } = await startRelease(release);
        await command(primary, "resource stop db-set --wait");
        await Promise.all(nodes.map((node) => node.stop()));
        const pair = [primary, replicas[0]];
        for (const daemon of [undefined, RELEASE_0_4.daemon]) {
          for (const node of pair) node.start(daemon);
          await formed(pair);
          await command(primary, "resource start db-set");
          await verify(pair);
          await command(primary, "resource stop db-set --wait");
          await Promise.all(pair.map((node) => node.stop()));
        }
      },
    );
  },
);
