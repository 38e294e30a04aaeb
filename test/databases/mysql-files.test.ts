import { execFileSync } from "node:child_process";
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { describe, expect, onTestFinished, test } from "vitest";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { makeOwnedDirectories } from "../drills/databases/drilled-database.ts";
import { asRoot, DATA, setAside, tryAsRoot } from "../drills/databases/drilled-mysql.ts";
import { lacks } from "../support/prerequisites.ts";
import {
  addOptions,
  ENGINES,
  type Engine,
  MysqlLab,
  needsOf,
  TEST_MS,
  valueOn,
} from "./mysql-lab.ts";
import { findMessage, reports } from "./mysql-messages.ts";
import { succeed } from "./postgresql-lab.ts";

/** Each node of the lab has its own /var/log. */
const VOLUME = "/var/log/volume";
const GUARD = "/etc/mysql/conf.d/zz-paceline.cnf";

/** Gives the node a small file system at `VOLUME`, and returns a function that fills or frees it. */
function addVolume(node: LabNode): (isFull: boolean) => void {
  const disk = `${node.directory}/volume`;
  for (const path of [disk, node.host!.pathOf(VOLUME)]) mkdirSync(path);
  execFileSync("mount", ["-t", "tmpfs", "-o", "size=40m,mode=1777", "none", disk]);
  onTestFinished(() => void execFileSync("umount", ["--lazy", disk]));
  node.host!.mount(disk, VOLUME);
  return (isFull) => {
    if (!isFull) rmSync(`${disk}/filler`);
    else expect(() => writeFileSync(`${disk}/filler`, Buffer.alloc(41 << 20))).toThrow("ENOSPC");
  };
}

/** The option files of Oracle's RPM include no directory. */
function writeOptions(node: LabNode, ...lines: string[]): void {
  const path = node.host!.pathOf("/etc/mysql/my.cnf");
  rmSync(path);
  const common = ["[mysqld]", "socket = /run/mysqld/mysqld.sock"];
  writeFileSync(path, `${[...common, ...lines].join("\n")}\n`);
}

for (const engine of ENGINES) {
  describe.skipIf(lacks(...needsOf(engine)))(`${engine}'s files`, { timeout: TEST_MS }, () => {
    test("a primary whose binary log has no space hands over", async () => {
      const db = new MysqlLab(engine);
      const fills = new Map(db.nodes.map((node) => [node, addVolume(node)]));
      for (const node of db.nodes) addOptions(node, `log_bin = ${VOLUME}/log`);
      const primary = await db.start();
      fills.get(primary)!(true);
      void tryAsRoot(primary, ["REPLACE INTO shop.bulk VALUES (1, repeat('x', 1000000))"], 60_000);
      await db.until("another node is the primary", async () => {
        for (const node of db.others(primary))
          if ((await valueOn(node, "@@read_only")) === "0") return true;
        return false;
      });
      expect((await reports(db, primary, "DISK_FULL")).text).toContain(VOLUME);
      fills.get(primary)!(false);
      await db.verify("freed");
    });
  });
}

describe("a primary whose tmpdir has no space", { timeout: TEST_MS }, () => {
  async function fillTmpdir(engine: Engine) {
    const db = new MysqlLab(engine);
    const fills = new Map(db.nodes.map((node) => [node, addVolume(node)]));
    for (const node of db.nodes) addOptions(node, `tmpdir = ${VOLUME}`);
    const primary = await db.start();
    fills.get(primary)!(true);
    return { db, primary, fills, free: () => fills.get(primary)!(false) };
  }

  test.skipIf(lacks(...needsOf("MySQL")))("warns and keeps its role on MySQL", async () => {
    const { db, primary, free } = await fillTmpdir("MySQL");
    expect((await reports(db, primary, "TEMPORARY_DISK_FULL")).text).toContain(VOLUME);
    expect(await db.verify("full")).toBe(primary);
    free();
    await db.until(
      "the warning ends",
      async () => !(await findMessage(primary, "TEMPORARY_DISK_FULL")),
    );
  });

  test.skipIf(lacks(...needsOf("MariaDB")))(
    "hands over on MariaDB, and names the directory",
    async () => {
      const { db, primary, free } = await fillTmpdir("MariaDB");
      expect((await reports(db, primary, "SERVER_CHECK_FAILED")).text).toContain(VOLUME);
      await db.until("another node is the primary", async () => {
        const values = await Promise.all(
          db.others(primary).map((node) => valueOn(node, "@@read_only")),
        );
        return values.includes("0");
      });
      free();
      await db.verify("freed");
      expect(setAside(primary)).toEqual([]);
    },
  );

  test.skipIf(lacks(...needsOf("MariaDB")))(
    "recovers without a new copy on MariaDB if the replicas had no space either",
    async () => {
      const { db, primary, fills } = await fillTmpdir("MariaDB");
      for (const node of db.others(primary)) fills.get(node)!(true);
      for (const node of db.nodes) {
        await reports(db, node, "SERVER_CHECK_FAILED");
        expect((await reports(db, node, "TEMPORARY_DISK_FULL")).text).toContain(VOLUME);
      }
      for (const fill of fills.values()) fill(false);
      await db.verify("freed");
      expect(db.nodes.flatMap((node) => setAside(node))).toEqual([]);
    },
  );
});

