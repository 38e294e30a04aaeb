import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect } from "vitest";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { atEnd } from "../../src/tools/lab/at-end.ts";
import { Lab } from "../../src/tools/lab/lab.ts";
import { run, until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { endAllInCommand } from "../../src/tools/lab/power-cut.ts";
import { IPMI_PASSWORD, IpmiSim } from "../support/ipmi-sim.ts";

const AGENT = "/usr/lib/ocf/resource.d/linbit/drbd";
const ADDRESS = "10.77.0.100";
const BMC_ADDRESS = "10.78.0.200";
const INIT_SCRIPT = "/etc/init.d/nfs-kernel-server";
const GROUP = ["nfs-files", "nfs-server", "nfs-export", "nfs-ip"];

/**
 * The part of /etc/init.d/nfs-kernel-server: a kernel without nfsd has no threads to start, and no
 * client either. What the agents nfsserver and exportfs do around it is real.
 */
const NFS_KERNEL_SERVER = `#!/bin/sh
threads=/proc/fs/nfsd/threads
case $1 in
start) mkdir -p /proc/fs/nfsd && echo 8 >$threads ;;
stop) [ ! -e $threads ] || echo 0 >$threads ;;
status) [ "$(cat $threads 2>/dev/null || echo 0)" -gt 0 ] || exit 3 ;;
esac
`;

/** The agent itself, as it is, with one answer of a kernel that has DRBD's module. */
function agentWithModule(copy: string): string {
  return `#!/bin/bash
test() { [ "$*" = "-f /proc/drbd" ] || builtin test "$@"; }
export -f test
exec '${copy}' "$@"
`;
}

/** What adapts the example to this lab. */
const REPLACE = [
  ["/dev/drbd0", "/run/drbd0"],
  ["/srv/nfs/state }", "/srv/nfs/state, nfsv4_only: true }"],
  ["address: 10.79.0.1,", `address: ${BMC_ADDRESS}, port: 9001, cipher-suite: 3,`],
  ["address: 10.79.0.2,", `address: ${BMC_ADDRESS}, port: 9002, cipher-suite: 3,`],
  ["username: admin", "username: fence"],
  ["password-file: /etc/paceline/bmc.pass", `password: ${IPMI_PASSWORD}`],
] as const;

/** etc/examples/drbd-nfs.yaml on two nodes with management controllers; drbd-stub plays DRBD. */
export class DrbdLab {
  readonly lab: Lab;
  readonly #sims: readonly IpmiSim[];
  readonly #loop: string;
  readonly #forget: () => void;

  constructor() {
    let text = readFileSync(join(ROOT, "etc/examples/drbd-nfs.yaml"), "utf8");
    const [, handler = ""] = /fence-peer "paceline (.*)";/.exec(text) ?? [];
    expect(handler).not.toBe("");
    for (const [from, to] of REPLACE) {
      expect(text).toContain(from);
      text = text.replaceAll(from, to);
    }
    this.lab = new Lab({
      nodes: ["node1", "node2"],
      links: 2,
      definition: `${text}\nmessaging: { key-file: KEYFILE }\n`,
      // Not /var/lib/nfs itself: the agent nfsserver takes any mount there for its own.
      ownPlaces: ["/run", "/srv", "/proc/fs", "/var/lib"],
    });
    cpSync(dirname(AGENT), join(this.lab.directory, "linbit"), { recursive: true });
    this.#loop = makeDisk(this.lab.directory);
    this.#forget = atEnd(() => detach(this.#loop));
    for (const node of this.lab.nodes) this.#prepare(node, handler);
    const network = ["-n", this.lab.switchNamespace, "addr", "add", `${BMC_ADDRESS}/24`];
    execFileSync("ip", [...network, "dev", "br1"]);
    this.#sims = this.lab.nodes.map(
      (node) =>
        new IpmiSim({
          directory: join(this.lab.directory, `bmc${node.index}`),
          address: BMC_ADDRESS,
          port: 9000 + node.index,
          namespace: this.lab.switchNamespace,
          onOff: endAllInCommand(node.namespace),
        }),
    );
    for (const sim of this.#sims) sim.start();
  }

  #prepare(node: LabNode, handler: string): void {
    const { directory } = this.lab;
    const own = (name: string) => join(node.directory, name);
    writeFileSync(own("meta-data"), "UpToDate UpToDate first\n");
    const cli = `'${process.execPath}' '${ROOT}/dist/cli/main.js' --run-dir '${node.runDir}'`;
    writeFileSync(own("fence-peer"), `${cli} ${handler}\n`);
    for (const program of ["drbdadm", "drbdsetup"]) {
      const stub = `'${ROOT}/test/databases/drbd-stub' ${program} "$@"`;
      const text = `#!/bin/sh\nDRBD_LAB='${directory}' exec ${stub}\n`;
      node.host?.replaceProgram(`/usr/sbin/${program}`, text);
    }
    mkdirSync(join(node.host!.pathOf("/var/lib"), "nfs"));
    node.host?.replaceProgram(AGENT, agentWithModule(join(directory, "linbit/drbd")));
    node.host?.replaceProgram(INIT_SCRIPT, NFS_KERNEL_SERVER);
  }

  /** The node that serves, once all is as it should be with the nodes that run. */
  async serving(): Promise<LabNode> {
    return await until("the files are served", () => this.#settled(), 300_000);
  }

  async #settled(): Promise<LabNode | undefined> {
    const running = this.lab.nodes.filter((node) => node.isRunning);
    const report = await running[0]?.report();
    if (report?.transition.state !== "idle") return undefined;
    const on = (id: string, role: string) =>
      report.resources.filter((row) => row.resource === id && row.role === role);
    const primary = on("disk", "Promoted").flatMap(({ nodes }) => nodes);
    if (primary.length !== 1) return undefined;
    if (on("disk", "Unpromoted").length !== running.length - 1) return undefined;
    if (!GROUP.every((id) => on(id, "Started")[0]?.nodes[0] === primary[0])) return undefined;
    const node = this.lab.node(primary[0]!);
    const exports = await this.inside(node, "exportfs");
    const isServed = exports.includes("/srv/nfs/data") && (await node.hasAddress(ADDRESS));
    return isServed ? node : undefined;
  }

  /** What a program prints that runs on a node as on a host. */
  async inside(node: LabNode, ...command: string[]): Promise<string> {
    const target = ["-t", String(node.pid), "--mount", "--net", "--uts"];
    const { code, stdout, stderr } = await run("nsenter", [...target, "--", ...command]);
    if (code !== 0) throw new Error(stderr);
    return stdout;
  }

  /** Both copies were never different in a way that loses one of them. */
  get hadSplitBrain(): boolean {
    return existsSync(join(this.lab.directory, "split-brain"));
  }

  /** How often each node lost its power to the cluster. */
  get powerCuts(): readonly number[] {
    return this.#sims.map(({ orders }) => orders.filter((order) => order === "0").length);
  }

  close(): void {
    for (const sim of this.#sims) sim.stop();
    this.lab.close();
    this.#forget();
    detach(this.#loop);
  }
}

/** The disk of both nodes: drbd-stub says who may write. */
function makeDisk(directory: string): string {
  const image = join(directory, "image");
  for (const name of ["data", "state"])
    mkdirSync(join(directory, "empty", name), { recursive: true });
  execFileSync("truncate", ["-s", "32M", image]);
  execFileSync("mkfs.ext4", ["-q", "-d", join(directory, "empty"), image]);
  const loop = execFileSync("losetup", ["--find", "--show", image], { encoding: "utf8" }).trim();
  writeFileSync(join(directory, "loop"), loop);
  return loop;
}

/** Where it is still mounted, the kernel does so with the last mount. */
function detach(loop: string): void {
  execFileSync("losetup", ["--detach", loop]);
}
