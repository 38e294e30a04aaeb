import { copyFileSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { StatusReport } from "../../src/model/reports/status-report.ts";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { Lab } from "../../src/tools/lab/lab.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import { BootedContainer } from "../support/booted-container.ts";
import { Prober, startEchoes } from "../support/prober.ts";

export const PACELINE = "/usr/local/bin/paceline";
export const JOIN_FILE = "/etc/paceline/lab.join";
export const ADOPT = [PACELINE, "adopt", "--yes", "--timeout", "2min"];
export const LONG_MS = 120_000;
/** Scripts and agents append their actions to this file. */
export const ACTIONS = "/var/tmp/actions";

/** Hosts with their own systemd and an installed paceline, and a client. */
export class AdoptionLab {
  readonly lab: Lab;
  readonly hosts: readonly BootedContainer[];

  constructor(nodes: readonly string[]) {
    this.lab = new Lab({ nodes, definition: "" });
    this.hosts = this.lab.nodes.map(
      ({ name, namespace }) => new BootedContainer(name, { namespace }),
    );
  }

  async boot(): Promise<void> {
    for (const host of this.hosts) await host.boot();
    await this.everywhere(process.execPath, join(ROOT, "dist/cli/main.js"), "install");
    this.write(ACTIONS, "");
  }

  everywhere(...command: string[]): Promise<string[]> {
    return Promise.all(this.hosts.map((host) => host.must(...command)));
  }

  write(path: string, text: string, mode = 0o644): void {
    for (const { root } of this.hosts) writeFileSync(join(root, path), text, { mode });
  }

  actions(): string[] {
    return this.hosts.map(({ root }) => readFileSync(join(root, ACTIONS), "utf8"));
  }

  async holders(address: string): Promise<string> {
    const has = await Promise.all(this.lab.nodes.map((node) => node.hasAddress(address)));
    return this.lab.nodes.flatMap(({ name }, i) => (has[i] ? name : [])).join();
  }

  async untilHeld(address: string, node: string): Promise<void> {
    const isHeld = async () => (await this.holders(address)) === node;
    await until(`only ${node} has ${address}`, isHeld, LONG_MS);
  }

  async client(address: string, node: string): Promise<Prober> {
    await startEchoes(this.lab, address, 7000);
    const prober = new Prober(this.lab, address, 7000, 5);
    await prober.awaitNode(node, LONG_MS);
    prober.forgetLongest();
    return prober;
  }

  /** Collects every addition and removal of an IPv4 address from now on. */
  async watchAddresses(): Promise<() => string[]> {
    const texts = this.lab.nodes.map(() => "");
    for (const [i, node] of this.lab.nodes.entries()) {
      const monitor = this.lab.spawn(node.namespace, "ip", ["-o", "-4", "monitor", "address"]);
      monitor.stdout?.on("data", (chunk) => {
        texts[i] += String(chunk);
      });
      await until("the monitor reports a change", async () => {
        await node.exec("ip", "address", "replace", "127.0.0.2/8", "dev", "lo");
        return texts[i] !== "";
      });
    }
    return () => texts.flatMap((text) => text.match(/^.* 10\.77\..*$/gm) ?? []);
  }

  /** Runs the hand-over as the manual describes it, and returns each node's output. */
  async adopt(...args: string[]): Promise<string[]> {
    const [first, ...others] = this.hosts as [BootedContainer, ...BootedContainer[]];
    const source = join(first.root, JOIN_FILE);
    const outputs = await Promise.all([
      first.must(...ADOPT, ...args),
      ...others.map(async (host) => {
        await until("the join file exists", async () => existsSync(source), LONG_MS);
        copyFileSync(source, join(host.root, JOIN_FILE));
        return await host.must(...ADOPT, "--join", JOIN_FILE);
      }),
    ]);
    await this.everywhere(PACELINE, "wait");
    await until("no node's file has the maintenance mode", async () => {
      const files = await this.everywhere("cat", "/etc/paceline/cluster.yaml");
      return files.every((text) => !/maintenance-mode|adopting-from/.test(text));
    });
    return outputs;
  }

  /** The first steps of the way back. */
  async stopPaceline(): Promise<void> {
    await this.hosts[0]!.must(PACELINE, "property", "set", "maintenance-mode=true", "--yes");
    for (const host of this.hosts) await host.must("systemctl", "disable", "--now", "paceline");
  }

  async unitStates(unit: string): Promise<Set<string>> {
    const show = ["systemctl", "show", "--value", "--property=ActiveState,UnitFileState", unit];
    return new Set((await this.everywhere(...show)).flatMap((text) => text.trim().split("\n")));
  }

  async close(): Promise<void> {
    for (const host of this.hosts) await host.close();
    this.lab.close();
  }
}

export async function reportOf(host: BootedContainer): Promise<StatusReport> {
  return JSON.parse(await host.must(PACELINE, "status", "--json"));
}

export async function printGap(title: string, prober: Prober): Promise<void> {
  process.stdout.write(`${title}: longest gap ${Math.round(await prober.longestGapMs())} ms\n`);
  prober.forgetLongest();
}
