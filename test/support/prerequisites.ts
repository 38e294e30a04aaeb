import { existsSync } from "node:fs";
import { delimiter, resolve } from "node:path";
import { TestRunner } from "vitest";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { canMakeNamespaces } from "../../src/tools/lab/lab-commands.ts";
import { canBootContainers } from "./booted-container.ts";
import { haveIpmi } from "./ipmi-sim.ts";
import { canFilterBridges } from "./lab-switch.ts";
import { hasRealTime } from "./real-time.ts";

/** Something that a test needs and that a machine may lack. */
export interface Prerequisite {
  /** Completes the sentence "The test needs …". */
  readonly name: string;
  readonly isMet: () => boolean;
  /** CI cannot provide it, so skipping for its lack does not fail the run. */
  readonly isOptional: boolean;
}

declare module "vitest" {
  interface TaskMeta {
    /** The prerequisites that the tests of a file lack. */
    lacks?: Omit<Prerequisite, "isMet">[];
  }
}

export function required(name: string, isMet: () => boolean): Prerequisite {
  return { name, isMet, isOptional: false };
}

export function optional(name: string, isMet: () => boolean): Prerequisite {
  return { name, isMet, isOptional: true };
}

export const ROOT_USER = required("root", () => process.getuid?.() === 0);
export const NAMESPACES = required("network namespaces (root, iproute2)", canMakeNamespaces);
export const BRIDGE_FILTER = required("nftables with bridge filtering", canFilterBridges);
export const LOOP_DEVICES = required("loop devices", () => existsSync("/dev/loop-control"));
export const IPMI = required("ipmitool and ipmi_sim", haveIpmi);
export const CONTAINERS = required("containers (root, systemd-nspawn)", canBootContainers);
export const REAL_TIME = required("real-time scheduling (root, chrt, Perl)", hasRealTime);

/** Test data of another project, which is not part of the repository. */
export function sharedData(folder: string): Prerequisite {
  const path = `../shared/${folder}`;
  return optional(`the data in ${path}`, () => existsSync(resolve(ROOT, path)));
}

/**
 * The condition for `skipIf`. Records the first missing prerequisite for the report at the end of the
 * run. A string is an absolute path or the name of a program in PATH.
 */
export function lacks(...needs: readonly (Prerequisite | string)[]): boolean {
  const missing = needs
    .map((need) => (typeof need === "string" ? required(need, () => isInstalled(need)) : need))
    .find(({ isMet }) => !isMet());
  if (missing === undefined) return false;
  const { meta } = TestRunner.getCurrentSuite().file;
  meta.lacks = [...(meta.lacks ?? []), { name: missing.name, isOptional: missing.isOptional }];
  return true;
}

function isInstalled(name: string): boolean {
  const directories = (process.env["PATH"] ?? "").split(delimiter);
  return directories.some((directory) => existsSync(resolve(directory, name)));
}
