import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished } from "vitest";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { Lab } from "../../src/tools/lab/lab.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { serverPids } from "../drills/databases/drilled-database.ts";
import {
  asRoot,
  MARIADB,
  MYSQL,
  MYSQL_BIN,
  SCHEMA,
  tryAsRoot,
  withMysql,
} from "../drills/databases/drilled-mysql.ts";
import { NAMESPACES, optional } from "../support/prerequisites.ts";
import { ADDRESS } from "./database-lab.ts";
import { succeed } from "./postgresql-lab.ts";
import { ReplicatedLab } from "./replicated-lab.ts";

export type Engine = "MariaDB" | "MySQL";
export const ENGINES: readonly Engine[] = ["MariaDB", "MySQL"];
export const TEST_MS = 900_000;
export const LOG = "/var/log/mysql/paceline-db-server.log";

export function needsOf(engine: Engine) {
  const mysql = optional("MySQL's programs in MYSQL_BIN", () => MYSQL_BIN !== undefined);
  return [NAMESPACES, "/usr/sbin/mariadbd", engine === "MySQL" ? mysql : "mariadb-backup"];
}

/** The shipped example on hosts that have their own directories. It ends with the test. */
export class MysqlLab extends ReplicatedLab {
  readonly engine: Engine;

  /** `settings` are added to the short form. */
  constructor(engine: Engine, settings: readonly string[] = [], edit = (text: string) => text) {
    const example = readFileSync(join(ROOT, "etc/examples/mariadb.yaml"), "utf8");
    const text = edit(example.replace("address:", [...settings, "address:"].join(", ")));
    const database = engine === "MySQL" ? MYSQL : MARIADB;
    super(
      new Lab({
        nodes: ["node1", "node2", "node3"].filter((name) => text.includes(`${name}:`)),
        definition: `${engine === "MySQL" ? withMysql(text) : text}\nmessaging: { key-file: KEYFILE }\n`,
        ownPlaces: [database.volume, ...database.places],
      }),
    );
    this.engine = engine;
    onTestFinished(() => this.lab.close());
    // This runs first. The cluster recovers from a crash, but the agent may have caused it.
    onTestFinished(() => {
      for (const node of this.nodes.filter(({ host }) => existsSync(host!.pathOf(LOG)))) {
        const crash = /^.*got signal (6|7|11)\b(.*\n){1,60}/m.exec(serverLog(node))?.[0];
        if (crash !== undefined) console.error(`the server on ${node.name} has crashed:\n${crash}`);
      }
    });
    for (const node of this.nodes) database.install(node.host!);
  }

  /** Returns the primary once all copies have the first row. */
  async start(nodes = this.nodes): Promise<LabNode> {
    for (const node of this.nodes) node.start();
    await asRoot(await this.primary(nodes), SCHEMA);
    return await this.verify("first", nodes);
  }

  /** Every poll opens connections, which the servers count and log. */
  override until<T>(what: string, ask: () => Promise<T | undefined | false>): Promise<T> {
    const poll = async () => (await ask()) || (await sleep(150, undefined));
    return super.until(what, poll).catch(async (error: Error) => {
      for (const node of this.nodes) {
        for (const query of DIAGNOSIS)
          error.message += `\n${node.name}: ${JSON.stringify(await tryAsRoot(node, [query]))}`;
      }
      throw error;
    });
  }

  async primary(nodes = this.nodes): Promise<LabNode> {
    return await this.until(`${nodes.length} nodes replicate`, async () => {
      const primary = await this.reportedPrimary(nodes);
      if (primary === undefined) return undefined;
      const [state] = (await tryAsRoot(primary, [READINESS])) ?? [];
      return (
        state?.["readers"] === String(nodes.length - 1) &&
        (await primary.hasAddress(ADDRESS)) &&
        primary
      );
    });
  }

  protected async insert(node: LabNode, key: string): Promise<boolean> {
    return (await tryAsRoot(node, [`REPLACE INTO shop.written VALUES ('${key}')`])) !== undefined;
  }

  protected keys(node: LabNode): Promise<string[]> {
    return keysOn(node);
  }

  protected logFiles({ host, agentRunDir }: LabNode): string[] {
    const outputs = ["job-output", "driver-errors"];
    return [
      host!.pathOf(LOG),
      ...outputs.map((name) => join(agentRunDir, "mysql-db-server", name)),
    ];
  }

  async healthy(node: LabNode): Promise<void> {
    await this.until(
      "status --check passes",
      async () => (await node.paceline("status", "--check")).code === 0,
    );
  }

  serverPid(node: LabNode): number | undefined {
    return serverPids(this.engine === "MySQL" ? MYSQL : MARIADB, node)[0];
  }

