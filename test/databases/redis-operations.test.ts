import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { identify } from "../../src/drivers/common/runtime-files.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { REDIS_PACKAGE } from "../support/installed-servers.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import { breakDriver } from "./broken-driver.ts";
import { ADDRESS } from "./database-lab.ts";
import {
  cli,
  command,
  cutReplication,
  driverPid,
  REDIS_LONG_FORM,
  replicating,
  serverPid,
} from "./redis.ts";
import { REDIS_SERVER, RedisLab } from "./redis-lab.ts";

/** Loading the 2,000 keys of `fill` takes 20 s, during which the server answers INFO. */
const SLOW_LOADING = "key-load-delay 10000\nloading-process-events-interval-bytes 1024";

async function fill(primary: LabNode): Promise<void> {
  const script = "for i = 1, 2000 do redis.call('SET', 'bulk' .. i, redis.sha1hex(i)) end";
  expect(await cli(primary, `EVAL "${script}" 0\nWAIT 2 10000`)).toBe("2");
}

async function isLoading(node: LabNode): Promise<boolean> {
  return /^loading:1/m.test(await cli(node, "INFO persistence"));
}

async function memberCount(primary: LabNode): Promise<number> {
  return (await cli(primary, "ACL USERS")).split("\n").length - 1;
}

