import { execFileSync } from "node:child_process";
import { copyFileSync } from "node:fs";
import { basename, join } from "node:path";
import { shellWord } from "../../src/core/shell-word.ts";
import { atEnd, spawnBound } from "../../src/tools/lab/at-end.ts";
import { ip, removeNamespace } from "../../src/tools/lab/lab-commands.ts";
import { endAllInCommand } from "../../src/tools/lab/power-cut.ts";
import { BootedContainer } from "../support/booted-container.ts";
import { debianRoot } from "../support/debian-root.ts";

/** The README's virtual address. Machine N has 10.0.0.N. */
export const VIP = "10.0.0.100";

/** The environment of root's login shell. */
const LOGIN = ["env", "-i", "-C", "/root", "HOME=/root", "PATH=/usr/local/bin:/usr/sbin:/usr/bin"];

/** Debian 12 with systemd. `apt install` works offline for the packages that the tests ask for. */
export function bareDebian(): string {
  return debianRoot("systemd systemd-sysv", "iproute2 nginx ipmitool man-db git xz-utils");
}

/** A container with systemd, as its administrator uses it. */
export class Machine extends BootedContainer {
  readonly namespace: string;
  readonly address: string;

  constructor(name: string, tree: string, namespace: string, address: string) {
    super(name, { tree, namespace });
    this.namespace = namespace;
    this.address = address;
  }

  /** Runs a command line in root's home. It must succeed; returns its output. */
  async shell(line: string): Promise<string> {
    return await this.must(...LOGIN, "bash", "-ec", line);
  }

  async succeeds(line: string): Promise<boolean> {
    return (await this.run(...LOGIN, "bash", "-ec", line)).code === 0;
  }

  /** Types a command line on a terminal, and answers each prompt that ends its output. It must succeed. */
  async type(line: string, answers: readonly [prompt: RegExp, answer: string][]): Promise<string> {
    const words = this.entering(...LOGIN, "TERM=dumb", "bash", "-ec", line);
    const command = words.map(shellWord).join(" ");
    const child = spawnBound("script", ["-qec", command, "/dev/null"], { stdio: "pipe" });
    let [screen, answered] = ["", 0];
    child.stdout?.setEncoding("utf8").on("data", (text: string) => {
      screen += text;
      const found = answers.find(([prompt]) => prompt.test(screen.slice(answered)));
      if (found === undefined) return;
      answered = screen.length;
      child.stdin?.write(`${found[1]}\n`);
    });
    const code = await new Promise((done) => child.once("close", done));
    if (code !== 0) throw new Error(`${line} on ${this.name} exited with ${code}:\n${screen}`);
    return screen;
  }

  /** Copies a file of the test's host into root's home. */
  receive(file: string): void {
    copyFileSync(file, join(this.root, "root", basename(file)));
  }

  /** A shell command for the test's host. The network namespace outlives the container, but the address must not. */
  get powerCut(): string {
    const { namespace } = this;
    return `${endAllInCommand(namespace)}; ip -n ${namespace} addr flush to ${VIP}/32`;
  }

  async hasAddress(): Promise<boolean> {
    return `${execFileSync("ip", ["-n", this.namespace, "-o", "addr"])}`.includes(` ${VIP}/`);
  }
}

/** Machines on one switch, without an uplink. The switch has an address, for clients and BMCs. */
export class MachineRoom {
  static #count = 0;
  readonly switch = `pcl${process.pid}m${++MachineRoom.#count}`;
  readonly machines: readonly Machine[];
  readonly #forget = atEnd(() => this.#unplug());

  constructor(names: readonly string[], tree: string) {
    const onSwitch = (...args: string[]): void => ip("-n", this.switch, ...args);
    this.machines = names.map(
      (name, index) => new Machine(name, tree, `${this.switch}${name}`, `10.0.0.${index + 1}`),
    );
    ip("netns", "add", this.switch);
    // Otherwise the bridge's MAC address would change when a machine is unplugged.
    const bridge = ["br0", "up", "address", "02:00:00:00:00:fa", "type", "bridge"];
    onSwitch("link", "add", ...bridge, "mcast_snooping", "0");
    onSwitch("link", "set", "lo", "up");
    onSwitch("addr", "add", "10.0.0.250/24", "dev", "br0");
    for (const { name, namespace, address } of this.machines) {
      ip("netns", "add", namespace);
      onSwitch("link", "add", name, "type", "veth", "peer", "name", "eth0", "netns", namespace);
      onSwitch("link", "set", name, "master", "br0", "up");
      ip("-n", namespace, "addr", "add", `${address}/24`, "dev", "eth0");
      for (const link of ["lo", "eth0"]) ip("-n", namespace, "link", "set", link, "up");
    }
  }

  async onAll<Result>(work: (machine: Machine) => Promise<Result>): Promise<Result[]> {
    return await Promise.all(this.machines.map(work));
  }

  /** The machine with the virtual address, if exactly one has it. */
  async holder(): Promise<Machine | undefined> {
    const has = await this.onAll((machine) => machine.hasAddress());
    const [holder, second] = this.machines.filter((_, index) => has[index]);
    return second === undefined ? holder : undefined;
  }

  async close(): Promise<void> {
    await this.onAll((machine) => machine.close());
    this.#forget();
    this.#unplug();
  }

  #unplug(): void {
    for (const { namespace } of this.machines) removeNamespace(namespace);
    removeNamespace(this.switch);
  }
}
