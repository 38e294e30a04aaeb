import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import { answers, BULK } from "./postgresql-changes.ts";
import {
  DATA,
  DEBIAN_PROGRAMS,
  keysOn,
  PostgresqlLab,
  pathOn,
  serverPid,
  sql,
  succeed,
  TEST_MS,
} from "./postgresql-lab.ts";

const READ_ADDRESS = "10.77.0.101";

async function edit(node: LabNode, from: string, to: string): Promise<void> {
  const file = `${node.directory}/next.yaml`;
  writeFileSync(file, readFileSync(node.configFile, "utf8").replace(from, to));
  await succeed(node.paceline("config", "apply", file, "--yes"));
}

describe.skipIf(lacks(NAMESPACES, DEBIAN_PROGRAMS))("PostgreSQL", { timeout: TEST_MS }, () => {
  test("changes durability in both directions without a restart", async () => {
    const db = new PostgresqlLab("durability: sync");
    db.start();
    const primary = await db.verify("first");
    const pids = db.nodes.map(serverPid);
    const names = () => sql(primary, "show synchronous_standby_names");
    await edit(primary, "durability: sync", "durability: async");
    await db.until("commits do not wait", async () => (await names()) === "");
    await db.verify("second");
    await edit(primary, "durability: async", "durability: sync");
    await db.until("commits wait", async () => (await names())?.startsWith("ANY"));
    await db.verify("third");
    expect(db.nodes.map(serverPid)).toEqual(pids);
    await primary.crash();
    await db.verify("fourth", db.others(primary));
  });

  test("restarts no other server when the primary is taken out of `nodes`", async () => {
    const db = new PostgresqlLab("nodes: [node1, node2, node3]", "without-replica: wait");
    db.start();
    const primary = await db.verify("first");
    const rest = db.others(primary);
    const pids = rest.map(serverPid);
    await edit(primary, "[node1, node2, node3]", `[${rest.map(({ name }) => name)}]`);
    await db.verify("second", rest);
    expect(rest.map(serverPid)).toEqual(pids);
    expect(await primary.hasFailure()).toBe(false);
  });

  test("restarts no server when a replica's node is removed", async () => {
    const db = new PostgresqlLab("nodes: [node1, node2, node3]");
    db.start();
    const primary = await db.verify("first");
    const [replica, removed] = db.others(primary);
    const rest = [primary, replica];
    const pids = rest.map(serverPid);
    await edit(primary, "\nresources:", "\nquorum: { auto-tie-breaker: true }\nresources:");
    await removed.stop();
    await db.verify("second", rest);
    await succeed(primary.paceline("node", "remove", removed.name, "--yes"));
    const slots = "select slot_name from pg_replication_slots";
    await answers(db, [primary], slots, `paceline_${replica.name}`);
    expect((await db.verify("third", rest)).name).toBe(primary.name);
    expect(rest.map(serverPid)).toEqual(pids);
    expect(await primary.hasFailure()).toBe(false);
  });

  test("promotes a never-confirm replica after all servers have restarted", async () => {
    const db = new PostgresqlLab("never-confirm: [node3]");
    const [node1, node2, node3] = db.nodes as [LabNode, LabNode, LabNode];
    const isWell = async () => (await node3.paceline("status", "--check")).code === 0;
    db.start();
    await db.write(node1, "first");
    await db.until("all follow", isWell);
    // A copy needs no comparison on the timeline on which it was made.
    await succeed(node1.paceline("resource", "switchover", "db", node2.name));
    await db.write(node2, "second");
    await db.until("node3 follows again", async () => (await keysOn(node3)).includes("second"));
    await succeed(node1.paceline("resource", "stop", "db", "--wait"));
    // Release 0.3 writes no such file.
    rmSync(pathOn(node3, `${DATA}/paceline.checked`));
    for (const { name } of [node1, node2])
      await succeed(node1.paceline("resource", "ban", "db", name, "--role", "Promoted"));
    await succeed(node1.paceline("resource", "start", "db"));
    await db.write(node3, "third");
    expect(await node3.hasFailure()).toBe(false);
  });

  test("obeys never-confirm and never-promote", async () => {
    const db = new PostgresqlLab("never-confirm: [node3]", "never-promote: [node1]");
    const [node1, node2, node3] = db.nodes as [LabNode, LabNode, LabNode];
    db.start();
    await db.write(node2, "first");
    await db.until(
      "node3 could take over",
      async () => (await node3.paceline("status", "--check")).code === 0,
    );
    expect(await sql(node2, "show synchronous_standby_names")).toMatch(/^ANY 1 \("node1\/\w+"\)$/);
    expect((await node2.paceline("resource", "switchover", "db", "node1")).code).not.toBe(0);
    await node2.crash();
    await db.write(node3, "second");
    expect(await keysOn(node3)).toContain("first");
    expect(await sql(node1, "select pg_is_in_recovery()")).toBe("t");
  });

  test("keeps the read address on a replica within max-lag, or else on the primary", async () => {
    const db = new PostgresqlLab(`read-address: ${READ_ADDRESS}/24`, "max-lag: 1MB");
    db.start();
    const primary = await db.verify("first");
    const holder = (nodes: readonly LabNode[]) =>
      db.until("the address moves", async () => {
        for (const node of nodes) if (await node.hasAddress(READ_ADDRESS)) return node;
        return undefined;
      });
    const first = await holder(db.others(primary));
    const second = db.others(primary).find((node) => node !== first)!;
    for (const [lagging, next] of [
      [first, second],
      [second, primary],
    ] as const) {
      await sql(lagging, "select pg_wal_replay_pause()");
      await sql(primary, BULK);
      await holder([next]);
    }
    await sql(first, "select pg_wal_replay_resume()");
    expect((await holder([first])).name).toBe(first.name);
  });
});
