import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { atEnd, scratchDirectory } from "../../../src/tools/lab/at-end.ts";
import { ip, removeNamespace } from "../../../src/tools/lab/lab-commands.ts";

/** How many seconds a second lasts in the nodes. Emulated guests could not keep the daemon's timers otherwise. */
export const SLOW = Number(process.env["PACELINE_SLOW"] ?? 4);

export interface GuestImage {
  /** The output of build-image.sh. */
  readonly base: string;
  /** The root disk from which a guest's own is derived. */
  readonly disk: string;
  /** The security module that enforces a policy. Only then is auditing on, which costs time. */
  readonly security?: "apparmor" | "selinux";
}

let count = 0;

/** Three switches in a network namespace without an uplink. The namespace itself is 10.NET.0.254 on each. */
export class MachineLab {
  readonly namespace = `pcl${process.pid}vm${count++}`;
  readonly image: GuestImage;
  readonly #scratch = scratchDirectory("paceline-vm");
  readonly directory = this.#scratch.path;
  readonly #epoch = Math.floor(Date.now() / 1_000);
  readonly #forget = atEnd(() => removeNamespace(this.namespace));

  constructor(image: GuestImage) {
    this.image = image;
    ip("netns", "add", this.namespace);
    this.ip("link set lo up");
    for (const net of [76, 77, 78]) {
      this.ip(`link add br${net} address 52:54:00:00:${net}:fe up type bridge mcast_snooping 0`);
      this.ip(`address add 10.${net}.0.254/24 dev br${net}`);
    }
  }

  ip(line: string): void {
    ip("-n", this.namespace, ...line.split(" "));
  }

  /** The arguments for `ip` that run a command in the namespace. */
  inside(...command: string[]): string[] {
    return ["netns", "exec", this.namespace, ...command];
  }

  /** Kernel arguments that slow a guest's clocks by overstating the TSC rate, which must equal the host's `cpu MHz`. */
  clockArguments(slow: number): string {
    const megahertz = Number(/cpu MHz\s*: (\S+)/.exec(readFileSync("/proc/cpuinfo", "utf8"))![1]);
    const rate = Math.round(megahertz * 1_000 * slow);
    return `lab_epoch=${this.#epoch} lab_slow=${slow} tsc_early_khz=${rate} tsc=reliable`;
  }

  close(): void {
    this.#forget();
    removeNamespace(this.namespace);
    this.#scratch.remove();
  }
}

/** Repeats a check until it passes. An expensive check is repeated less often, to leave the guests their CPU time. */
export async function eventually<T>(check: () => T | Promise<T>): Promise<T> {
  const deadline = Date.now() + 200_000 * SLOW;
  for (;;) {
    const startedAt = Date.now();
    try {
      return await check();
    } catch (error) {
      if (Date.now() > deadline) throw error;
      await sleep(Math.min(15_000, 1_000 + 20 * (Date.now() - startedAt)));
    }
  }
}
