import { readdirSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { makeOwnedDirectories } from "../drills/databases/drilled-database.ts";
import { asRoot, SCHEMA } from "../drills/databases/drilled-mysql.ts";
import { formed } from "../support/formed-cluster.ts";
import { lacks } from "../support/prerequisites.ts";
import { GIT_HISTORY, RELEASE_0_4, setup } from "../support/released-build.ts";
import { ENGINES, keysOn, MysqlLab, needsOf, TEST_MS, valueOn } from "./mysql-lab.ts";
import { reports } from "./mysql-messages.ts";
import { addSecond, onSecond, PLACE, withWitness } from "./mysql-second-resource.ts";
import { succeed } from "./postgresql-lab.ts";

for (const engine of ENGINES)
  describe.skipIf(lacks(...needsOf(engine), GIT_HISTORY))(
    `${engine} servers that release 0.4 has started`,
    { timeout: TEST_MS },
    () => {
      beforeAll(setup, TEST_MS);

      test("keep running, claim their files, send a copy and switch over", async () => {
        const db = new MysqlLab(engine);
        for (const node of db.nodes) node.start(RELEASE_0_4.daemon);
        await asRoot(await db.primary(), SCHEMA);
        const primary = await db.verify("first");
        const pids = db.nodes.map((node) => db.serverPid(node));
        for (const node of db.nodes) {
          await node.restart();
          await formed(db.nodes);
          await db.until("the files are claimed", async () =>
            readdirSync(join(node.agentRunDir, "mysql-db-server")).includes("claims"),
          );
        }
        await db.healthy(primary);
        expect(db.nodes.map((node) => db.serverPid(node))).toEqual(pids);
        const [copied, successor] = db.others(primary);
        await succeed(primary.paceline("resource", "reinit", "db", copied.name));
        await db.problem(copied, "reinit was requested");
        await db.verify("copied");
        await succeed(primary.paceline("resource", "switchover", "db", successor.name, "--wait"));
        expect((await db.verify("switched")).name).toBe(successor.name);
      });

      test("exchange copies and the primary's role with a node of this release", async () => {
        const db = new MysqlLab(engine);
        for (const node of db.nodes) node.start(RELEASE_0_4.daemon);
        await asRoot(await db.primary(), SCHEMA);
        const earlier = await db.verify("first");
        const [upgraded] = db.others(earlier);
        await upgraded.restart();
        await formed(db.nodes);
        await db.healthy(earlier);
        for (const [donor, copied] of [
          [earlier, upgraded],
          [upgraded, earlier],
        ] as const) {
          await succeed(upgraded.paceline("resource", "reinit", "db", copied.name));
          const setAside = new RegExp(`on ${copied.name}: .*reinit was requested`);
          await db.until("the copy has begun", async () =>
            setAside.test((await upgraded.paceline("status")).stdout),
          );
          expect((await db.verify(`from-${donor.name}`)).name).toBe(donor.name);
          await succeed(upgraded.paceline("resource", "switchover", "db", copied.name, "--wait"));
          expect((await db.verify(`to-${copied.name}`)).name).toBe(copied.name);
        }
      });
    },
  );

test.skipIf(lacks(...needsOf("MariaDB"), GIT_HISTORY))(
  "the advised steps separate and repair the binary log that two databases shared under release 0.4",
  { timeout: TEST_MS },
  async () => {
    await setup();
    const db = new MysqlLab("MariaDB", ["without-replica: wait"], withWitness);
    const pair = db.nodes.slice(0, 2);
    for (const node of pair) makeOwnedDirectories("mysql", node.host!.pathOf(PLACE));
    for (const node of db.nodes) node.start(RELEASE_0_4.daemon);
    await asRoot(await db.primary(pair), SCHEMA);
    const primary = await db.verify("first", pair);
    await addSecond(db);
    await db.until("the second database accepts writes", async () =>
      (await Promise.all(pair.map((node) => onSecond(node, "@@read_only")))).includes("0"),
    );
    await db.write(primary, "shared");
    for (const node of db.nodes) {
      await node.restart();
      await formed(db.nodes);
    }
    const { remedy = "" } = await reports(db, primary, "FILE_OR_PORT_SHARED", "wiki-server");
    const [, command, repair] = /: paceline (.*); then run (.*) on each server of db/.exec(remedy)!;
    await succeed(primary.paceline(...command!.split(" ")));
    for (const node of pair)
      expect(await onSecond(node, "@@log_bin_basename")).not.toBe(
        await valueOn(node, "@@log_bin_basename"),
      );
    await db.write(primary, "separate");
    for (const node of pair) {
      await db.until(`${node.name} has the row`, async () =>
        (await keysOn(node)).includes("separate"),
      );
      expect((await keysOn(node)).sort()).toEqual(["first", "separate", "shared"]);
    }

    // Without this, the first database's replica cannot reconnect, and its primary cannot send a copy.
    for (const node of pair) await asRoot(node, [repair!]);
    const successor = pair.find((node) => node !== primary)!;
    await db.delayApplier(successor);
    await db.write(primary, "last");
    await primary.crash();
    await db.problem(successor, "writes are refused until a replica");
    primary.start();
    await db.write(successor, "returned");
    await succeed(successor.paceline("resource", "reinit", "db", primary.name, "--wait"));
    await db.write(successor, "copied");
    for (const node of pair) {
      await db.until(`${node.name} has the row`, async () =>
        (await keysOn(node)).includes("copied"),
      );
      expect((await keysOn(node)).sort().join(" ")).toBe(
        "copied first last returned separate shared",
      );
    }
  },
);
