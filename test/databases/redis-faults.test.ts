import { execFileSync } from "node:child_process";
import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, describe, expect, test } from "vitest";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { emptyDirectory } from "../../src/tools/lab/own-host.ts";
import { formed } from "../support/formed-cluster.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import { ExampleLab, onHost } from "./example-lab.ts";
import { REDIS, replicating } from "./redis.ts";

const STOCK_AGENT = "/usr/lib/ocf/resource.d/heartbeat/redis";
const INTERRUPTION_MS = 3_000;

let cluster: ExampleLab;
afterEach(() => cluster.lab.close());

async function prepare(settings: string): Promise<void> {
  cluster = new ExampleLab(REDIS);
  await cluster.prepare();
  configure(settings);
}

function configure(settings: string): void {
  for (const { host } of cluster.lab.nodes) {
    appendFileSync(host!.pathOf("/etc/redis/redis.conf"), `${settings}\n`);
  }
}

/** Returns the primary and its replicas. */
async function begin(settings: string): Promise<[LabNode, LabNode, LabNode]> {
  await prepare(settings);
  cluster.start();
  const primary = await replicating(cluster);
  await cluster.expectAllWrites();
  const [first, second] = cluster.without(primary);
  return [primary, first!, second!];
}

async function command(node: LabNode, line: string): Promise<void> {
  const { code, stdout, stderr } = await node.paceline(...line.split(" "));
  expect(code, stdout + stderr).toBe(0);
}

async function expectNoPrimary(node: LabNode, reason: string): Promise<void> {
  await cluster.until(reason, async () => (await node.paceline("status")).stdout.includes(reason));
  expect(await cluster.tryWrite()).toBe(0);
}

/** Gives a node keys of its own before the cluster first starts. */
async function seed(node: LabNode, key: string, ...options: string[]): Promise<void> {
  const server = ["redis-server", "/etc/redis/redis.conf", ...options];
  await onHost(node, "setpriv", "--reuid=redis", "--regid=redis", "--clear-groups", ...server);
  const isSet = async () => (await node.exec("redis-cli", "SET", key, "1")).stdout === "OK\n";
  await cluster.until(`${key} is set`, isSet);
  await node.exec("redis-cli", "SHUTDOWN");
}

