import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { Lab } from "../../src/tools/lab/lab.ts";
import { run, until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";

/** A database with its own programs and the agent of the resource-agents tree. */
export interface Database {
  /** In etc/examples; `replace` adapts it to a host that has several nodes. */
  readonly example: string;
  readonly replace: readonly (readonly [from: string, to: string])[];
  /** Whether this node's copy leads, where the copies elect that themselves; no address follows it. */
  leads?(node: LabNode): Promise<boolean>;
  /** Whether the agent would promote this replica; absent: as soon as it has the data. */
  isCandidate?(attributes: Readonly<Record<string, string>>): boolean;
  /** Puts the database's files on a node, before its first start. */
  prepare(node: LabNode, lab: Lab): Promise<void>;
  /** The operator's steps before a dead primary may rejoin; absent if there are none. */
  rejoin?(node: LabNode, primary: LabNode): Promise<void>;
  /** Writes where clients do, by the address if there is one; true once it is acknowledged by a replica as well. */
  write(lab: Lab, key: string): Promise<boolean>;
  /** The keys that this node's copy has. */
  keys(node: LabNode): Promise<readonly string[]>;
  /** The process of the database on a node. */
  pid(node: LabNode): Promise<number>;
}

/** The address that follows the primary, in every example. */
export const ADDRESS = "10.77.0.100";
const NAMES = ["node1", "node2", "node3"];
/** A directory that each node has for itself, and that survives a power cut. */
export const DISK = "/srv";

/** The path of a file in a node's DISK, as seen from outside the node. */
export function onDisk(node: LabNode, file: string): string {
  return join(node.host!.pathOf(DISK), file);
}

/** Three nodes with the database on them, and what was acknowledged to its clients. */
export class DatabaseLab {
  readonly lab: Lab;
  readonly #database: Database;
  readonly #acknowledged: string[] = [];

  constructor(database: Database) {
    this.#database = database;
    let text = readFileSync(join(ROOT, "etc/examples", database.example), "utf8");
    for (const [from, to] of database.replace) {
      expect(text).toContain(from);
      text = text.replace(from, to);
    }
    this.lab = new Lab({
      nodes: NAMES,
      definition: `${text}\nmessaging: { key-file: KEYFILE }\n`,
      ownPlaces: [DISK],
    });
  }

  async begin(): Promise<void> {
    for (const node of this.lab.nodes) await this.#database.prepare(node, this.lab);
    for (const node of this.lab.nodes) node.start();
  }

  /** The primary, once there is one with its address, all others follow it, and nothing is left to do. */
  async primary(nodes: readonly LabNode[] = this.lab.nodes): Promise<LabNode> {
    return await until(`one of ${nodes.length} is primary`, () => this.#settled(nodes), 300_000);
  }

  async #settled(nodes: readonly LabNode[]): Promise<LabNode | undefined> {
    const report = await nodes[0]!.report();
    if (report?.transition.state !== "idle") return undefined;
    const rows = report.resources.filter(({ clone }) => clone !== null);
    if (this.#database.leads !== undefined) {
      if (rows.filter(({ role }) => role === "Started").length !== nodes.length) return undefined;
      const leads = await Promise.all(nodes.map((node) => this.#database.leads?.(node)));
      return nodes.find((_, index) => leads[index]);
    }
    const on = (role: string) =>
      rows.filter((row) => row.role === role).flatMap((row) => row.nodes);
    const promoted = on("Promoted");
    if (promoted.length !== 1) return undefined;
    if (promoted.length + on("Unpromoted").length !== nodes.length) return undefined;
    const [address] = report.resources.filter(({ id }) => id === "db-ip");
    const primary = promoted.find((name) => address?.nodes.includes(name));
    if (primary === undefined) return undefined;
    return (await this.lab.node(primary).hasAddress(ADDRESS)) ? this.lab.node(primary) : undefined;
  }

  /** The primary of all nodes, one of which was primary when its database died. */
  async #withReturned(died: LabNode): Promise<LabNode> {
    if (this.#database.rejoin === undefined) return await this.primary();
    const primary = await this.primary(this.lab.nodes.filter((node) => node !== died));
    // Else a start that is tried again meanwhile would find half of the files.
    await until("it is a member", async () => (await died.report())?.quorum.quorate);
    await died.paceline("node", "standby", died.name, "--wait");
    await this.#database.rejoin(died, primary);
    await died.paceline("resource", "cleanup", "db");
    await died.paceline("node", "online", died.name);
    return await this.primary();
  }

  /** Writes until that is acknowledged by a replica too. */
  async write(key: string): Promise<void> {
    await until(`${key} is replicated`, () => this.#database.write(this.lab, key), 120_000);
    this.#acknowledged.push(key);
  }

  async #awaitSuccessor(primary: LabNode): Promise<void> {
    const { isCandidate = () => true } = this.#database;
    await until("a replica can be promoted", async () => {
      const nodes = (await primary.report())?.nodes ?? [];
      return nodes.some(({ name, attributes }) => name !== primary.name && isCandidate(attributes));
    });
  }

  /** Nothing acknowledged is lost, and every replica gets it all. */
  async expectAll(nodes: readonly LabNode[] = this.lab.nodes): Promise<void> {
    for (const node of nodes) {
      await until(`${node.name} has ${this.#acknowledged.join(", ")}`, async () => {
        const keys = await this.#database.keys(node);
        return this.#acknowledged.every((key) => keys.includes(key));
      });
    }
  }

  /** Runs the failure sequence that every database with two roles must survive. */
  async endure(): Promise<void> {
    await this.begin();
    const first = await this.primary();
    await this.write("first");
    await this.expectAll();

    await this.#awaitSuccessor(first);
    process.kill(await this.#database.pid(first), "SIGKILL");
    await until("its end is noticed", () => first.hasFailure());
    const second = await this.#withReturned(first);
    await this.write("after-kill");
    await this.expectAll();

    await this.#awaitSuccessor(second);
    await second.crash();
    const rest = this.lab.nodes.filter((node) => node !== second);
    const third = await this.primary(rest);
    expect(third).not.toBe(second);
    await this.write("after-crash");
    await this.expectAll(rest);

    second.start();
    expect(await this.#withReturned(second)).toBe(third);
    await this.write("after-return");
    await this.expectAll();

    await Promise.all(this.lab.nodes.map((node) => node.stop()));
    for (const node of this.lab.nodes) node.start();
    await this.#withReturned(third);
    await this.expectAll();
    await this.write("after-cold-start");
    await this.expectAll();
  }

  close(): void {
    this.lab.close();
  }
}

/** Runs a command on a host beside the cluster. */
export async function asClient(lab: Lab, ...command: string[]): Promise<string> {
  return (await run("ip", ["netns", "exec", lab.clientNamespace, ...command])).stdout;
}
