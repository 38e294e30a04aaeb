import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import type { Lab } from "../../src/tools/lab/lab.ts";
import { run } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";

/** Runs services in a node's network, with a system bus of their own, and a private /run, /var and overlay of /etc. */
export class SystemServices {
  readonly #pid: string;

  private constructor(pid: number) {
    this.#pid = String(pid);
  }

  static async start(lab: Lab, node: LabNode): Promise<SystemServices> {
    // A read-only /sys tells the network managers not to wait for udev.
    const script = `set -e
      mount -t tmpfs -o mode=755 none /run
      mount -t tmpfs -o mode=755 none /var
      mkdir -p /run/dbus /run/upper /run/work /var/log /var/lib
      ln -s /run /var/run
      mount -t overlay -o lowerdir=/etc,upperdir=/run/upper,workdir=/run/work none /etc
      mount -o remount,bind,ro /sys
      dbus-uuidgen >/etc/machine-id
      exec dbus-daemon --system --nofork --nopidfile --print-address`;
    const bus = lab.spawn(node.namespace, "unshare", ["--mount", "--uts", "sh", "-c", script]);
    await new Promise((done, fail) => {
      bus.stdout!.once("data", done);
      bus.once("exit", () => fail(new Error("the system bus did not start")));
    });
    return new SystemServices(bus.pid!);
  }

  write(directory: string, name: string, text: string): void {
    const path = join("/proc", this.#pid, "root", directory);
    mkdirSync(path, { recursive: true });
    writeFileSync(join(path, name), text);
  }

  async shell(command: string): Promise<string> {
    const { code, stdout, stderr } = await run("nsenter", [
      "-t",
      this.#pid,
      "-m",
      "-n",
      "-u",
      "sh",
      "-ec",
      command,
    ]);
    expect(code, `${command}: ${stderr}`).toBe(0);
    return stdout.trim();
  }

  /** Starts a service, and returns its process id once the command `ready` succeeds. It ends with the lab. */
  async launch(command: string, ready: string): Promise<string> {
    const pid = await this.shell(`setsid ${command} >>/var/log/service 2>&1 & echo $!`);
    await expect
      .poll(() => this.shell(`${ready} || ! cat /var/log/service >&2`), {
        timeout: 40_000,
        interval: 300,
      })
      .toBeDefined();
    return pid;
  }
}