describe.skipIf(lacks(NAMESPACES, "/usr/bin/redis-server"))("Redis", { timeout: 400_000 }, () => {
  describe.each([
    ["as shipped", ""],
    ["with snapshots only", "appendonly no"],
  ])("%s", (_, settings) => {
    test("promotes the replica that is ahead when the primary restarts empty", async () => {
      const [primary, behind, ahead] = await begin(settings);
      const chain = "chain in { type filter hook input priority 0; iif eth0 tcp sport 6379 drop; }";
      expect((await behind.exec("nft", `table ip cut { ${chain}; }`)).stderr).toBe("");
      await cluster.write();
      emptyDirectory(primary.host!.pathOf("/var/lib/redis"));
      cluster.killServer(primary);
      await cluster.expectAllWrites([primary, ahead]);
      expect(await cluster.primary()).toBe(ahead);
      await behind.exec("nft", "delete table ip cut");
      await cluster.expectAllWrites();
    });

    test("waits for the newest copy when an outdated and an empty node start first", async () => {
      const [primary, outdated, emptied] = await begin(settings);
      await outdated.stop();
      await cluster.expectAllWrites([primary, emptied]);
      await Promise.all([primary.stop(), emptied.stop()]);
      emptyDirectory(emptied.host!.pathOf("/var/lib/redis"));
      outdated.start();
      emptied.start();
      await expectNoPrimary(outdated, `the newest data may be on ${primary.name}\n`);
      primary.start();
      await cluster.expectAllWrites();
    });

    test("starts without a replica after a clean stop of all nodes", async () => {
      const [primary, replica] = await begin(settings);
      await command(primary, "resource stop db-set --wait");
      await Promise.all(cluster.lab.nodes.map((node) => node.stop()));
      primary.start();
      replica.start();
      await cluster.until("there is a DC", async () => (await primary.report())?.dc ?? false);
      await command(primary, "resource start db-set");
      await cluster.expectAllWrites([primary, replica]);
    });

    test("adopts the only node that has data", async () => {
      await prepare(settings);
      await seed(cluster.lab.node("node3"), "old");
      cluster.start();
      await replicating(cluster);
      expect((await cluster.lab.node("node1").exec(...REDIS.listKeys)).stdout).toBe("old\n");
    });
  });

  test("switches over, restarts and drains under load without a failure", async () => {
    const [primary, , target] = await begin("");
    await cluster.whileWriting(async () => {
      await command(primary, `resource switchover db ${target.name}`);
      expect(await replicating(cluster)).toBe(target);
      await command(primary, "resource restart db --rolling");
      await command(primary, "drill db-set --yes");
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
      expect(readFileSync(node.logFile, "utf8")).not.toMatch(/db (demoted|stopped) in/);
    }
  });

  test("restores a backup as the manual describes", async () => {
    const [primary, replica] = await begin("");
    const files = (node: LabNode) => node.host!.pathOf("/var/lib/redis");
    const backup = `${primary.directory}/backup`;
    execFileSync("cp", ["-a", files(primary), backup]);
    await primary.exec("redis-cli", "FLUSHALL");
    await command(primary, "resource stop db-set --wait");
    for (const node of cluster.lab.nodes) emptyDirectory(files(node));
    execFileSync("cp", ["-aT", backup, files(replica)]);
    await command(primary, "resource start db-set");
    expect((await replicating(cluster)).name).toBe(replica.name);
    await cluster.expectAllWrites();
  });

  test("recovers from a primary that hangs", async () => {
    const [primary] = await begin("");
    cluster.killServer(primary, "SIGSTOP");
    await cluster.until("the hang is reported", async () =>
      primary.logTail(Number.POSITIVE_INFINITY).includes("Redis runs, but does not answer"),
    );
    await cluster.expectAllWrites();
  });

  test("leaves the choice between unrelated data to the operator", async () => {
    await prepare("");
    for (const node of cluster.lab.nodes.slice(1)) await seed(node, node.name);
    cluster.start();
    const empty = cluster.lab.node("node1");
    await expectNoPrimary(empty, "cannot be compared");
    await command(empty, "resource choose-data db node3");
    await replicating(cluster);
    expect((await empty.exec(...REDIS.listKeys)).stdout).toBe("node3\n");
  });

  test("does not start empty beside a snapshot that appendonly would ignore", async () => {
    await prepare("");
    const node = cluster.lab.node("node2");
    await seed(node, "old", "--appendonly", "no");
    cluster.start();
    await expectNoPrimary(node, "Redis ignores the data in /var/lib/redis/dump.rdb");
    await expectNoPrimary(node, "the newest data may be on node2\n");
  });

  test("keeps the snapshots when all nodes restart with appendonly turned on", async () => {
    const [primary] = await begin("appendonly no");
    const restartWith = async (setting: string) => {
      await command(primary, "resource stop db-set");
      await cluster.until("all servers are stopped", async () => {
        const report = await primary.report();
        return (
          report?.transition.state === "idle" &&
          report.resources.every(({ role }) => role === "Stopped")
        );
      });
      configure(setting);
      await command(primary, "resource cleanup db");
      await command(primary, "resource start db-set");
    };
    await restartWith("appendonly yes");
    await expectNoPrimary(primary, "Redis ignores the data in /var/lib/redis/dump.rdb");
    await restartWith("appendonly no");
    await replicating(cluster);
    configure("appendonly yes");
    await command(primary, "resource restart db --rolling");
    await cluster.expectAllWrites();
  });

  test("promotes an unproven copy once the operator accepts the loss", async () => {
    const [primary, crashed, survivor] = await begin("");
    await Promise.all([primary.crash(), crashed.crash()]);
    crashed.start();
    await expectNoPrimary(survivor, `the newest data may be on ${primary.name}\n`);
    await command(survivor, `resource choose-data db ${survivor.name} --accept-loss`);
    await cluster.expectAllWrites([crashed, survivor]);
    primary.start();
    await cluster.expectAllWrites();
    expect(await cluster.primary()).toBe(survivor);
  });

  test.skipIf(lacks(STOCK_AGENT))("takes over the data of the stock agent", async () => {
    await prepare("appendonly no");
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
    const { stdout } = await primary.exec("redis-cli", "-a", 'a "b" $c', "ACL", "LIST");
    expect(stdout.match(/^user paceline-/gm)).toHaveLength(2);
    expect(stdout).not.toContain("nopass");
  });
});
