/* Acknowledged commits that are only in relay logs survive a restart of all replicas. */
import { appendFileSync, chownSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { basename } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { MAGIC, relayFilesIn } from "../../src/drivers/mysql/host/relay-events.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { asRoot, DATA, openAsRoot, setAside } from "../drills/databases/drilled-mysql.ts";
import { lacks } from "../support/prerequisites.ts";
import { ENGINES, MysqlLab, needsOf, TEST_MS } from "./mysql-lab.ts";

/** Rotates a replica's relay log while it receives a transaction of many events. Returns false if that was missed. */
async function splitRelayLog(primary: LabNode, replica: LabNode): Promise<boolean> {
  const newest = () => relayFilesIn(replica.host!.pathOf(DATA)).at(-1)!;
  const received = () => statSync(newest()).size;
  const before = received();
  const statements = Array.from({ length: 300 }, () => "REPLACE INTO shop.bulk VALUES (1, uuid())");
  const write = asRoot(primary, ["BEGIN", ...statements, "COMMIT"], 60_000);
  const session = await openAsRoot(replica);
  onTestFinished(() => session.close());
  await until("it receives the transaction", async () => received() > before + 2_000);
  await session.query("FLUSH LOCAL RELAY LOGS");
  await write;
  const events = await session.query(`SHOW RELAYLOG EVENTS IN '${basename(newest())}' LIMIT 6`);
  const types = events.map((event) => event["Event_type"]!);
  return /rows|Table_map/.test(
    types.find((type) => !/Format|Previous|list|Rotate/.test(type)) ?? "",
  );
}

/** Returns the replicas, which have not applied the last commits. */
async function crashWithSplitRelayLogs(db: MysqlLab): Promise<LabNode[]> {
  const primary = await db.start();
  const replicas = db.others(primary);
  for (const node of replicas) await db.delayApplier(node);
  for (const node of replicas)
    await db.until("its relay log is split", () => splitRelayLog(primary, node));
  for (let i = 0; i < 5; i++) await db.write(primary, `lagging-${i}`);
  await Promise.all(db.nodes.map((node) => node.crash()));
  return replicas;
}

/** What a power loss may leave: half an event, and the next file, which is neither written nor listed yet. */
function tearRelayLog(node: LabNode): void {
  const last = relayFilesIn(node.host!.pathOf(DATA)).at(-1)!;
  appendFileSync(last, readFileSync(last).subarray(MAGIC.length, MAGIC.length + 30));
  const next = last.replace(/\d+$/, (digits) => String(Number(digits) + 1).padStart(6, "0"));
  const { uid, gid } = statSync(last);
  writeFileSync(next, "");
  chownSync(next, uid, gid);
}

for (const engine of ENGINES) {
  describe.skipIf(lacks(...needsOf(engine)))(engine, { timeout: TEST_MS }, () => {
    test("applies the relay logs after a restart, although FLUSH LOGS has split a transaction", async () => {
      const db = new MysqlLab(engine);
      const replicas = await crashWithSplitRelayLogs(db);
      for (const node of replicas) node.start();
      await db.verify("restarted", replicas);
      expect(replicas.flatMap(setAside)).toEqual([]);
    });

    test("applies such relay logs if they end with a torn event and an empty file", async () => {
      const db = new MysqlLab(engine);
      const replicas = await crashWithSplitRelayLogs(db);
      for (const node of replicas) {
        tearRelayLog(node);
        node.start();
      }
      await db.verify("restarted", replicas);
      expect(replicas.flatMap(setAside)).toEqual([]);
    });

    test("applies such relay logs after the servers were started by hand", async () => {
      const db = new MysqlLab(engine);
      const replicas = await crashWithSplitRelayLogs(db);
      for (const node of replicas) {
        await db.startByHand(node);
        await asRoot(node, ["FLUSH LOCAL LOGS"]);
      }
      for (const node of replicas) node.start();
      await db.verify("taken-back", replicas);
      expect(replicas.flatMap(setAside)).toEqual([]);
    });
  });
}