  /** The replica keeps acknowledging, and applies nothing until a failover. */
  async delayApplier(node: LabNode): Promise<void> {
    const delay = ["STOP SLAVE", "CHANGE MASTER TO MASTER_DELAY = 3600", "START SLAVE"];
    await asRoot(node, this.engine === "MySQL" ? ["STOP REPLICA SQL_THREAD"] : delay);
  }

  /** Waits until a statement of a client is in the binary log, and waits for a replica. */
  async commitWaits(node: LabNode): Promise<void> {
    const waiting = `(SELECT count(*) > 0 FROM information_schema.processlist
      WHERE user = 'root' AND (state LIKE '%semi-sync ACK%' OR state IN ('Commit', 'waiting for handler commit')))`;
    await this.until("a commit waits", async () => (await valueOn(node, waiting)) === "1");
  }

  /** Waits for two test writes of the primary, between which each node runs several monitors. */
  async severalMonitors(primary: LabNode): Promise<void> {
    for (const which of ["a", "another"]) {
      const last = await probedAt(primary);
      await this.until(
        `${which} test write follows`,
        async () => (await probedAt(primary)) !== last,
      );
    }
  }

  /** Starts a server as an operator or the package's unit would. */
  async startByHand(node: LabNode, options = ""): Promise<void> {
    const program = this.engine === "MySQL" ? `${MYSQL_BIN}/mysqld` : "mariadbd";
    const command = `${node.host!.commands} && install -d -o mysql /run/mysqld && exec ${program} --user=mysql ${options}`;
    this.lab.spawn(node.namespace, "unshare", ["--mount", "--uts", "sh", "-c", command]);
    await this.until(`${node.name} answers`, () => valueOn(node, "1"));
  }

  /** Takes a node out of service, and waits until its server has ended. */
  async standby(node: LabNode): Promise<void> {
    await succeed(node.paceline("node", "standby", node.name));
    await this.until("the server has ended", async () => this.serverPid(node) === undefined);
  }

  /** Replaces the settings of the short form, apart from the address and the programs. */
  async define(node: LabNode, ...settings: string[]): Promise<void> {
    const file = join(node.directory, "next.yaml");
    const text = readFileSync(node.configFile, "utf8").replace(
      /mysql: \{.*address:/,
      () => `mysql: { ${[...settings, "address:"].join(", ")}`,
    );
    writeFileSync(file, this.engine === "MySQL" ? withMysql(text) : text);
    await succeed(node.paceline("config", "apply", file, "--yes"));
  }

  /** Translates the names of variables and options. */
  term(text: string): string {
    if (this.engine === "MySQL") return text;
    return text.replaceAll("_source_", "_master_").replaceAll("_replica_", "_slave_");
  }

  /** Drops the TCP traffic that the filter matches, until the returned function is called. */
  async block(
    node: LabNode,
    hook: "input" | "output",
    match: string,
  ): Promise<() => Promise<unknown>> {
    const chain = `chain drops { type filter hook ${hook} priority 0; ${match} drop; }`;
    expect((await node.exec("nft", `table ip blocked { ${chain}; }`)).stderr).toBe("");
    return () => node.exec("nft", "delete table ip blocked");
  }
}

/** The facts by which a primary chooses its members. */
const DIAGNOSIS = [
  "SHOW GLOBAL VARIABLES WHERE Variable_name RLIKE '^(report_user|server_id|gtid_(executed|purged|.*_pos))$'",
  "SHOW REPLICA STATUS",
  "SELECT user, host, command, time, state FROM information_schema.processlist",
  "SELECT User FROM mysql.user WHERE User LIKE 'paceline%'",
];

const READINESS = `SELECT count(*) AS readers FROM information_schema.processlist
  WHERE command LIKE 'Binlog Dump%' AND user LIKE 'paceline_%' AND NOT @@global.read_only`;

export function addOptions(node: LabNode, ...lines: string[]): void {
  writeFileSync(node.host!.pathOf("/etc/mysql/conf.d/own.cnf"), `[mysqld]\n${lines.join("\n")}\n`);
}

export function serverLog(node: LabNode): string {
  return readFileSync(node.host!.pathOf(LOG), "utf8");
}

export async function keysOn(node: LabNode): Promise<string[]> {
  return [...(await MARIADB.keys(node))];
}

export async function valueOn(node: LabNode, expression: string): Promise<string | undefined> {
  return (await tryAsRoot(node, [`SELECT ${expression} AS value`]))?.[0]?.["value"];
}

export function probedAt(node: LabNode): Promise<string | undefined> {
  return valueOn(node, "(SELECT written_at FROM paceline.probe)");
}

/** Keeps the agent's monitors from running, for at most the 30 s that they wait for its lock. */
export async function holdAgent(node: LabNode): Promise<() => void> {
  const lock = join(node.agentRunDir, "mysql-db-server/lock");
  const holder = spawn("flock", [lock, "sh", "-c", "echo && read line"]);
  const resume = (): void => void holder.stdin.end();
  onTestFinished(resume);
  await once(holder.stdout, "data");
  return resume;
}
