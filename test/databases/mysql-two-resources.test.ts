import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { makeOwnedDirectories } from "../drills/databases/drilled-database.ts";
import { DATA, setAside } from "../drills/databases/drilled-mysql.ts";
import { lacks } from "../support/prerequisites.ts";
import { addOptions, type Engine, MysqlLab, needsOf, TEST_MS, valueOn } from "./mysql-lab.ts";
import { reports } from "./mysql-messages.ts";
import { addSecond, onSecond, PLACE, withWitness } from "./mysql-second-resource.ts";
import { succeed } from "./postgresql-lab.ts";
import { attributesOf } from "./replicated-lab.ts";

const FILES = [
  "log_bin_basename",
  "log_bin_index",
  "relay_log",
  "pid_file",
  "log_error",
  "slow_query_log_file",
  "general_log_file",
];

async function expectSeparate(db: MysqlLab, pair: LabNode[]): Promise<void> {
  await db.until(
    "the second database accepts writes",
    async () =>
      (await Promise.all(pair.map((node) => onSecond(node, "@@read_only")))).sort().join() ===
      "0,1",
  );
  await db.until("no agent reports anything", async () => {
    const attributes = await Promise.all(pair.map(attributesOf));
    return !/paceline-(problem|warning)-/.test(JSON.stringify(attributes));
  });
  for (const node of pair) {
    for (const name of FILES) {
      const path = await onSecond(node, `@@${name}`);
      expect(path).toBeTruthy();
      if (path!.startsWith("/")) expect(path, name).not.toBe(await valueOn(node, `@@${name}`));
    }
    expect(setAside(node)).toEqual([]);
    const logs = node.host!.pathOf((await valueOn(node, "@@log_bin_basename"))!);
    expect(readdirSync(join(logs, "..")).filter((name) => name.startsWith("replaced"))).toEqual([]);
    for (const path of readFileSync(`${logs}.index`, "utf8").trim().split("\n"))
      expect(readdirSync(join(logs, ".."))).toContain(path.split("/").at(-1));
  }
  await db.verify("beside", pair);
}

async function startFirst(engine: Engine, ...options: string[]) {
  const db = new MysqlLab(engine, ["without-replica: wait"], withWitness);
  const pair = db.nodes.slice(0, 2);
  for (const node of pair) {
    makeOwnedDirectories("mysql", node.host!.pathOf(PLACE));
    addOptions(node, ...options);
  }
  await db.start(pair);
  return { db, pair, node: pair[0]! };
}

const ABSOLUTE = ["log_bin", "log_error", "slow_query_log_file", "general_log_file"].map(
  (name) => `${name} = ${PLACE}/${name}.log`,
);

for (const engine of ["MariaDB", "MySQL"] as const) {
  describe.skipIf(lacks(...needsOf(engine)))(`a second ${engine}`, { timeout: TEST_MS }, () => {
    test("gets its own files, although the option files name those of the first", async () => {
      const { db, pair } = await startFirst(engine, ...(engine === "MariaDB" ? ABSOLUTE : []));
      await addSecond(db);
      await expectSeparate(db, pair);
    });
  });
}

test.skipIf(lacks(...needsOf("MariaDB")))(
  "a second MariaDB is refused with the directory, the socket or a port of the first",
  { timeout: TEST_MS },
  async () => {
    const { db, pair, node } = await startFirst("MariaDB");
    const pids = pair.map((each) => db.serverPid(each));
    await addSecond(db, (text) => text.replace(/ +data-directory:.*\n/, ""));
    await db.problem(node, `${DATA} is the data directory of db-server`);
    const mistakes = {
      "port 3306": (text: string) => text.replace("port: 3307, ", ""),
      "socket /run/mysqld/mysqld.sock": (text: string) => text.replace("wiki.sock", "mysqld.sock"),
      "copy-port 4444": (text: string) => text.replace(/ +copy-port:.*\n/, ""),
    };
    for (const [claim, edit] of Object.entries(mistakes)) {
      await addSecond(db, edit);
      await succeed(node.paceline("resource", "cleanup", "wiki"));
      await db.problem(node, `${claim} also belongs to db-server`);
      await reports(db, node, "FILE_OR_PORT_SHARED", "wiki-server");
    }
    expect(pair.map((each) => db.serverPid(each))).toEqual(pids);
    await addSecond(db);
    await expectSeparate(db, pair);
    // The new name must not be refused for the directory of the old one.
    await succeed(node.paceline("resource", "rename", "wiki", "notes", "--wait"));
    await expectSeparate(db, pair);
  },
);
