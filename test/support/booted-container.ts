import { type ChildProcess, execFileSync, spawn, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { atEnd, removeDirectory } from "../../src/tools/lab/at-end.ts";
import { run, until } from "../../src/tools/lab/lab-commands.ts";
import { nameOf, treeOf, tryKill } from "../../src/tools/lab/process-tree.ts";

/** Whether a container with a systemd of its own can be booted here. */
export function canBootContainers(): boolean {
  if (process.getuid?.() !== 0) return false;
  const found = spawnSync("systemd-nspawn", ["--version"], { stdio: "ignore" });
  return found.status === 0;
}

export interface ContainerOptions {
  /** The tree of another system than this machine's. */
  readonly tree?: string;
  /** A network namespace; by default it gets one that leads nowhere. */
  readonly namespace?: string;
}

/**
 * This machine once more, or another, booted: its root file system under an overlay that is thrown away,
 * with systemd as its first process.
 */
export class BootedContainer {
  readonly name: string;
  readonly #directory = mkdtempSync(join(tmpdir(), "paceline-boot-"));
  readonly #forget = atEnd(() => this.#clear());
  #nspawn: ChildProcess | undefined;
  #init: number | undefined;

  readonly #options: ContainerOptions;

  constructor(name: string, options: ContainerOptions = {}) {
    this.name = name;
    this.#options = options;
  }

  get root(): string {
    return join(this.#directory, "root");
  }

  /** Resolves when systemd has finished starting; rejects where it does not. */
  async boot(): Promise<void> {
    this.#mount();
    await this.powerOn();
  }

  /** All of its files stay, as on a machine. */
  async reboot(): Promise<void> {
    await this.powerOff();
    await this.powerOn();
  }

  #mount(): void {
    const part = (name: string): string => join(this.#directory, name);
    execFileSync("mount", ["-t", "tmpfs", "tmpfs", this.#directory]);
    for (const name of ["upper", "work", "root"]) mkdirSync(part(name));
    const layers = `lowerdir=${this.#options.tree ?? "/"},upperdir=${part("upper")},workdir=${part("work")}`;
    execFileSync("mount", ["-t", "overlay", "overlay", "-o", layers, this.root]);
    writeFileSync(join(this.root, "etc/hostname"), `${this.name}\n`);
    const enabled = join(this.root, "etc/systemd/system/multi-user.target.wants");
    // This machine has the services of all other tests, among them a firewall that rejects heartbeats.
    if (this.#options.tree === undefined) rmSync(enabled, { recursive: true, force: true });
  }

  async powerOn(): Promise<void> {
    await this.#ended();
    const { namespace, tree } = this.#options;
    const network =
      namespace === undefined
        ? "--private-network"
        : `--network-namespace-path=/run/netns/${namespace}`;
    this.#nspawn = spawn(
      "systemd-nspawn",
      [
        ...["--quiet", `--directory=${this.root}`, `--machine=${this.name}`],
        // The checkout may be in a place that the container has its own of, such as /tmp.
        ...(tree === undefined ? [`--bind-ro=${ROOT}`] : []),
        ...["--register=no", "--keep-unit", network, "--capability=CAP_NET_ADMIN"],
        ...["--console=pipe", "--boot"],
      ],
      { stdio: "ignore", env: { ...process.env, SYSTEMD_NSPAWN_UNIFIED_HIERARCHY: "0" } },
    );
    await until("systemd runs in the container", async () => {
      this.#init = firstProcess(this.#nspawn?.pid);
      if (this.#init === undefined) return false;
      const { stdout } = await this.run("systemctl", "is-system-running");
      return ["running", "degraded"].includes(stdout.trim());
    });
  }

  /** Runs a command in the container. */
  async run(...command: string[]): Promise<{ code: number; stdout: string; stderr: string }> {
    return await run("nsenter", this.entering(...command).slice(1));
  }

  /** The command line that runs a command in the container. */
  entering(...command: string[]): string[] {
    const namespaces = ["--mount", "--uts", "--ipc", "--net", "--pid"];
    return ["nsenter", "--target", String(this.#init), ...namespaces, ...command];
  }

  /** The same, and it must succeed; what it printed. */
  async must(...command: string[]): Promise<string> {
    const { code, stdout, stderr } = await this.run(...command);
    if (code !== 0) throw new Error(`${command.join(" ")} gave ${code}: ${stderr}${stdout}`);
    return stdout;
  }

  /** Shuts it down in good order; its files stay until `close`. */
  async powerOff(): Promise<void> {
    await this.run("systemctl", "poweroff", "--no-block");
    await this.#ended();
  }

  async close(): Promise<void> {
    this.#kill();
    await this.#ended();
    this.#forget();
    this.#remove();
  }

  async #ended(): Promise<void> {
    const nspawn = this.#nspawn;
    if (nspawn === undefined || nspawn.exitCode !== null || nspawn.signalCode !== null) return;
    await new Promise((done) => nspawn.once("exit", done));
  }

  #clear(): void {
    this.#kill();
    this.#remove();
  }

  #kill(): void {
    const init = firstProcess(this.#nspawn?.pid);
    // All of the container ends with its first process.
    if (init !== undefined) tryKill(init);
    else this.#nspawn?.kill("SIGKILL");
  }

  #remove(): void {
    for (const path of [this.root, this.#directory]) {
      spawnSync("umount", ["--lazy", path], { stdio: "ignore" });
    }
    removeDirectory(this.#directory);
  }
}

/** systemd-nspawn starts helpers, and one of those the container's first process. */
function firstProcess(nspawn: number | undefined): number | undefined {
  return nspawn === undefined ? undefined : treeOf(nspawn).find((pid) => nameOf(pid) === "systemd");
}
