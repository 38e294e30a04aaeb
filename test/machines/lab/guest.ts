import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { shellWord } from "../../../src/core/shell-word.ts";
import { ROOT } from "../../../src/tools/build/checkout.ts";
import { spawnBound } from "../../../src/tools/lab/at-end.ts";
import { ip } from "../../../src/tools/lab/lab-commands.ts";
import { eventually, type MachineLab, SLOW } from "./machine-lab.ts";
import { machineArguments, PORTS, type Port } from "./qemu-arguments.ts";

export const BMC_PASSWORD = "lab-password";
const POWER_SWITCH = join(ROOT, "test/machines/lab/power-switch.py");

const SSH_OPTIONS = [
  ...[
    "BatchMode=yes",
    "StrictHostKeyChecking=no",
    "UserKnownHostsFile=/dev/null",
    "LogLevel=ERROR",
  ],
  ...["IdentitiesOnly=yes", "KexAlgorithms=curve25519-sha256", "ConnectTimeout=20"],
  ...[
    "ServerAliveInterval=15",
    "StreamLocalBindUnlink=yes",
    "ControlMaster=auto",
    "ControlPersist=yes",
  ],
];

/** The virtual machine nodeN. Its BMC is 10.79.0.N, as in the examples. */
export class Guest {
  readonly name: string;
  readonly number: number;
  readonly #lab: MachineLab;

  /** Creates the machine and switches it on. */
  constructor(lab: MachineLab, number: number, devices: readonly string[] = [], slow = SLOW) {
    this.#lab = lab;
    this.number = number;
    this.name = `node${number}`;
    const { disk } = lab.image;
    const backing = ["-F", disk.endsWith(".qcow2") ? "qcow2" : "raw", "-b", disk];
    execFileSync("qemu-img", ["create", "-q", "-f", "qcow2", ...backing, this.file("qcow2")]);
    for (const [port, { net }] of Object.entries(PORTS)) {
      lab.ip(`tuntap add ${this.name}${port} mode tap`);
      lab.ip(`link set ${this.name}${port} master br${net} up`);
    }
    ip(...lab.inside("qemu-system-x86_64", ...machineArguments(lab, number, slow), ...devices));
    mkdirSync(this.file("run"));
    this.#startBmc();
  }

  file(suffix: string): string {
    return join(this.#lab.directory, `${this.name}.${suffix}`);
  }

  /** The kernel's log and the journal of all boots. */
  get console(): string {
    return readFileSync(this.file("console"), "utf8");
  }

  get boots(): number {
    return this.console.match(/0\.000000\] Linux version/g)?.length ?? 0;
  }

  /** How often its BMC cut the power, or its kernel reset it without a shutdown. */
  get resets(): number {
    const own = /softdog: Initiating|sysrq: Resetting|Kernel panic/g;
    const cuts = readFileSync(this.file("orders"), "utf8").match(/off/g) ?? [];
    return cuts.length + (this.console.match(own)?.length ?? 0);
  }

  get isOn(): boolean {
    return this.#switch("get", "power").includes("1");
  }

  /** Loses the page cache, but not a disk's own cache. */
  cutPower(): void {
    this.#switch("set", "power", "0");
  }

  powerOn(): void {
    this.#switch("set", "power", "1");
  }

  /** Also stops the guest's clocks and its watchdog. */
  pause(): void {
    this.#switch("run", "stop");
  }

  resume(): void {
    if (this.isOn) this.#switch("run", "cont");
  }

  setCarrier(port: Port, up: boolean): void {
    this.#switch("run", "set_link", JSON.stringify({ name: port, up }));
  }

  /** Isolated ports reach everything except each other. */
  setIsolated(port: Port, isIsolated: boolean): void {
    this.#lab.ip(
      `link set ${this.name}${port} type bridge_slave isolated ${isIsolated ? "on" : "off"}`,
    );
  }

  /** Runs a script that stops at the first error, and returns its output. */
  async sh(script: string): Promise<string> {
    return await this.#ssh(`exec 2>&1\nset -e\n${script}`);
  }

  async write(path: string, text: string): Promise<void> {
    await this.sh(`printf %s ${shellWord(text)} | install -D -m 644 /dev/stdin ${path}`);
  }

  async waitUntilUp(): Promise<void> {
    await eventually(() => this.sh("true"));
  }

  /** Returns a directory of the host whose control socket leads to the guest's daemon. */
  async runDir(): Promise<string> {
    // The shared connection also ends during a long pause.
    if (!existsSync(this.file(`ssh${this.boots}`))) await this.sh("true");
    await this.#ssh(
      "-O",
      "forward",
      "-L",
      `${this.file("run")}/control.sock:/run/paceline/control.sock`,
    );
    return this.file("run");
  }

  /** The command line of the host that runs ssh with these arguments. */
  sshCommand(...args: string[]): string[] {
    // A login takes seconds under emulation, so each boot has one shared connection.
    const options = [...SSH_OPTIONS, `ControlPath=${this.file(`ssh${this.boots}`)}`];
    const key = join(this.#lab.image.base, "key");
    const ssh = ["ssh", "-F", "none", "-i", key, ...options.map((each) => `-o${each}`)];
    return ["ip", ...this.#lab.inside(...ssh, `root@10.76.0.${this.number}`, ...args)];
  }

  /** A shell command for the host that cuts the power. */
  get powerCut(): string {
    return [POWER_SWITCH, this.file("qmp"), "/dev/null", "set", "power", "0"]
      .map(shellWord)
      .join(" ");
  }

  async #ssh(...args: string[]): Promise<string> {
    const { exitCode, stdout } = await execa("ip", this.sshCommand(...args).slice(1), {
      stdin: "ignore",
      stderr: "ignore",
      reject: false,
    });
    if (exitCode === 0) return stdout;
    throw new Error(`${this.name}: exit code ${exitCode}: ${args.join(" ")}\n${stdout}`);
  }

  #switch(...args: string[]): string {
    return execFileSync(POWER_SWITCH, [this.file("qmp"), "/dev/null", ...args], {
      encoding: "utf8",
    });
  }

  #startBmc(): void {
    const address = `10.79.0.${this.number}`;
    this.#lab.ip(`address add ${address}/32 dev lo`);
    writeFileSync(this.file("orders"), "");
    writeFileSync(
      this.file("lan"),
      `name "${this.name}"
set_working_mc 0x20
startlan 1
  addr ${address} 623
  priv_limit admin
  allowed_auths_admin md5
  guid ${String(this.number).padStart(32, "0")}
endlan
chassis_control "${POWER_SWITCH} ${this.file("qmp")} ${this.file("orders")}"
user 2 true "admin" "${BMC_PASSWORD}" admin 10 md5
`,
    );
    writeFileSync(
      this.file("emu"),
      "mc_setbmc 0x20\nmc_add 0x20 0 no-device-sdrs 1 1 0 0x80 0 0\nmc_enable 0x20\n",
    );
    const files = ["-c", this.file("lan"), "-f", this.file("emu"), "-s", this.#lab.directory];
    spawnBound("ip", this.#lab.inside("ipmi_sim", "-n", ...files), { stdio: "ignore" });
  }
}
