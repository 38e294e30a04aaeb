import { execFileSync } from "node:child_process";
import {
  chmodSync,
  copyFileSync,
  mkdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { describe, expect, test } from "vitest";
import { SqlSession } from "../../src/drivers/mysql/sql/mysql-sql-session.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { makeOwnedDirectories } from "../drills/databases/drilled-database.ts";
import { asRoot, DATA, MYSQL_BIN, setAside } from "../drills/databases/drilled-mysql.ts";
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
import { succeed } from "./postgresql-lab.ts";

const KEYS = "/etc/mysql/keys";
const SECRET = "words that only the keys reveal";

const COMMON = [
  "innodb_page_size = 32k",
  "innodb_data_file_path = ibdata1:16M;ibdata2:16M:autoextend",
  "default_password_lifetime = 1",
  "max_user_connections = 1",
  "wait_timeout = 5",
  "lc_messages = de_DE",
  "sql_mode = ANSI,NO_BACKSLASH_ESCAPES",
  "completion_type = RELEASE",
  "lower_case_table_names = 1",
  "skip_name_resolve",
  "binlog_row_image = MINIMAL",
  "tls_version = TLSv1.3",
  // The test's own sessions are root's, for which the server does not run this.
  'init_connect = "SET NAMES utf8mb4; SET autocommit = 0"',
];

const OWN: Readonly<Record<Engine, readonly string[]>> = {
  MariaDB: [
    "plugin_load_add = file_key_management",
    "plugin_load_add = simple_password_check;password_reuse_check",
    `file_key_management_filename = ${KEYS}/keys.txt`,
    "innodb_encrypt_tables = ON",
    "innodb_encrypt_log = ON",
    "aria_encrypt_tables = ON",
    "encrypt_tmp_files = ON",
    "simple_password_check_minimal_length = 40",
    "simple_password_check_other_characters = 5",
    "max_password_errors = 2",
    "old_passwords = 1",
    "log_bin_compress = ON",
    "log_bin_compress_min_len = 10",
    "thread_handling = pool-of-threads",
    "proxy_protocol_networks = *",
    "max_allowed_packet = 1M",
  ],
  MySQL: [
    "plugin_load_add = validate_password.so",
    "loose_validate_password_length = 40",
    "loose_validate_password_special_char_count = 5",
    "password_history = 5",
    "password_reuse_interval = 365",
    "password_require_current = ON",
    "authentication_policy = sha256_password",
    "require_secure_transport = ON",
    "default_table_encryption = ON",
    "innodb_redo_log_encrypt = ON",
    "innodb_undo_log_encrypt = ON",
    "binlog_encryption = ON",
    "binlog_transaction_compression = ON",
  ],
};

function writeKey({ host }: LabNode, byte: string): void {
  makeOwnedDirectories("mysql", host!.pathOf(KEYS));
  writeFileSync(host!.pathOf(`${KEYS}/keys.txt`), `1;${byte.repeat(32)}\n`);
  chmodSync(host!.pathOf(`${KEYS}/keys.txt`), 0o644);
}

/** The manifest of a keyring lies beside the program, so the lab gets an installation of its own. */
function installKeyring({ lab, nodes }: MysqlLab): void {
  const base = `${lab.directory}/mysql`;
  mkdirSync(`${base}/bin`, { recursive: true });
  mkdirSync(`${base}/plugin`);
  copyFileSync(`${MYSQL_BIN}/mysqld`, `${base}/bin/mysqld`);
  for (const name of ["lib", "share"]) symlinkSync(`${MYSQL_BIN}/../${name}`, `${base}/${name}`);
  execFileSync("cp", ["-rsT", `${MYSQL_BIN}/../lib/plugin`, `${base}/plugin`]);
  writeFileSync(`${base}/bin/mysqld.my`, '{ "read_local_manifest": true }');
  writeFileSync(`${base}/plugin/component_keyring_file.cnf`, '{ "read_local_config": true }');
  for (const { host, configFile } of nodes) {
    writeFileSync(configFile, readFileSync(configFile, "utf8").replace(MYSQL_BIN!, `${base}/bin`));
    writeFileSync(
      host!.pathOf("/etc/mysql/conf.d/plugins.cnf"),
      `[mysqld]\nplugin_dir = ${base}/plugin\n`,
    );
    writeFileSync(
      host!.pathOf(`${DATA}/mysqld.my`),
      '{ "components": "file://component_keyring_file" }',
    );
    const settings = JSON.stringify({ path: `${KEYS}/keyring`, read_only: false });
    writeFileSync(host!.pathOf(`${DATA}/component_keyring_file.cnf`), settings);
  }
}

function useIpv6({ nodes }: MysqlLab): void {
  for (const { namespace, index, configFile } of nodes) {
    execFileSync("ip", [
      "-n",
      namespace,
      "addr",
      "add",
      `fd77::${index}/64`,
      "dev",
      "eth0",
      "nodad",
    ]);
    const text = readFileSync(configFile, "utf8");
    writeFileSync(configFile, text.replace(/(node\d): 10\.77\.0\.(\d)/g, '$1: "fd77::$2"'));
  }
}

/** Returns the number of the last error. */
async function guessPasswords(node: LabNode): Promise<unknown> {
  const login = {
    socketPath: node.host!.pathOf("/run/mysqld/mysqld.sock"),
    user: "paceline",
    password: "wrong",
  };
  const guess = () => SqlSession.open(login).catch((error: NodeJS.ErrnoException) => error.errno);
  const errors = [];
  for (let count = 0; count < 4; count++) errors.push(await guess());
  return errors.at(-1);
}

for (const engine of ENGINES) {
  describe.skipIf(lacks(...needsOf(engine)))(engine, { timeout: TEST_MS }, () => {
    test("copies and fails over with encryption, password policies and other defaults, between IPv6 nodes", async () => {
      const db = new MysqlLab(engine);
      useIpv6(db);
      if (engine === "MySQL") installKeyring(db);
      for (const node of db.nodes) {
        writeKey(node, "5a");
        addOptions(node, ...COMMON, ...OWN[engine]);
        node.start();
      }
      const first = await db.primary();
      await asRoot(first, [
        "CREATE DATABASE shop",
        "CREATE TABLE shop.written (name VARCHAR(40) PRIMARY KEY)",
      ]);
      await db.verify(SECRET);
      await expect(
        asRoot(first, ["CREATE USER weak IDENTIFIED BY 'Pl7-short'"]),
      ).rejects.toMatchObject({ errno: 1819 });

      // The table's file is part of this copy, and the replica's account is created a second time.
      const [copied, other] = db.others(first);
      if (engine === "MariaDB") expect(await guessPasswords(first)).toBe(4150);
      await succeed(first.paceline("resource", "reinit", "db", copied.name));
      await db.verify("copied");
      expect(setAside(copied)).toHaveLength(1);
      const file = readFileSync(copied.host!.pathOf(`${DATA}/shop/written.ibd`));
      expect(file.includes(SECRET)).toBe(false);

      const scheduler = engine === "MySQL" ? "OFF" : "ON";
      await asRoot(first, [`SET GLOBAL event_scheduler = ${scheduler}`]);
      await succeed(first.paceline("resource", "switchover", "db", copied.name));
      expect(await db.verify("switched")).toBe(copied);
      expect(await valueOn(copied, "@@event_scheduler")).toBe(scheduler);

      // Both replicas restart with a commit that only their relay logs have.
      for (const node of [first, other]) await db.delayApplier(node);
      await db.write(copied, "in the relay log");
      for (const node of db.nodes) process.kill(db.serverPid(node)!, "SIGKILL");
      const last = await db.verify("recovered");
      expect(await valueOn(last, "@@event_scheduler")).toBe(scheduler);
      expect(JSON.stringify(await last.report())).not.toMatch(/"(OPTION|SETTING)S?_/);
    });
  });
}

test.skipIf(lacks(...needsOf("MariaDB")))(
  "a MariaDB node gets no copy until it has the primary's keys",
  { timeout: TEST_MS },
  async () => {
    const db = new MysqlLab("MariaDB");
    for (const node of db.nodes) {
      writeKey(node, "5a");
      addOptions(node, ...OWN.MariaDB.filter((line) => line.includes("file_key_management")));
    }
    const primary = await db.start();
    await asRoot(primary, ["CREATE TABLE shop.secret ENCRYPTED = YES AS SELECT 7 AS id"]);
    const [copied] = db.others(primary);
    writeKey(copied, "6b");
    const { code, stderr } = await primary.paceline("resource", "reinit", "db", copied.name);
    expect(stderr).toContain(`lacks the encryption key 1 of ${primary.name}`);
    expect(code).toBe(1);
    expect(setAside(copied)).toEqual([]);

    await db.standby(copied);
    rmSync(copied.host!.pathOf(`${DATA}/paceline.id`));
    await succeed(primary.paceline("node", "online", copied.name));
    await db.reason(primary, "ENCRYPTION_KEYS_DIFFER");
    writeKey(copied, "5a");
    await db.verify("copied");
    expect(await valueOn(copied, "(SELECT id FROM shop.secret)")).toBe("7");
  },
);