describe.skipIf(lacks(NAMESPACES, REDIS_SERVER))("Redis", { timeout: 400_000 }, () => {
  describe("with a replica that is loading", () => {
    /** Returns once the replica has left the members while it loads a copy. */
    async function beginLoading() {
      const cluster = await RedisLab.prepare();
      const [primary, loading, other] = await cluster.begin();
      await fill(primary);
      for (const line of SLOW_LOADING.split("\n")) await cli(loading, `CONFIG SET ${line}`);
      await cli(loading, "MULTI\nREPLICAOF NO ONE\nREPLICAOF 127.0.0.1 0\nEXEC");
      await cluster.until("it loads", () => isLoading(loading));
      await cluster.until("it has left", async () => (await memberCount(primary)) === 1);
      return { cluster, primary, loading, other };
    }

    test("fails over without it", async () => {
      const { cluster, primary, loading, other } = await beginLoading();
      await cluster.write();
      await primary.crash();
      await cluster.until("the other is promoted", async () =>
        (await cli(other, "ROLE")).startsWith("master"),
      );
      expect(await isLoading(loading)).toBe(true);
      await cluster.expectAllWrites([other, loading]);
    });

    test("lets it resume without a second copy, although the writes exceed the backlog", async () => {
      const { cluster, primary } = await beginLoading();
      const copies = async () => /sync_full:\d+/.exec(await cli(primary, "INFO stats"))![0];
      const before = await copies();
      await cli(primary, `5 EVAL "redis.call('SET', 'large', string.rep('x', 2^20))" 0`);
      await replicating(cluster);
      await cluster.expectAllWrites();
      expect(await copies()).toBe(before);
      await cluster.until("the backlog has its usual size", async () =>
        (await cli(primary, "CONFIG GET repl-backlog-size")).endsWith("\n1048576"),
      );
    });

    test("does not wait for one that loads its own files", async () => {
      const cluster = await RedisLab.prepare();
      const [primary, loading, other] = await cluster.begin();
      await fill(primary);
      cluster.configure(SLOW_LOADING, [loading]);
      await cli(loading, "BGREWRITEAOF");
      await cluster.until("it has rewritten", async () =>
        (await cli(loading, "INFO persistence")).includes("aof_rewrite_in_progress:0"),
      );
      cluster.killServer(loading);
      await cluster.untilReport(loading, "replication", "catching-up");
      await cluster.until("it is no member", async () => (await memberCount(primary)) === 1);
      await primary.crash();
      await cluster.until("the other is promoted", async () =>
        (await cli(other, "ROLE")).startsWith("master"),
      );
      expect(await isLoading(loading)).toBe(true);
    });
  });

  test("a promotion starts no save to disk, for which the replicas' copies would wait", async () => {
    const [primary] = await (await RedisLab.prepare("repl-diskless-sync yes")).begin();
    expect(await cli(primary, "INFO persistence")).toMatch(/^rdb_saves:0\b/m);
  });

  test("starts after a power loss of all nodes, although its append-only file loads slowly", async () => {
    const cluster = await RedisLab.prepare();
    const [primary] = await cluster.begin();
    await fill(primary);
    const { nodes } = cluster.lab;
    for (const node of nodes) {
      await cli(node, "BGREWRITEAOF");
      await cluster.until("it has rewritten", async () =>
        (await cli(node, "INFO persistence")).includes("aof_rewrite_in_progress:0"),
      );
    }
    await cluster.write();
    cluster.configure(SLOW_LOADING);
    await Promise.all(nodes.map((node) => node.crash()));
    cluster.start();
    await cluster.expectAllWrites();
    for (const node of nodes) expect(await node.hasFailure()).toBe(false);
  });

  test("closes the connections of waiting clients at a switchover, also if they reconnect at once", async () => {
    const cluster = await RedisLab.prepare();
    const [primary, target] = await cluster.begin();
    const client = (line: string) => {
      const script = `until timeout 300 ${REDIS_PACKAGE.client} -h ${ADDRESS} ${line} | grep -q -m 1 received; do :; done`;
      return cluster.lab.spawn(cluster.lab.clientNamespace, "sh", ["-c", script]);
    };
    const popper = once(client("BLPOP jobs 0"), "exit");
    client("SUBSCRIBE news");
    const areWaitingOn = async (node: LabNode) =>
      (await cli(node, "CLIENT LIST")).match(/ cmd=(blpop|subscribe) /g)?.length === 2;
    await cluster.until("both wait", () => areWaitingOn(primary));
    await command(primary, `resource switchover cache ${target.name}`);
    await cluster.until("both wait on the new primary", () => areWaitingOn(target));
    await cli(target, "RPUSH jobs received");
    await popper;
    await cluster.expectAllWrites();
  });

  test("replaces a frozen primary at the first monitor that it does not answer", async () => {
    const cluster = await RedisLab.prepare();
    const [primary, replica] = await cluster.begin();
    cluster.killServer(primary, "SIGSTOP");
    await cluster.until("the monitor fails", async () => {
      expect(await cluster.status(replica)).not.toContain("it is restarted if this lasts");
      return primary.logTail(Number.POSITIVE_INFINITY).includes("Redis runs, but does not answer");
    });
    await cluster.expectAllWrites();
  });

  test("restarts no server that is busy, or while none answers, but one that alone is silent", async () => {
    const cluster = await RedisLab.prepare("enable-debug-command yes\nbusy-reply-threshold 0");
    const [primary, replica] = await cluster.begin();
    const pids = cluster.pids;
    const run = (node: LabNode, ...words: string[]) => node.exec(REDIS_PACKAGE.client, ...words);
    const loop =
      "local last = redis.call('TIME')[1] + 25; while redis.call('TIME')[1] + 0 < last do end";
    const script = run(primary, "EVAL", loop, "0");
    await cluster.untilStatus(replica, "busy with a slow command or script");
    await cluster.untilReport(primary, "replication", "commits=blocked");
    await script;
    await Promise.all(cluster.lab.nodes.map((node) => run(node, "DEBUG", "SLEEP", "25")));
    await cluster.expectAllWrites();
    await cluster.untilHealthy(primary);
    expect(cluster.pids).toEqual(pids);

    await run(primary, "DEBUG", "SLEEP", "300");
    await cluster.expectAllWrites();
    expect(serverPid(primary)).not.toBe(pids[primary.index - 1]);
  });

  test("refuses to drain a primary whose writes no replica receives, and promotes none after its shutdown", async () => {
    const cluster = await RedisLab.prepare();
    const [primary, ...replicas] = await cluster.begin();
    const repairs = await Promise.all(replicas.map(cutReplication));
    expect(await cli(primary, "SET unreplicated 1")).toBe("OK");
    await cluster.untilReport(primary, "replication", "ahead=yes");
    expect((await primary.paceline("node", "drain", primary.name)).code).not.toBe(0);
    expect(await cli(primary, "ROLE")).toMatch(/^master/);

    await primary.stop();
    for (const repair of repairs) await repair();
    await cluster.expectNoPrimary(replicas[0], `the newest data may be on ${primary.name}`);
    primary.start();
    await cluster.expectAllWrites();
    expect(await cli(replicas[0], "GET unreplicated")).toBe("1");
  });

  test("waits for a primary that was shut down last, without quorum", async () => {
    const cluster = await RedisLab.prepare();
    const [primary, ...replicas] = await cluster.begin();
    for (const node of [...replicas, primary]) await node.stop();
    for (const node of replicas) node.start();
    await cluster.expectNoPrimary(replicas[0], `the newest data may be on ${primary.name}`);
    primary.start();
    await cluster.expectAllWrites();
  });

  describe("with a primary that has no driver", () => {
    async function withoutDriver() {
      const cluster = await RedisLab.prepare();
      const [primary, ...replicas] = await cluster.begin();
      const repair = breakDriver(primary, "redis-cache-server");
      await cluster.untilReport(primary, "problem", "driver keeps exiting");
      return { cluster, primary, replicas, repair };
    }

    test("hands over to a replica that has all writes", async () => {
      const { cluster, primary, replicas } = await withoutDriver();
      expect(await cli(primary, "SET unconfirmed 1")).toBe("OK");
      await primary.stop();
      await cluster.expectAllWrites(replicas);
      expect(await cli(replicas[0], "GET unconfirmed")).toBe("1");
    });

    test.each(["alone", "last"])(
      "promotes no lagging replica if it is shut down %s",
      async (when) => {
        const { cluster, primary, replicas, repair } = await withoutDriver();
        const repairs = await Promise.all(replicas.map(cutReplication));
        expect(await cli(primary, "SET unreplicated 1")).toBe("OK");
        const earlier = when === "last" ? replicas : [];
        for (const node of [...earlier, primary]) await node.stop();
        for (const each of [...repairs, repair]) await each();
        for (const node of earlier) node.start();
        await cluster.expectNoPrimary(replicas[0], `the newest data may be on ${primary.name}`);
        primary.start();
        await cluster.expectAllWrites();
        expect(await cli(replicas[0], "GET unreplicated")).toBe("1");
      },
    );
  });

  test("replaces its driver without harm to the server, and does not need it for a stop", async () => {
    const cluster = await RedisLab.prepare();
    const [primary] = await cluster.begin();
    const { nodes } = cluster.lab;
    const servers = cluster.pids;
    for (const signal of ["SIGKILL", "SIGSTOP"]) {
      const drivers = nodes.map((node) => driverPid(node)!);
      for (const pid of drivers) process.kill(pid, signal);
      await cluster.until("all are replaced", async () =>
        nodes.every((node) => ![undefined, ...drivers].includes(driverPid(node))),
      );
      await cluster.expectAllWrites();
    }
    expect(cluster.pids).toEqual(servers);
    expect(await primary.hasFailure()).toBe(false);

    const pids = [driverPid(primary)!, serverPid(primary)];
    process.kill(pids[0]!, "SIGSTOP");
    await primary.kill();
    await cluster.until("the guardian ends both", async () => !pids.some(identify));
    const note = primary.host!.pathOf(`${REDIS_PACKAGE.data}/paceline-cache-server.position`);
    await expect.poll(() => readFileSync(note, "utf8")).toMatch(/^\w{12} \w{12} \d+ \d+x\d+ /);
    await cluster.expectAllWrites(cluster.without(primary));
  });

  test("changes from the long form to the short one as the manual describes", async () => {
    const cluster = await RedisLab.prepare("", REDIS_LONG_FORM);
    const [primary, outdated, other] = await cluster.begin();
    await outdated.stop();
    await cluster.expectAllWrites([primary, other]);
    await command(primary, "resource rename db db-server --wait");
    const file = `${primary.directory}/short.yaml`;
    const short = `resources:\n  db: { redis: { address: ${ADDRESS}/24 } }\n\nproperties:`;
    writeFileSync(
      file,
      readFileSync(primary.configFile, "utf8").replace(/^resources:.*^properties:/ms, short),
    );
    await command(primary, `config apply ${file} --yes`);
    await cluster.expectAllWrites([primary, other]);
    outdated.start();
    await cluster.expectAllWrites();
  });
});
