import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import type { HostInterfaces, KernelSetting } from "../../forwarding/kernel-settings.ts";

const ROOT = "/proc/sys/";

/** Temporary sysctl changes. A setting that already had the needed value is left alone. */
export class SysctlOverrides {
  /** The original value of each file, in the order of the changes. */
  readonly #before: Map<string, string>;

  /** The files that had the needed value after the last `set`. */
  #inForce = new Set<string>();

  /** `undo` contains the undo commands of a previous instance, which may not have been run. */
  constructor(undo: readonly string[]) {
    const lines = undo.map((line) =>
      /^echo ([^>]+) >\/proc\/sys\/(\S+)$/.exec(line.replace(/\\(.)/g, "$1")),
    );
    const found = lines.filter((match) => match !== null).reverse();
    this.#before = new Map(found.map(([, value, file]) => [file!, value!]));
  }

  /** Returns the shell commands that restore the original values after `needed` is set. */
  undoFor(needed: readonly KernelSetting[]): string[] {
    for (const { file, value, follows = "" } of needed) {
      if (this.#before.has(follows)) continue;
      const current = readSetting(file);
      if (current === undefined || current === value || this.#before.has(file)) continue;
      this.#before.set(file, current);
    }
    // The name of an interface may contain characters that the shell interprets.
    const escaped = (file: string) => file.replace(/[^\w/.-]/gu, "\\$&");
    return [...this.#before]
      .reverse()
      .map(([file, value]) => `echo ${value} >${ROOT}${escaped(file)}`);
  }

  /** Writes the settings that exist and differ. `restored` are those that another program had changed. */
  set(needed: readonly KernelSetting[]): { refused: string[]; restored: string[] } {
    const refused: string[] = [];
    const restored: string[] = [];
    const inForce = new Set<string>();
    for (const { file, value } of needed) {
      const current = readSetting(file);
      if (current === undefined) continue;
      if (current !== value && !writeSetting(file, value)) {
        refused.push(ROOT + file);
        continue;
      }
      if (current !== value && this.#inForce.has(file)) restored.push(ROOT + file);
      inForce.add(file);
    }
    this.#inForce = inForce;
    return { refused, restored };
  }

  /** Restores the settings that are no longer needed. */
  restoreAllBut(needed: readonly KernelSetting[]): void {
    const files = needed.map(({ file }) => file);
    for (const [file, value] of [...this.#before].reverse()) {
      if (files.includes(file)) continue;
      writeSetting(file, value);
      this.#before.delete(file);
    }
  }
}

/** Reads a file below /proc/sys. Returns undefined if this kernel does not have it. */
export function readSetting(file: string): string | undefined {
  try {
    return readFileSync(ROOT + file, "utf8")
      .trim()
      .replaceAll("\t", " ");
  } catch {
    return undefined;
  }
}

export function readInterfaces(): HostInterfaces {
  const ofIpv6 = foldersBelow("net/ipv6/conf");
  return {
    all: foldersBelow("net/ipv4/conf"),
    learning: ofIpv6.filter((name) => readSetting(`net/ipv6/conf/${name}/accept_ra`) !== "0"),
  };
}

/** Lists the interfaces and `default`, which applies to future interfaces. */
function foldersBelow(path: string): string[] {
  try {
    return readdirSync(ROOT + path).filter((name) => name !== "all");
  } catch {
    return [];
  }
}

function writeSetting(file: string, value: string): boolean {
  try {
    writeFileSync(ROOT + file, value);
    return true;
  } catch {
    return false;
  }
}
