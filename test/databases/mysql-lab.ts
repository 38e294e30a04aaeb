import { chmodSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished } from "vitest";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { Lab } from "../../src/tools/lab/lab.ts";
import { run, until } from "../../src/tools/lab/lab-commands.ts";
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
import { attributesOf } from "./postgresql-lab.ts";

export type Engine = "MariaDB" | "MySQL";
export const ENGINES: readonly Engine[] = ["MariaDB", "MySQL"];
export const TEST_MS = 900_000;
export const LOG = "/var/log/mysql/paceline-db-server.log";
const WAIT_MS = 120_000;

export function needsOf(engine: Engine) {
  const mysql = optional("MySQL's programs in MYSQL_BIN", () => MYSQL_BIN !== undefined);
  return [NAMESPACES, "/usr/sbin/mariadbd", engine === "MySQL" ? mysql : "mariadb-backup"];
}

/** The shipped example on hosts that have their own directories. It ends with the test. */
export class MysqlLab {
  readonly lab: Lab;
  readonly nodes: readonly LabNode[];
  readonly engine: Engine;
  readonly #confirmed: string[] = [];

  /** `settings` are added to the short form. */
  constructor(engine: Engine, settings: readonly string[] = [], edit = (text: string) => text) {
    const example = readFileSync(join(ROOT, "etc/examples/mariadb.yaml"), "utf8");
    const text = edit(example.replace("address:", [...settings, "address:"].join(", ")));
    const database = engine === "MySQL" ? MYSQL : MARIADB;
    this.engine = engine;
    this.lab = new Lab({
      nodes: ["node1", "node2", "node3"].filter((name) => text.includes(`${name}:`)),
      definition: `${engine === "MySQL" ? withMysql(text) : text}\nmessaging: { key-file: KEYFILE }\n`,
      ownPlaces: [database.volume, ...database.places],
    });
    this.nodes = this.lab.nodes;
    onTestFinished(() => this.lab.close());
    chmodSync(this.lab.directory, 0o711);
    for (const node of this.nodes) database.install(node.host!);
  }

  /** Returns the primary once all copies have the first row. */
  async start(nodes = this.nodes): Promise<LabNode> {
    for (const node of this.nodes) node.start();
    await asRoot(await this.primary(nodes), SCHEMA);
    return await this.verify("first", nodes);
  }

  others(node: LabNode): [LabNode, LabNode] {
    return this.nodes.filter((each) => each !== node) as [LabNode, LabNode];
  }

  /** Like `until`, but a failure shows the reports of the agents and the logs of the servers. */
  async until<T>(what: string, ask: () => Promise<T | undefined | false>): Promise<T> {
    const slowly = async () => (await ask()) || (await sleep(150, undefined));
    return await until(what, slowly, WAIT_MS).catch(async (error: Error) => {
      for (const node of this.nodes) {
        const outputs = ["job-output", "driver-errors"].map((name) =>
          join(node.agentRunDir, "mysql-db-server", name),
        );
        const { stdout } = await run("tail", ["-n", "15", node.host!.pathOf(LOG), ...outputs]);
        error.message += `\n${node.name}: ${JSON.stringify(await attributesOf(node), null, 1)}\n${stdout}`;
      }
      throw error;
    });
  }

  /** Waits until one of these nodes accepts writes at the address, and each of the others could take over. */
  async primary(nodes = this.nodes): Promise<LabNode> {
    return await this.until(`${nodes.length} nodes replicate`, async () => {
      const report = await nodes[0]!.report();
      const rows = report?.transition.state === "idle" ? report.resources : [];
      const holder = rows.find(({ id }) => id === "db-ip")?.nodes[0];
      const primary = nodes.find(({ name }) => name === holder);
      const ready = rows.filter((row) => row.role === "Unpromoted" && row.replication?.canTakeOver);
      if (primary === undefined || ready.length !== nodes.length - 1) return undefined;
      const [state] = (await tryAsRoot(primary, [READINESS])) ?? [];
      return (
        state?.["readers"] === String(ready.length) &&
        (await primary.hasAddress(ADDRESS)) &&
        primary
      );
    });
  }

  async write(primary: LabNode, key: string): Promise<void> {
    const insert = `REPLACE INTO shop.written VALUES ('${key}')`;
    await this.until(`${key} is confirmed`, () => tryAsRoot(primary, [insert]));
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

  async statusSays(node: LabNode, text: string): Promise<void> {
    await this.until(`status says "${text}"`, async () =>
      JSON.stringify((await node.report()) ?? "").includes(text),
    );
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

const READINESS = `SELECT count(*) AS readers FROM information_schema.processlist
  WHERE command LIKE 'Binlog Dump%' AND user LIKE 'paceline\\_%' AND NOT @@global.read_only`;

export async function keysOn(node: LabNode): Promise<string[]> {
  return [...(await MARIADB.keys(node))];
}

export async function valueOn(node: LabNode, expression: string): Promise<string | undefined> {
  return (await tryAsRoot(node, [`SELECT ${expression} AS value`]))?.[0]?.["value"];
}
