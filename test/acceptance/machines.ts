import { execFileSync } from "node:child_process";
import { copyFileSync } from "node:fs";
import { basename, join } from "node:path";
import { vi } from "vitest";
import { atEnd } from "../../src/tools/lab/at-end.ts";
import { ip, removeNamespace } from "../../src/tools/lab/lab-commands.ts";
import { endAllInCommand } from "../../src/tools/lab/power-cut.ts";
import { BootedContainer } from "../support/booted-container.ts";
import { type DebianSuite, debianRoot } from "../support/debian-root.ts";
import { type Answers, type Room, type RoomMachine, typeOnTerminal } from "./room.ts";

/** The README's virtual address. Machine N has 10.0.0.N. */
export const VIP = "10.0.0.100";

/** The environment of root's login shell. */
const LOGIN = ["env", "-i", "-C", "/root", "HOME=/root", "PATH=/usr/local/bin:/usr/sbin:/usr/bin"];

const BRIDGE = "br0";

/** Debian with systemd. `apt install` works offline for the packages that the tests ask for. */
export function bareDebian(suite?: DebianSuite): string {
  return debianRoot(
    "systemd systemd-sysv",
    "iproute2 libatomic1 nginx ipmitool man-db git xz-utils",
    suite,
  );
}

/** A container with systemd, as its administrator uses it. */
export class Machine extends BootedContainer implements RoomMachine {
  readonly namespace: string;
  readonly address: string;
  readonly #switch: string;

  constructor(name: string, tree: string, switchNamespace: string, address: string) {
    const namespace = `${switchNamespace}${name}`;
    super(name, { tree, namespace });
    this.namespace = namespace;
    this.#switch = switchNamespace;
    this.address = address;
  }

  async shell(line: string): Promise<string> {
    return await this.must(...LOGIN, "bash", "-ec", line);
  }

  async succeeds(line: string): Promise<boolean> {
    return (await this.run(...LOGIN, "bash", "-ec", line)).code === 0;
  }

  async type(line: string, answers: Answers): Promise<string> {
    return await typeOnTerminal(this.entering(...LOGIN, "TERM=dumb", "bash", "-ec", line), answers);
  }

  setCable(isPlugged: boolean): void {
    const port = isPlugged ? ["master", BRIDGE] : ["nomaster"];
    ip("-n", this.#switch, "link", "set", this.name, ...port);
  }

  async reachLoopback(): Promise<string> {
    return this.namespace;
  }

  receive(file: string): void {
    copyFileSync(file, join(this.root, "root", basename(file)));
  }

  /** The network namespace outlives the container, but the address must not. */
  get powerCut(): string {
    const { namespace } = this;
    return `${endAllInCommand(namespace)}; ip -n ${namespace} addr flush to ${VIP}/32`;
  }

  async hasAddress(): Promise<boolean> {
    return `${execFileSync("ip", ["-n", this.namespace, "-o", "addr"])}`.includes(` ${VIP}/`);
  }
}

/** Machines on one switch, without an uplink. The switch has an address, for clients and BMCs. */
export class MachineRoom implements Room {
  static #count = 0;
  readonly switch = `pcl${process.pid}m${++MachineRoom.#count}`;
  readonly bridge = BRIDGE;
  readonly subnet = "10.0.0.";
  readonly isBare = true;
  readonly settings = "";
  readonly machines: readonly Machine[];
  readonly #forget = atEnd(() => this.#unplug());

  constructor(names: readonly string[], tree: string) {
    const onSwitch = (...args: string[]): void => ip("-n", this.switch, ...args);
    this.machines = names.map(
      (name, index) => new Machine(name, tree, this.switch, `${this.subnet}${index + 1}`),
    );
    ip("netns", "add", this.switch);
    // Otherwise the bridge's MAC address would change when a machine is unplugged.
    const bridge = [BRIDGE, "up", "address", "02:00:00:00:00:fa", "type", "bridge"];
    onSwitch("link", "add", ...bridge, "mcast_snooping", "0");
    onSwitch("link", "set", "lo", "up");
    onSwitch("addr", "add", "10.0.0.250/24", "dev", BRIDGE);
    for (const { name, namespace, address } of this.machines) {
      ip("netns", "add", namespace);
      onSwitch("link", "add", name, "type", "veth", "peer", "name", "eth0", "netns", namespace);
      onSwitch("link", "set", name, "master", BRIDGE, "up");
      ip("-n", namespace, "addr", "add", `${address}/24`, "dev", "eth0");
      for (const link of ["lo", "eth0"]) ip("-n", namespace, "link", "set", link, "up");
    }
  }

  async eventually<Result>(check: () => Promise<Result> | Result): Promise<Result> {
    return await vi.waitFor(check, { timeout: 60_000 });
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

export async function bootBarePair(suite: DebianSuite): Promise<Room> {
  const room = new MachineRoom(["node1", "node2"], bareDebian(suite));
  await room.onAll((machine) => machine.boot());
  return room;
}