describe.skipIf(lacks(...needsOf("MariaDB")))("MariaDB's directory", { timeout: TEST_MS }, () => {
  test("is not filled while another place has a database, or cannot be read", async () => {
    const db = new MysqlLab("MariaDB");
    const [node1, node2, node3] = db.nodes as [LabNode, LabNode, LabNode];
    for (const node of db.nodes) writeOptions(node, `datadir = ${VOLUME}/data`);
    for (const node of db.nodes) makeOwnedDirectories("mysql", node.host!.pathOf(VOLUME));
    // This is the compiled-in default.
    const packaged = node2.host!.pathOf(`${DATA}/ibdata1`);
    writeFileSync(packaged, "");
    const link = node3.host!.pathOf(`${DATA}/mysql`);
    symlinkSync("/unmounted/mysql", link);
    for (const node of db.nodes) node.start();
    expect((await reports(db, node2, "DATA_ELSEWHERE")).text).toContain(`${DATA} holds`);
    await reports(db, node3, "DATA_PLACE_UNREADABLE");
    expect(readdirSync(node1.host!.pathOf(VOLUME))).toEqual([]);

    // The script prints this error on stdout.
    appendFileSync(
      node1.host!.pathOf("/etc/mysql/my.cnf"),
      "basedir = /var/log\nlc_messages_dir = /usr/share/mysql\n",
    );
    for (const path of [packaged, link]) rmSync(path);
    expect((await reports(db, node1, "DATA_NOT_PREPARED")).text).toContain("Could not find");
    writeOptions(node1, `datadir = ${VOLUME}/data`);
    await db.primary();

    const { remedy } = await reports(db, node1, "MANUAL_START_WRITABLE");
    expect(remedy).toContain(
      "end /etc/mysql/my.cnf with the line: !includedir /etc/mysql/my.cnf.d",
    );
    mkdirSync(node1.host!.pathOf("/etc/mysql/my.cnf.d"));
    appendFileSync(node1.host!.pathOf("/etc/mysql/my.cnf"), "!includedir /etc/mysql/my.cnf.d\n");
    await db.until(
      "the warning ends",
      async () => !(await findMessage(node1, "MANUAL_START_WRITABLE")),
    );
    expect(readdirSync(node1.host!.pathOf("/etc/mysql/my.cnf.d"))).toEqual(["zz-paceline.cnf"]);
  });

  test("stays in use when the default changes, and has every file that the server is given", async () => {
    const db = new MysqlLab("MariaDB");
    const former = `${VOLUME}/data`;
    for (const node of db.nodes) {
      makeOwnedDirectories("mysql", node.host!.pathOf(VOLUME));
      writeOptions(node, `datadir = ${former}`, "!includedir /etc/mysql/conf.d");
    }
    const [replica] = db.others(await db.start());
    const pid = db.serverPid(replica);
    const files = readdirSync(`/proc/${pid}/fd`).map((fd) => linkOf(`/proc/${pid}/fd/${fd}`));
    expect(files).toContain(`${former}/.paceline/replica-state/master.info`);
    expect(files.filter((path) => path.includes("mysql-db-server"))).toEqual([]);
    const purge = await asRoot(replica, [
      "SHOW VARIABLES LIKE 'slave_connections_needed_for_purge'",
    ]);
    expect(purge.filter(({ Value }) => Value !== "0")).toEqual([]);

    // Without the line, the compiled-in default applies, as if an upgrade had changed it.
    await db.standby(replica);
    writeOptions(replica, "!includedir /etc/mysql/conf.d");
    await succeed(replica.paceline("node", "online", replica.name));
    await db.verify("upgraded");
    expect(await valueOn(replica, "@@datadir")).toBe(`${former}/`);
    expect(readFileSync(replica.host!.pathOf(GUARD), "utf8")).toContain(`datadir = "${former}"`);
    expect(readdirSync(replica.host!.pathOf(DATA))).toEqual([]);
  });

  test("is not copied again when the option files name another one", async () => {
    const db = new MysqlLab("MariaDB");
    const [replica] = db.others(await db.start());
    await db.standby(replica);
    const options = replica.host!.pathOf("/etc/mysql/mariadb.conf.d/90-moved.cnf");
    writeFileSync(options, `[mysqld]\ndatadir = ${VOLUME}/data\n`);
    await succeed(replica.paceline("node", "online", replica.name));
    expect((await reports(db, replica, "DATA_ELSEWHERE")).remedy).toContain(`datadir to ${DATA}`);
    await db.standby(replica);
    writeFileSync(options, `[mysqld]\ndatadir = ${DATA}\n`);
    await succeed(replica.paceline("node", "online", replica.name));
    await db.verify("returned");
    expect(existsSync(replica.host!.pathOf(VOLUME))).toBe(false);
    expect(setAside(replica)).toEqual([]);
  });
});

/** A connection may end meanwhile. */
function linkOf(path: string): string {
  try {
    return readlinkSync(path);
  } catch {
    return "";
  }
}
