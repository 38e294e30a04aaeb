import { describe, expect, test } from "vitest";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { asRoot, tryAsRoot } from "../drills/databases/drilled-mysql.ts";
import { lacks } from "../support/prerequisites.ts";
import { ENGINES, MysqlLab, needsOf, TEST_MS } from "./mysql-lab.ts";
import { succeed } from "./postgresql-lab.ts";

const withWitness = (text: string) =>
  text.replace("node3: 10.77.0.3", "node3: { addresses: [10.77.0.3], role: witness }");

for (const engine of ENGINES) {
  describe.skipIf(lacks(...needsOf(engine)))(
    `${engine} on two nodes and a witness`,
    { timeout: TEST_MS },
    () => {
      test("copies its only replica while a commit waits for it", async () => {
        const db = new MysqlLab(engine, ["without-replica: wait"], withWitness);
        const pair = db.nodes.slice(0, 2);
        const primary = await db.start(pair);
        const replica = pair.find((node) => node !== primary)!;
        const unblock = await db.block(primary, "output", "tcp sport 3306");
        void tryAsRoot(primary, ["INSERT INTO shop.written VALUES ('waiting')"], 120_000);
        await db.commitWaits(primary);
        await asRoot(replica, [
          engine === "MySQL" ? "RESET BINARY LOGS AND GTIDS" : "RESET MASTER",
        ]);
        await db.until("the replica is stopped", async () => db.serverPid(replica) === undefined);
        await unblock();
        await db.statusSays(primary, "its binary log was reset or lost");
        await db.verify("copied", pair);
      });

      test("commits alone with without-replica: continue, and is protected again when the other returns", async () => {
        const db = new MysqlLab(engine, ["without-replica: continue"], withWitness);
        const pair = db.nodes.slice(0, 2);
        const first = await db.start(pair);
        const second = pair.find((node) => node !== first) as LabNode;
        await first.crash();
        await db.verify("alone", [second]);
        const pid = db.serverPid(second);
        first.start();
        await db.verify("returned", pair);
        expect(db.serverPid(second)).toBe(pid);
        await succeed(second.paceline("resource", "switchover", "db", first.name));
        expect(await db.verify("switched", pair)).toBe(first);
      });
    },
  );
}
