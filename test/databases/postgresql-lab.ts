import { execFileSync } from "node:child_process";
import { chmodSync, existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, onTestFinished } from "vitest";
import { RuntimeFiles } from "../../src/drivers/common/runtime-files.ts";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { Lab } from "../../src/tools/lab/lab.ts";
import { run, until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { releaseSharedMemory } from "../drills/safety/lab-machine.ts";
import { optional } from "../support/prerequisites.ts";
import { ADDRESS } from "./database-lab.ts";

export const DEBIAN_PROGRAMS = "/usr/lib/postgresql/15/bin";
export const NEWEST = process.env["POSTGRESQL_BIN"];
export const OTHER_VERSION = optional(
  "another PostgreSQL in POSTGRESQL_BIN",
  () => NEWEST !== undefined,
);
export const DATA = "/var/lib/postgresql/15/main";
/** Creates the database as Debian's package does. As root, the tool would also reload the host's systemd. */
export const CREATE = "runuser -u postgres -- pg_createcluster 15 main -- -N";
export const TEST_MS = 1_200_000;
const WAIT_MS = 180_000;
const PLACES = ["/var/lib", "/etc", "/run", "/var/log"].map((each) => `${each}/postgresql`);
const LOG = "/var/log/postgresql/paceline-db-server.log";

/** The shipped example on three hosts that have their own PostgreSQL directories. It ends with the test. */
export class PostgresqlLab {
  readonly lab: Lab;
  readonly nodes: readonly LabNode[];
  readonly #confirmed: string[] = [];

  /** `settings` are added to the short form. */
  constructor(...settings: string[]) {
    const example = readFileSync(join(ROOT, "etc/examples/postgresql.yaml"), "utf8");
    const text = example.replace("address:", [...settings, "address:"].join(", "));
    this.lab = new Lab({
      nodes: ["node1", "node2", "node3"],
      definition: `${text}\nmessaging: { key-file: KEYFILE }\n`,
      ownPlaces: PLACES,
    });
    this.nodes = this.lab.nodes;
    onTestFinished(() => {
      for (const { namespace } of this.nodes) releaseSharedMemory(namespace);
      this.lab.close();
    });
    chmodSync(this.lab.directory, 0o711);
    const places = this.nodes.flatMap((node) => PLACES.map((each) => pathOn(node, each)));
    execFileSync("chown", ["postgres:", ...places]);
  }

  start(nodes = this.nodes): void {
    for (const node of nodes) node.start();
  }

  others(node: LabNode): [LabNode, LabNode] {
    return this.nodes.filter((each) => each !== node) as [LabNode, LabNode];
  }

  /** Like `until`, but a failure shows the reports of the agents and the logs of the servers. */
  async until<T>(what: string, ask: () => Promise<T | undefined | false>): Promise<T> {
    return await until(what, ask, WAIT_MS).catch(async (error: Error) => {
      for (const node of this.nodes) {
        const { stdout } = await run("tail", ["-n", "20", pathOn(node, LOG)]);
        error.message += `\n${node.name}: ${JSON.stringify(await attributesOf(node), null, 1)}\n${stdout}`;
      }
      throw error;
    });
  }

  /** Waits until one of these nodes is the primary, and each of the others could take over. */
  async primary(nodes = this.nodes): Promise<LabNode> {
    return await this.until(`${nodes.length} nodes replicate`, async () => {
      const report = await nodes[0]!.report();
      const rows = report?.transition.state === "idle" ? report.resources : [];
      const holder = rows.find(({ id }) => /(?<!-read)-ip$/.test(id))?.nodes[0];
      const primary = nodes.find(({ name }) => name === holder);
      const ready = rows.filter((row) => row.role === "Unpromoted" && row.replication?.canTakeOver);
      if (primary === undefined || ready.length !== nodes.length - 1) return undefined;
      const count = `select count(*) from pg_stat_replication where state = 'streaming'
        and (sync_state = 'quorum' or current_setting('synchronous_standby_names') = '') having not pg_is_in_recovery()`;
      return (
        (await sql(primary, count)) === String(ready.length) &&
        (await primary.hasAddress(ADDRESS)) &&
        primary
      );
    });
  }

  async write(primary: LabNode, key: string): Promise<void> {
    await this.until(`${key} is confirmed`, () => insert(primary, key));
    this.#confirmed.push(key);
  }

  /** Waits for the primary, writes a key, and expects every confirmed key on each node. */
  async verify(key: string, nodes = this.nodes): Promise<LabNode> {
    const primary = await this.primary(nodes);
    await this.write(primary, key);
    for (const node of nodes) {
      await this.until(`${node.name} has ${key}`, async () => (await keysOn(node)).includes(key));
      expect(await keysOn(node)).toEqual(expect.arrayContaining(this.#confirmed));
    }
    return primary;
  }

  async problem(node: LabNode, text: string): Promise<void> {
    await this.until(`status says "${text}"`, async () =>
      JSON.stringify((await node.report()) ?? "").includes(text),
    );
  }
}

export function pathOn(node: LabNode, path: string): string {
  return node.host!.pathOf(path);
}

export async function attributesOf(node: LabNode) {
  return (await node.report())?.nodes.find(({ name }) => name === node.name)?.attributes;
}

/** Runs a shell command with the node's view of the file system. */
export async function onHost(node: LabNode, command: string) {
  const mounts = `${node.host!.commands} && mount --bind ${node.agentRunDir} /run/resource-agents`;
  return await node.exec(
    "unshare",
    "--mount",
    "--uts",
    "sh",
    "-c",
    `${mounts} && cd / && ${command}`,
  );
}

/** Returns undefined after an error or five seconds. */
export async function sql(node: LabNode, text: string): Promise<string | undefined> {
  const client = [
    `${DEBIAN_PROGRAMS}/psql`,
    "-XAtq",
    "-h",
    pathOn(node, "/run/postgresql"),
    "-c",
    text,
  ];
  const { code, stdout } = await run("setpriv", ["--reuid", "postgres", "timeout", "5", ...client]);
  return code === 0 ? stdout.trim() : undefined;
}

export async function insert(node: LabNode, key: string): Promise<boolean> {
  const text = `create table if not exists kept (key text); insert into kept values ('${key}')`;
  return (await sql(node, text)) !== undefined;
}

export async function keysOn(node: LabNode): Promise<string[]> {
  return (await sql(node, "select key from kept"))?.split("\n") ?? [];
}

export function serverPid(node: LabNode): number {
  return Number.parseInt(readFileSync(pathOn(node, `${DATA}/postmaster.pid`), "utf8"), 10);
}

export function driverPid(node: LabNode): number | undefined {
  return new RuntimeFiles(join(node.agentRunDir, "postgresql-db-server")).livePid("driver");
}

export function serverLog(node: LabNode): string {
  return readFileSync(pathOn(node, LOG), "utf8");
}

/** The directories beside the data directory. */
export function setAside(node: LabNode, kind: "replaced" | "diverged"): string[] {
  const parent = pathOn(node, dirname(DATA));
  const names = existsSync(parent) ? readdirSync(parent) : [];
  return names.filter((name) => name.includes(kind)).map((name) => join(parent, name));
}

export async function succeed(result: Promise<{ code: number; stderr: string }>): Promise<void> {
  const { code, stderr } = await result;
  expect(code, stderr).toBe(0);
}
