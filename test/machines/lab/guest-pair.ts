import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { execa } from "execa";
import { afterAll, afterEach, beforeAll, beforeEach, expect, inject } from "vitest";
import { type JudgedStatus, withVerdict } from "../../../src/health/problems.ts";
import { type ControlClient, connectControl } from "../../../src/io/control/control-client.ts";
import { ROOT } from "../../../src/tools/build/checkout.ts";
import { spawnBound } from "../../../src/tools/lab/at-end.ts";
import { differences, READS } from "../../support/followed-page.ts";
import { BMC_PASSWORD, Guest } from "./guest.ts";
import { eventually, type GuestImage, MachineLab } from "./machine-lab.ts";
import type { Port } from "./qemu-arguments.ts";

export const LEDGER = join(ROOT, "test/machines/lab/ledger.py");
export const LEDGER_PORT = 7000;
const IMAGE_MS = 3_600_000;
const BLOCK_AND_SAMPLE = /^```sh\n([\s\S]*?)^```\n(?:\n```text\n([\s\S]*?)^```)?/gm;

export interface PairOptions {
  /** The resource whose node counts as the active one. */
  readonly address: string;
  /** Makes another image than that of the tier. */
  readonly image?: () => Promise<GuestImage>;
  /** QEMU's arguments for further devices of a node. */
  readonly devices?: (lab: MachineLab, number: number) => string[];
  /** Returns the numbers that the service has stored. Absent if it stores none. */
  readonly readLedger?: (active: Guest) => Promise<string>;
}

/** A cluster of two guests and a writing client. It lasts for a file of tests, each of which builds on the last. */
export class GuestPair {
  lab!: MachineLab;
  nodes!: readonly [Guest, Guest];
  /** The result of the last `healthy`. */
  active!: Guest;
  readonly confirmed: string[] = [];
  readonly #options: PairOptions;

  constructor(options: PairOptions) {
    this.#options = options;
    let hasFailed = false;
    beforeAll(async () => {
      this.lab = new MachineLab((await options.image?.()) ?? inject("guestImage"));
      const guest = (number: number) =>
        new Guest(this.lab, number, options.devices?.(this.lab, number));
      this.nodes = [guest(1), guest(2)];
    }, IMAGE_MS);
    beforeEach(() => {
      if (hasFailed)
        throw new Error("an earlier test has failed, so the cluster's state is unknown");
    });
    afterEach(({ task }) => {
      if (hasFailed || task.result?.state !== "fail") return;
      hasFailed = true;
      const kept = join(ROOT, "node_modules/.cache/paceline-consoles", task.file.name);
      for (const node of this.nodes) cpSync(node.file("console"), join(kept, node.name));
      console.error(`the guests' consoles are in ${kept}`);
    });
    afterAll(() => this.lab.close());
  }

  peerOf(node: Guest): Guest {
    return this.nodes.find((each) => each !== node)!;
  }

  async onBoth(script: string): Promise<string[]> {
    return await Promise.all(this.nodes.map((node) => node.sh(script)));
  }

  /** Runs the README's `init` commands, with options in place of the dialogue, and stores the BMC password. */
  async initialize(): Promise<void> {
    const [first, second] = this.nodes;
    await Promise.all(this.nodes.map((node) => node.waitUntilUp()));
    await first.sh(`paceline init --write --cluster edge --node node1=10.77.0.1 --node node2=10.77.0.2 --vip 10.77.0.100/24 --split ignore
      scp /etc/paceline/edge.join node2:`);
    await second.sh("paceline init --join edge.join");
    await this.onBoth(`umask 077; echo ${BMC_PASSWORD} >/etc/paceline/bmc.pass`);
    // The only change to the examples. Under emulation, heartbeats at the default rate take most of the processor.
    await this.onBoth(
      "sed -i '$a messaging: { advert-interval: 1s }' /usr/share/doc/paceline/examples/*.yaml",
    );
  }

  /** Starts the daemons with a definition of this folder. */
  async startWith(file: string): Promise<void> {
    const text = readFileSync(join(ROOT, "test/machines", file), "utf8");
    for (const node of this.nodes) await node.write("/etc/paceline/cluster.yaml", text);
    await this.onBoth("systemctl enable --now paceline; sync");
  }

