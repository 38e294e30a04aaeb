import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { networkInterfaces } from "node:os";
import { resolve } from "node:path";
import { TestRunner } from "vitest";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { canMakeNamespaces, isInstalled } from "../../src/tools/lab/lab-commands.ts";
import { SELF_CONTAINED } from "../tiers.ts";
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

/** A prerequisite that is met if a shell command succeeds. */
export function ability(name: string, command: string): Prerequisite {
  return required(name, () => spawnSync("sh", ["-c", command], { stdio: "ignore" }).status === 0);
}

export const ROOT_USER = required("root", () => process.getuid?.() === 0);
export const NAMESPACES = required(
  "network namespaces (root, ip, mount, unshare)",
  canMakeNamespaces,
);
export const BRIDGE_FILTER = required("nftables with bridge filtering", canFilterBridges);
export const LOOP_DEVICES = required("loop devices", () => existsSync("/dev/loop-control"));
export const IPV6 = required("IPv6 on the loopback interface", () =>
  Boolean(networkInterfaces()["lo"]?.some(({ address }) => address === "::1")),
);
export const GLIBC = ability("the GNU C library", "getconf GNU_LIBC_VERSION");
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
  const { meta, projectName } = TestRunner.getCurrentSuite().file;
  if (SELF_CONTAINED.some((suite) => suite === projectName)) {
    throw new Error(
      `CI would never run this test: move it out of "${projectName}" in test/tiers.ts`,
    );
  }
  const missing = needs
    .map((need) => (typeof need === "string" ? required(need, () => isInstalled(need)) : need))
    .find(({ isMet }) => !isMet());
  if (missing === undefined) return false;
  meta.lacks = [...(meta.lacks ?? []), { name: missing.name, isOptional: missing.isOptional }];
  return true;
}
