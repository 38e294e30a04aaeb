import { execFileSync } from "node:child_process";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { emptyDirectory } from "../../src/tools/lab/own-host.ts";
import { formed } from "../support/formed-cluster.ts";
import { REDIS_PACKAGE } from "../support/installed-servers.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import { onHost } from "./example-lab.ts";
import { cli, command, cutReplication, REDIS, REDIS_LONG_FORM, replicating } from "./redis.ts";
import { REDIS_SERVER, RedisLab } from "./redis-lab.ts";

const STOCK_AGENT = "/usr/lib/ocf/resource.d/heartbeat/redis";
const INTERRUPTION_MS = 3_000;

let cluster: RedisLab;

async function prepare(settings: string, example = REDIS): Promise<void> {
  cluster = await RedisLab.prepare(settings, example);
}

async function begin(settings: string): Promise<[LabNode, LabNode, LabNode]> {
  await prepare(settings);
  return await cluster.begin();
}

/** Gives a node keys of its own before the cluster first starts. */
async function seed(node: LabNode, key: string, ...options: string[]): Promise<void> {
  const server = [REDIS_PACKAGE.server, REDIS_PACKAGE.config, ...options];
  const { name } = REDIS_PACKAGE;
  await onHost(node, "setpriv", `--reuid=${name}`, `--regid=${name}`, "--clear-groups", ...server);
  const isSet = async () =>
    (await node.exec(REDIS_PACKAGE.client, "SET", key, "1")).stdout === "OK\n";
  await cluster.until(`${key} is set`, isSet);
  await node.exec(REDIS_PACKAGE.client, "SHUTDOWN");
}

