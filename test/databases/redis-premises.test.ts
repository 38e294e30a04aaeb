import { readFileSync, writeFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { REDIS_PACKAGE } from "../support/installed-servers.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import { cli, command, replicating } from "./redis.ts";
import { REDIS_SERVER, RedisLab } from "./redis-lab.ts";

const configFile = (node: LabNode) => node.host!.pathOf(REDIS_PACKAGE.config);

describe.skipIf(lacks(NAMESPACES, REDIS_SERVER))("Redis's settings", { timeout: 400_000 }, () => {
  test("are repaired where the agent owns them", async () => {
    const cluster = await RedisLab.prepare("replica-read-only no\nreplicaof no one");
    const [primary, replica, other] = await cluster.begin();
    const pids = cluster.pids;
    expect(await cli(replica, "SET local 1")).toContain("READONLY");

    expect(await cli(replica, "CONFIG SET replica-read-only no\nSET local 1")).toBe("OK\nOK");
    await cluster.until(
      "its write is undone",
      async () => (await cli(replica, "EXISTS local")) === "0",
    );
    expect(await cli(replica, "SET local 1")).toContain("READONLY");

    await cli(other, "REPLICAOF NO ONE");
    await cluster.expectAllWrites();

    const users = async () => (await cli(primary, "ACL LIST")).match(/^user paceline-.*/gm) ?? [];
    await replicating(cluster);
    const granted = await users();
    const [deleted, disabled] = granted.map((line) => line.split(" ")[1]);
    const stray = "paceline-000000000000-000000000000";
    await cli(
      primary,
      `ACL DELUSER ${deleted}\nACL SETUSER ${disabled} off\nACL SETUSER ${stray} on`,
    );
    await cluster.until(
      "the users are restored",
      async () => (await users()).join() === granted.join(),
    );
    await cluster.expectAllWrites();
    await cluster.untilHealthy(primary);
    expect(cluster.pids).toEqual(pids);
  });

  test("are reported where the operator owns them", async () => {
    const cluster = await RedisLab.prepare();
    const [primary, replica] = await cluster.begin();
    const changes = [
      ["appendfsync everysec", "appendfsync always", "other values of appendfsync"],
      ["appendonly no", "appendonly yes", "other values of appendonly"],
      [
        `bind "127.0.0.1 10.77.0.${primary.index}"`,
        "bind 0.0.0.0",
        "does not listen on 10.77.0.100",
      ],
      ["protected-mode yes", "protected-mode no", "refuses clients on other hosts"],
      ["min-replicas-to-write 3", "min-replicas-to-write 0", "fewer than 3 replicas"],
    ];
    for (const [index, [change, undo, message]] of changes.entries()) {
      expect(await cli(primary, `CONFIG SET ${change}`)).toBe("OK");
      await cluster.untilStatus(replica, message!);
      if (index >= 2) await cluster.untilReport(primary, "replication", "commits=blocked");
      expect(await cli(primary, `CONFIG SET ${undo}`)).toBe("OK");
      await cluster.untilHealthy(replica);
    }
    await cli(primary, "CONFIG SET min-replicas-to-write 1");
    await cluster.untilReport(primary, "replication", "commits=confirmed");

    const directory = cluster.lab.directory;
    const options = ["--replicaof", "10.77.0.100", "6379", "--port", "6380", "--dir", directory];
    const outsider = cluster.lab.spawn(replica.namespace, REDIS_SERVER, [...options, "--save", ""]);
    await cluster.untilStatus(replica, "WAIT counts replicas outside the cluster");
    outsider.kill("SIGKILL");
    await cluster.untilHealthy(replica);

    cluster.configure("appendonly no", [replica]);
    await cluster.untilStatus(primary, "other values of appendonly");
    expect(await primary.hasFailure()).toBe(false);
  });

  test("do not make all nodes load outdated files", async () => {
    const cluster = await RedisLab.prepare();
    const [primary] = await cluster.begin();
    const { nodes } = cluster.lab;
    const restart = async () => {
      await command(primary, "resource stop cache --wait");
      await command(primary, "resource cleanup cache");
      await command(primary, "resource start cache");
    };
    for (const node of nodes) await cli(node, "CONFIG SET appendonly no");
    await cluster.expectAllWrites();
    await restart();
    await cluster.expectNoPrimary(
      primary,
      `Redis ignores the data in ${REDIS_PACKAGE.data}/dump.rdb`,
    );
    cluster.configure("appendonly no");
    await primary.paceline("resource", "cleanup", "cache");
    await cluster.expectAllWrites();

    await replicating(cluster);
    for (const node of nodes) await cli(node, "CONFIG SET appendonly yes");
    await cluster.expectAllWrites();
    await restart();
    await cluster.expectNoPrimary(primary, "Redis ignores the append-only file");
    cluster.configure("appendonly yes");
    await primary.paceline("resource", "cleanup", "cache");
    await cluster.expectAllWrites();
  });

  test("survive CONFIG REWRITE, and a file that is copied from the primary", async () => {
    const cluster = await RedisLab.prepare();
    const [primary, replica] = await cluster.begin();
    for (const node of cluster.lab.nodes) expect(await cli(node, "CONFIG REWRITE")).toBe("OK");
    expect(readFileSync(configFile(primary), "utf8")).toContain("\nuser paceline-");
    // The copy also names the socket of a resource that has since been renamed.
    const copy = readFileSync(configFile(primary), "utf8");
    expect(copy).toContain("/redis-cache-server/server/socket");
    writeFileSync(
      configFile(replica),
      copy.replace("/redis-cache-server/server/", "/redis-old/server/"),
    );
    await cluster.untilHealthy(primary);
    await Promise.all(cluster.lab.nodes.map((node) => node.crash()));
    cluster.start();
    const next = await replicating(cluster);
    await cluster.expectAllWrites();
    for (const node of cluster.without(next)) expect(await cli(node, "ACL USERS")).toBe("default");
    await cluster.untilHealthy(next);

    cluster.configure("requirepass secret", [replica]);
    await cluster.untilStatus(next, 'a line "user default"');
  });

  test("let the password change as the manual describes", async () => {
    const cluster = await RedisLab.prepare("requirepass first");
    const { nodes } = cluster.lab;
    cluster.start();
    const ask = (node: LabNode, password: string, lines: string) =>
      cli(node, lines, "--no-auth-warning", "-a", password);
    const written: string[] = [];
    const verify = async (password: string) => {
      await cluster.untilHealthy(nodes[0]!);
      const primary = await replicating(cluster);
      await ask(primary, password, "CLIENT KILL TYPE replica");
      expect(await ask(primary, password, `RPUSH list "${password}"\nWAIT 2 15000`)).toMatch(
        /\n2$/,
      );
      written.push(password);
      for (const node of nodes)
        expect(await ask(node, password, "LRANGE list 0 -1")).toBe(written.join("\n"));
    };
    await verify("first");

    const pids = cluster.pids;
    cluster.configure('requirepass "sëcond one"');
    for (const node of nodes) {
      await cluster.untilStatus(node, "other values of requirepass");
      expect(await ask(node, "first", 'CONFIG SET requirepass "sëcond one"')).toBe("OK");
    }
    await verify("sëcond one");
    expect(cluster.pids).toEqual(pids);

    cluster.configure("requirepass third");
    // An earlier report may still show the link that `verify` has cut.
    for (const node of nodes) await cluster.untilReport(node, "warning", "values of requirepass");
    await command(nodes[0]!, "resource restart cache --rolling");
    await verify("third");
    expect(await nodes[0]!.hasFailure()).toBe(false);

    await ask(nodes[0]!, "third", "ACL SETUSER default resetpass >fourth");
    await cluster.untilStatus(nodes[0]!, "the agent will be locked out");
  });
});