  /**
   * Runs the shell blocks of the section of the manual whose heading begins with `title`, and compares their output with
   * the sample that follows each. The first line of a block names its machines.
   */
  async runManual(page: string, title: string, client?: Guest): Promise<void> {
    const text = readFileSync(join(ROOT, `src/manual/${page}.md`), "utf8");
    const section = text.split(/^##+ /m).find((each) => each.startsWith(title));
    const places: Record<string, readonly Guest[]> = {
      "# on both nodes": this.nodes,
      "# on node1": [this.nodes[0]],
      "# on node2": [this.nodes[1]],
      "# on a client": [client!],
    };
    for (const [, block = "", sample = "…"] of section!.matchAll(BLOCK_AND_SAMPLE)) {
      const step = async (guest: Guest): Promise<void> => {
        const output = await guest.sh(`${block}sync`);
        expect(differences(sample, output, ["node1", "node2"]), `${block}${output}`).toEqual([]);
      };
      const run = READS.test(block) ? (guest: Guest) => eventually(() => step(guest)) : step;
      await Promise.all(places[block.split("\n")[0]!]!.map(run));
    }
  }

  /** Runs the CLI on the host, which is much faster than in the guest. */
  async paceline(node: Guest, line: string): Promise<string> {
    const cli = [join(ROOT, "dist/cli/main.js"), "--run-dir", await node.runDir()];
    return (await execa(process.execPath, [...cli, ...line.split(" ")])).stdout;
  }

  async status(node: Guest): Promise<JudgedStatus> {
    return withVerdict(await ask(node, (client) => client.request({ method: "status" })));
  }

  /** Waits for the end of a transition. Unlike polling the status, this costs the guest nothing. */
  async #settled(node: Guest): Promise<void> {
    await ask(node, (client) =>
      client.request({ method: "wait", timeoutMs: 60_000 }, { timeoutMs: 90_000 }),
    );
  }

  /** Waits until status has a problem whose message and remedy match. */
  async reports(node: Guest, pattern: RegExp): Promise<void> {
    await eventually(async () => {
      const { problems } = await this.status(node);
      expect(problems.map(({ message, remedy }) => `${message} → ${remedy}`).join("\n")).toMatch(
        pattern,
      );
    });
  }

  startClient(address: string, port = LEDGER_PORT): void {
    const command = this.lab.inside(LEDGER, "write", address, String(port));
    const { stdout } = spawnBound("ip", command, { stdio: ["ignore", "pipe", "inherit"] });
    createInterface(stdout!).on("line", (line) => this.confirmed.push(line));
  }

  /** Cuts or restores the links between the nodes. Clients still reach both. */
  setSplit(isSplit: boolean, ports: readonly Port[] = ["eth0", "eth1", "eth3"]): void {
    for (const node of this.nodes) for (const port of ports) node.setIsolated(port, isSplit);
  }

  /** Waits until the node holds the address and the client writes again, and checks that no write is lost. */
  async serves(node: Guest): Promise<void> {
    await eventually(async () => {
      await this.#settled(node);
      expect(this.#holders(await this.status(node))).toEqual([node.name]);
    });
    await this.#checkWrites(node);
  }

  async #checkWrites(node: Guest): Promise<void> {
    const before = this.confirmed.length;
    await eventually(() =>
      expect(this.confirmed.length, "confirmed writes").toBeGreaterThan(before + 1),
    );
    if (this.#options.readLedger === undefined) return;
    const confirmed = [...this.confirmed];
    const stored = new Set((await this.#options.readLedger(node)).split("\n"));
    expect(
      confirmed.filter((number) => !stored.has(number)),
      "lost writes",
    ).toEqual([]);
  }

  /** Waits until both nodes are online and status has no error. Returns the active node. */
  async healthy(): Promise<Guest> {
    const [holder] = await eventually(async () => {
      for (const node of this.nodes) await this.#settled(node);
      const status = await this.status(this.nodes[0]);
      expect(
        status.problems.flatMap(({ severity, message }) => (severity === "error" ? message : [])),
      ).toEqual([]);
      expect(status.nodes.map(({ state }) => state)).toEqual(["online", "online"]);
      expect(status.quorum.votes).toBe(2);
      expect(status.transition.state).toBe("idle");
      return this.#holders(status);
    });
    this.active = this.nodes.find(({ name }) => name === holder)!;
    await this.#checkWrites(this.active);
    return this.active;
  }

  #holders({ resources }: JudgedStatus): readonly string[] {
    return (
      resources.find(({ id, pending }) => id === this.#options.address && !pending)?.nodes ?? []
    );
  }
}

async function ask<T>(node: Guest, request: (client: ControlClient) => Promise<T>): Promise<T> {
  const client = await connectControl({ runDir: await node.runDir() });
  try {
    return await request(client);
  } finally {
    client.close();
  }
}

/** Installs the ledger as the examples' `app.service`. */
export async function installApp(guest: Guest, file: string): Promise<void> {
  await guest.write("/opt/ledger.py", readFileSync(LEDGER, "utf8"));
  await guest.write(
    "/etc/systemd/system/app.service",
    `[Service]\nExecStart=python3 -S /opt/ledger.py serve ${file} ${LEDGER_PORT}\n[Install]\nWantedBy=multi-user.target\n`,
  );
}