describe.skipIf(lacks(NAMESPACES, REDIS_SERVER))("Redis", { timeout: 400_000 }, () => {
  describe.each([
    ["as shipped", ""],
    ["with snapshots only", "appendonly no"],
  ])("%s", (_, settings) => {
    test("promotes the replica that is ahead when the primary restarts empty", async () => {
      const [primary, behind, ahead] = await begin(settings);
      const heal = await cutReplication(behind);
      await cluster.write();
      emptyDirectory(primary.host!.pathOf(REDIS_PACKAGE.data));
      cluster.killServer(primary);
      await cluster.expectAllWrites([primary, ahead]);
      expect(await cluster.primary()).toBe(ahead);
      await heal();
      await cluster.expectAllWrites();
    });

    test("waits for the newest copy when an outdated and an empty node start first", async () => {
      const [primary, outdated, emptied] = await begin(settings);
      await outdated.stop();
      await cluster.expectAllWrites([primary, emptied]);
      await Promise.all([primary.stop(), emptied.stop()]);
      emptyDirectory(emptied.host!.pathOf(REDIS_PACKAGE.data));
      outdated.start();
      emptied.start();
      await cluster.expectNoPrimary(outdated, `the newest data may be on ${primary.name}\n`);
      primary.start();
      await cluster.expectAllWrites();
    });

    test("starts without a replica after a clean stop of all nodes", async () => {
      const [primary, replica] = await begin(settings);
      await command(primary, "resource stop cache --wait");
      await Promise.all(cluster.lab.nodes.map((node) => node.stop()));
      primary.start();
      replica.start();
      await cluster.until("there is a DC", async () => (await primary.report())?.dc ?? false);
      await command(primary, "resource start cache");
      await cluster.expectAllWrites([primary, replica]);
    });

    test("keeps an emptied queue empty when all nodes lose power", async () => {
      const [primary, outdated, other] = await begin(settings);
      await outdated.stop();
      await cluster.expectAllWrites([primary, other]);
      expect(await cli(primary, "FLUSHALL\nWAIT 1 10000")).toBe("OK\n1");
      await Promise.all([primary.crash(), other.crash()]);
      cluster.start();
      await replicating(cluster);
      for (const node of cluster.lab.nodes) expect(await cli(node, "DBSIZE")).toBe("0");
    });

    test("adopts the only node that has data", async () => {
      await prepare(settings);
      await seed(cluster.lab.node("node3"), "old");
      cluster.start();
      await replicating(cluster);
      expect((await cluster.lab.node("node1").exec(...REDIS.listKeys)).stdout).toBe("old\n");
    });
  });

  test("does not trust a primary whose append-only file is gone, although its note is left", async () => {
    const [primary, behind, ahead] = await begin("");
    const heal = await cutReplication(behind);
    await cluster.write();
    await Promise.all(cluster.lab.nodes.map((node) => node.crash()));
    rmSync(primary.host!.pathOf(`${REDIS_PACKAGE.data}/appendonlydir`), { recursive: true });
    await heal();
    cluster.start();
    await cluster.expectNoPrimary(ahead, "cannot be compared");
    expect((await ahead.paceline("resource", "choose-data", "cache", ahead.name)).code).toBe(2);
    await command(ahead, `resource choose-data cache ${ahead.name} --accept-loss`);
    await cluster.expectAllWrites();
  });

  test("switches over, restarts and drains under load without a failure", async () => {
    const [primary, , target] = await begin("");
    await cluster.whileWriting(async () => {
      await command(primary, `resource switchover cache ${target.name}`);
      expect(await replicating(cluster)).toBe(target);
      await command(primary, "resource restart cache --rolling");
      await command(primary, "drill cache --yes");
      const { name } = await replicating(cluster);
      await command(primary, `node drain ${name}`);
      await cluster.write();
      await command(primary, `node online ${name}`);
    });
    await cluster.expectAllWrites();
    expect((await primary.report())?.failures).toEqual([]);
  });

  test("keeps its primary through short interruptions", async () => {
    const [primary, replica] = await begin("");
    for (const cut of [[primary], [replica], cluster.lab.nodes]) {
      for (const node of cut) cluster.lab.setCable(node, false);
      await sleep(INTERRUPTION_MS);
      for (const node of cut) cluster.lab.setCable(node, true);
      await formed(cluster.lab.nodes);
      expect((await replicating(cluster)).name).toBe(primary.name);
      await cluster.expectAllWrites();
    }
    for (const node of cluster.lab.nodes) {
      expect(readFileSync(node.logFile, "utf8")).not.toMatch(/cache-server (demoted|stopped) in/);
    }
  });

  test("restores a backup as the manual describes", async () => {
    const [primary, replica] = await begin("");
    const files = (node: LabNode) => node.host!.pathOf(REDIS_PACKAGE.data);
    const backup = `${primary.directory}/backup`;
    execFileSync("cp", ["-a", files(primary), backup]);
    await primary.exec(REDIS_PACKAGE.client, "FLUSHALL");
    await command(primary, "resource stop cache --wait");
    for (const node of cluster.lab.nodes) emptyDirectory(files(node));
    execFileSync("cp", ["-aT", backup, files(replica)]);
    await command(primary, "resource start cache");
    expect((await replicating(cluster)).name).toBe(replica.name);
    await cluster.expectAllWrites();
  });

  test("leaves the choice between unrelated data to the operator", async () => {
    await prepare("");
    for (const node of cluster.lab.nodes.slice(1)) await seed(node, node.name);
    cluster.start();
    const empty = cluster.lab.node("node1");
    await cluster.expectNoPrimary(empty, "cannot be compared");
    await command(empty, "resource choose-data cache node3");
    await replicating(cluster);
    expect((await empty.exec(...REDIS.listKeys)).stdout).toBe("node3\n");
  });

  test("does not start empty beside a snapshot that appendonly would ignore", async () => {
    await prepare("");
    const node = cluster.lab.node("node2");
    await seed(node, "old", "--appendonly", "no");
    cluster.start();
    await cluster.expectNoPrimary(node, `Redis ignores the data in ${REDIS_PACKAGE.data}/dump.rdb`);
    await cluster.expectNoPrimary(node, "the newest data may be on node2\n");
  });

  test("keeps the snapshots when all nodes restart with appendonly turned on", async () => {
    const [primary] = await begin("appendonly no");
    const restartWith = async (setting: string) => {
      await command(primary, "resource stop cache");
      await cluster.until("all servers are stopped", async () => {
        const report = await primary.report();
        return (
          report?.transition.state === "idle" &&
          report.resources.every(({ role }) => role === "Stopped")
        );
      });
      cluster.configure(setting);
      await command(primary, "resource cleanup cache");
      await command(primary, "resource start cache");
    };
    await restartWith("appendonly yes");
    await cluster.expectNoPrimary(
      primary,
      `Redis ignores the data in ${REDIS_PACKAGE.data}/dump.rdb`,
    );
    await restartWith("appendonly no");
    await replicating(cluster);
    cluster.configure("appendonly yes");
    await command(primary, "resource restart cache --rolling");
    await cluster.expectAllWrites();
  });

  test("promotes an unproven copy once the operator accepts the loss", async () => {
    const [primary, crashed, survivor] = await begin("");
    await Promise.all([primary.crash(), crashed.crash()]);
    crashed.start();
    await cluster.expectNoPrimary(survivor, `the newest data may be on ${primary.name}\n`);
    await command(survivor, `resource choose-data cache ${survivor.name} --accept-loss`);
    await cluster.expectAllWrites([crashed, survivor]);
    primary.start();
    await cluster.expectAllWrites();
    expect(await cluster.primary()).toBe(survivor);
  });

  test.skipIf(lacks(STOCK_AGENT))("takes over the data of the stock agent", async () => {
    await prepare("appendonly no", REDIS_LONG_FORM);
    const node = cluster.lab.node("node1");
    const text = readFileSync(node.configFile, "utf8");
    const earlier = text.replace(/ocf:paceline:redis\n.*\n.*/, "ocf:heartbeat:redis");
    for (const { configFile } of cluster.lab.nodes) writeFileSync(configFile, earlier);
    const { stdout, stderr } = await node.paceline("config", "check", node.configFile);
    expect(stdout + stderr).toContain("db can lose all its data");
    cluster.start();
    await cluster.expectAllWrites();

    const former = await cluster.primary();
    await command(node, "resource stop db-set --wait");
    writeFileSync(`${node.directory}/new.yaml`, text);
    await command(node, `config apply ${node.directory}/new.yaml --yes`);
    await command(node, "resource start db-set");
    // The stock agent may leave snapshots that cannot be compared. The manual then advises a choice.
    const outcome = await cluster.until("the election ends", async () => {
      const report = await node.report();
      if (report?.resources.some(({ role }) => role === "Promoted")) return "elected";
      const { attributes = {} } = report?.nodes.find(({ name }) => name === former.name) ?? {};
      return attributes["paceline-choice-db"]?.startsWith("first ") && "undecided";
    });
    if (outcome === "undecided") await command(node, `resource choose-data db ${former.name}`);
    const primary = await replicating(cluster);
    await cluster.expectAllWrites();
    cluster.killServer(primary);
    await cluster.expectAllWrites();
  });

  test("replicates with a password that needs quotes, and leaves no user without it", async () => {
    await prepare('requirepass "a \\"b\\" $c"');
    cluster.start();
    const primary = await replicating(cluster);
    const { stdout } = await primary.exec(REDIS_PACKAGE.client, "-a", 'a "b" $c', "ACL", "LIST");
    expect(stdout.match(/^user paceline-/gm)).toHaveLength(2);
    expect(stdout).not.toContain("nopass");
  });
});
