/* Upgrades Debian's packages of MariaDB on machines with systemd, as the manual describes it. */
import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFailed, test } from "vitest";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import { type Machine, MachineRoom } from "../acceptance/machines.ts";
import { builtPackage } from "../support/built-package.ts";
import { debianRoot } from "../support/debian-root.ts";
import { fenced } from "../support/manual-blocks.ts";
import { CONTAINERS, lacks } from "../support/prerequisites.ts";
import { TEST_MS } from "./mysql-lab.ts";
import { blocksOf } from "./mysql-procedures.ts";

const PACKAGES = ["mariadb-server", "mariadb-backup"];
const [DEFINITION = ""] = fenced(readFileSync(join(ROOT, "src/manual/mysql.md"), "utf8"), "yaml");
const [MINOR = ""] = blocksOf("Minor upgrades");
const [MAJOR = ""] = blocksOf("Major upgrades");
const UNATTENDED = `APT::Get::Assume-Yes "true"; APT::Get::ReInstall "true"; DPkg::Options { "--force-confold"; };\n`;
const WAIT_MS = 240_000;

describe.skipIf(lacks(CONTAINERS, "mmdebstrap"))("MariaDB's packages", { timeout: TEST_MS }, () => {
  let room: MachineRoom;
  let scratch = "";
  let trixie = "";
  let rows = 0;

  const sql = async (machine: Machine, statement: string): Promise<string> =>
    (await machine.must("mariadb", "-Nse", statement)).trim();
  const follow = (machine: Machine, commands: string): Promise<string> =>
    machine.shell(
      `export DEBIAN_FRONTEND=noninteractive; trap 'jobs -p | xargs -r kill' EXIT\n${commands.replaceAll("node1", machine.name)}`,
    );
  const status = async (machine: Machine): Promise<string> =>
    (await machine.run("paceline", "status", "--json")).stdout;

  /** Waits for a healthy cluster, commits a row, and expects all rows everywhere. Returns the primary last. */
  async function verify(): Promise<Machine[]> {
    const isHealthy = () => room.machines[0]!.succeeds("paceline status --check");
    const primary = await until(
      "the cluster is healthy",
      async () => (await isHealthy()) && (await room.holder()),
      WAIT_MS,
    );
    const table = "CREATE DATABASE IF NOT EXISTS shop; CREATE TABLE IF NOT EXISTS shop.t (n INT)";
    await sql(primary, `${table}; INSERT INTO shop.t VALUES (${++rows})`);
    const count = "mariadb -Nse 'SELECT count(*) FROM shop.t'";
    for (const machine of room.machines)
      await until(`${machine.name} has all`, () => machine.succeeds(`[ $(${count}) = ${rows} ]`));
    return [...room.machines.filter((each) => each !== primary), primary];
  }

  beforeAll(async () => {
    const tree = debianRoot(
      ["systemd systemd-sysv iproute2 libatomic1", ...PACKAGES].join(" "),
      "",
      "bookworm",
    );
    const script = join(ROOT, "test/roots/upgrade-packages.sh");
    trixie = `${execFileSync(script, [tree, "trixie", ...PACKAGES])}`.trim();
    scratch = mkdtempSync(join(tmpdir(), "paceline-packages-"));
    const deb = builtPackage("deb", scratch);
    const key = randomBytes(32).toString("hex");
    room = new MachineRoom(["node1", "node2", "node3"], tree);
    await room.onAll(async (machine) => {
      await machine.boot();
      machine.receive(deb);
      const write = (path: string, text: string, mode = 0o644): void =>
        writeFileSync(join(machine.root, path), text, { mode });
      write("etc/apt/apt.conf.d/unattended", UNATTENDED);
      write("etc/hosts", room.machines.map((each) => `${each.address} ${each.name}\n`).join(""));
      await follow(machine, `systemctl disable --now mariadb; apt install ./${basename(deb)}`);
      // The directories of an overlay's lower layer cannot be renamed.
      await machine.shell("cd /var/lib; cp -a mysql upper; rm -r mysql; mv upper mysql");
      mkdirSync(join(machine.root, "etc/paceline"), { recursive: true });
      write("etc/paceline/key", `1:${key}\n`, 0o600);
      write("etc/paceline/key.slots", "", 0o600);
      write(
        "etc/paceline/cluster.yaml",
        `${DEFINITION}messaging: { key-file: /etc/paceline/key }\n`,
      );
      await machine.shell("systemctl enable --now paceline");
    });
    const choose = () => room.machines[0]!.succeeds("paceline resource choose-data db node1");
    await until("the data is chosen", choose, WAIT_MS);
  }, TEST_MS);

  afterAll(async () => {
    await room?.close();
    rmSync(scratch, { recursive: true, force: true });
  });

  function showLogsOnFailure(): void {
    const logs = "paceline status; tail -n 30 /var/log/mysql/*.log";
    onTestFailed(async () => {
      for (const machine of room.machines)
        console.log((await machine.run("sh", "-c", logs)).stdout);
    });
  }

  async function expectNoSideEffects(): Promise<void> {
    for (const machine of room.machines)
      expect(await machine.succeeds("systemctl is-active mariadb")).toBe(false);
    expect(await status(room.machines[0]!)).not.toMatch(/ERRANT_TRANSACTIONS|UPGRADE_PENDING/);
    const copies = await room.onAll((each) => each.shell("ls /var/lib/mysql/.paceline"));
    // The first two are the databases that the package had created on the replicas.
    expect(copies.join().match(/replaced-/g)).toHaveLength(2);
  }

  /** From 11.4 on, a server without readers keeps its binary logs by default. */
  async function expectExpiry(replica: Machine): Promise<void> {
    const oldest = async () => (await sql(replica, "SHOW BINARY LOGS")).split("\t")[0];
    const before = await oldest();
    await sql(replica, "SET GLOBAL binlog_expire_logs_seconds = 1");
    await until("the oldest binary log expires", async () => {
      await sql(replica, "FLUSH LOCAL BINARY LOGS");
      return (await oldest()) !== before;
    });
  }

  test("a minor upgrade restarts no running server, and works node by node", async () => {
    showLogsOnFailure();
    const [first, second, primary] = (await verify()) as [Machine, Machine, Machine];
    const pid = await first.shell("pgrep -x mariadbd");
    await follow(first, `apt install ${PACKAGES.join(" ")}`);
    await verify();
    expect(await first.shell("pgrep -x mariadbd")).toBe(pid);
    for (const machine of [second, primary]) {
      expect(await follow(machine, MINOR)).toContain("Setting up mariadb-server ");
      await verify();
    }
    await expectNoSideEffects();
  });

  test("a major upgrade works node by node, and status names a server without mariadb-upgrade", async () => {
    showLogsOnFailure();
    const [first, second, primary] = (await verify()) as [Machine, Machine, Machine];
    for (const { root } of room.machines) execFileSync("cp", ["-rT", trixie, root]);
    await follow(first, MINOR);
    await verify();
    await until("status warns", async () => (await status(first)).includes("UPGRADE_PENDING"));
    await follow(first, MAJOR.replace(/^apt .*\n/m, ""));
    await verify();
    await follow(second, MAJOR);
    await verify();
    await follow(primary, `paceline resource switchover db\n${MAJOR}`);
    await verify();
    for (const machine of room.machines) {
      expect(await sql(machine, "SELECT version()")).toMatch(/^11\.8\./);
      expect(await machine.shell("cat /var/lib/mysql/mariadb_upgrade_info")).toMatch(/^11\.8\./);
    }
    await expectNoSideEffects();
    await expectExpiry((await verify())[0]!);
  });
});
