import { describe, expect, test } from "vitest";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import { rollingReboot } from "../support/rolling-reboot.ts";
import { DEBIAN_PROGRAMS, insert, PostgresqlLab, sql, TEST_MS } from "./postgresql-lab.ts";

const STREAMING = "select count(*) from pg_stat_replication where state = 'streaming'";

/** Asks the servers, and does not wait. */
async function writable(nodes: readonly LabNode[]): Promise<LabNode> {
  for (const node of nodes)
    if ((await sql(node, "select pg_is_in_recovery()")) === "f") return node;
  throw new Error("no server accepts writes");
}

describe.skipIf(lacks(NAMESPACES, DEBIAN_PROGRAMS))("PostgreSQL", { timeout: TEST_MS }, () => {
  test("accepts commits throughout the manual's rolling reboot", async () => {
    const db = new PostgresqlLab();
    db.start();
    const first = await db.verify("first");
    const rebooted: string[] = [];
    await rollingReboot(db.lab, db.others(first)[0]!, async (node) => {
      const primary = await writable(db.others(node));
      expect(await sql(primary, STREAMING)).toBe("1");
      expect(await insert(primary, node.name)).toBe(true);
      rebooted.push(node.name);
    });
    expect(rebooted).toContain(first.name);
    expect(await sql(await writable(db.nodes), STREAMING)).toBe("2");
    await db.verify("last");
  });
});
