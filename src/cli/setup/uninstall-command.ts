import {
  existsSync,
  lstatSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmdirSync,
  rmSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { type CliContext, confirm, printJson } from "../common/cli-context.ts";
import { CliError, usageError } from "../common/cli-error.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";
import type { YesOptions } from "../common/program-options.ts";
import { asRoot, refuseForPackage } from "./install-command.ts";
import { AGENT_DIR, CONFIG_DIR, NEEDRESTART_FILE, NODE_UNITS } from "./install-steps.ts";
import { isReleaseOf } from "./install-tree.ts";
import { isLauncher } from "./launch-command.ts";
import { hasSystemd, systemctl } from "./service-manager.ts";

export interface UninstallOptions extends YesOptions {
  readonly root?: string;
  readonly prefix?: string;
  readonly dryRun?: boolean;
  readonly purge?: boolean;
}

const UNITS = [...NODE_UNITS, "paceline-arbiter.service"] as const;

/** Configuration and state, which only --purge removes. */
const USER_DATA = [CONFIG_DIR, "/var/lib/paceline", "/var/lib/paceline-arbiter"];

/** `paceline uninstall`: stops the service and removes the files of `paceline install`. */
export async function uninstallCommand(
  context: CliContext,
  options: UninstallOptions,
): Promise<ExitCode> {
  refuseForPackage("apt remove paceline, or dnf remove paceline");
  const { root = "/", prefix = "/usr/local", dryRun = false, purge = false } = options;
  const isThisMachine = options.root === undefined && hasSystemd();
  const paths = [...installedPaths(root, prefix), ...(purge ? USER_DATA : [])].filter(
    (path) => lstatSync(join(root, path), { throwIfNoEntry: false }) !== undefined,
  );
  if (!dryRun) {
    if (isThisMachine && !(await stopServices(context, options.yes === true))) return EXIT.failed;
    asRoot("uninstall", () => {
      for (const path of paths) rmSync(join(root, path), { recursive: true, force: true });
      for (const path of paths) removeEmptyParents(root, prefix, path);
    });
    if (isThisMachine) await systemctl("daemon-reload");
  }
  const kept = purge ? [] : USER_DATA.filter((path) => existsSync(join(root, path)));
  if (context.json) printJson(context, { dryRun, removed: paths, kept });
  else showRemoved(context, paths, kept, dryRun);
  return EXIT.ok;
}

function showRemoved(
  context: CliContext,
  paths: readonly string[],
  kept: readonly string[],
  dryRun: boolean,
): void {
  for (const path of paths) context.out(`removed  ${path}\n`);
  for (const path of kept) context.out(`kept     ${path}\n`);
  if (paths.length === 0) context.out("nothing is installed here\n");
  if (dryRun) context.out("(nothing was done: --dry-run)\n");
  else if (kept.length > 0) context.out("paceline uninstall --purge removes these too\n");
}

/** Stopping the daemon moves or stops this node's resources, so this asks first. */
async function stopServices(context: CliContext, yes: boolean): Promise<boolean> {
  const active: string[] = [];
  for (const unit of UNITS) if (await systemctl("is-active", "--quiet", unit)) active.push(unit);
  if (active.includes(UNITS[0])) {
    const question = "The resources on this node will move to the other nodes, or stop. Continue?";
    if (!context.interactive && !yes) {
      throw usageError(
        "paceline runs here: its resources would move to the other nodes, or stop",
        "to continue: --yes; to keep the resources running here, first run: paceline node maintenance",
      );
    }
    if (!(await confirm(context, question, yes))) return false;
  }
  for (const unit of UNITS) await systemctl("disable", "--now", unit);
  if (await systemctl("is-active", "--quiet", UNITS[0])) {
    throw new CliError("STILL_ACTIVE", "paceline did not stop", "journalctl -u paceline says why");
  }
  return true;
}

/** The paths that any release may have installed. */
function installedPaths(root: string, prefix: string): string[] {
  const commands = ["paceline", "pacelined"].map((name) => `${prefix}/bin/${name}`);
  const lib = `${prefix}/lib`;
  const releases = existsSync(join(root, lib))
    ? readdirSync(join(root, lib)).filter((name) => isReleaseOf("paceline", name))
    : [];
  return [
    ...commands.filter((path) => isOurs(join(root, path))),
    `${prefix}/share/bash-completion/completions/paceline`,
    ...UNITS.flatMap((unit) => [
      `${prefix}/lib/systemd/system/${unit}`,
      `/etc/systemd/system/multi-user.target.wants/${unit}`,
      `/run/${unit}.starts`,
    ]),
    AGENT_DIR,
    NEEDRESTART_FILE,
    `${CONFIG_DIR}/examples`,
    `${lib}/paceline`,
    ...releases.map((name) => `${lib}/${name}`),
  ];
}

/** Whether the path is a launcher or an earlier release's link. npm removes its own links. */
function isOurs(path: string): boolean {
  const stat = lstatSync(path, { throwIfNoEntry: false });
  if (stat === undefined) return false;
  return stat.isSymbolicLink()
    ? !/node_modules/.test(readlinkSync(path))
    : isLauncher(readFileSync(path, "utf8"));
}

/** Removes the empty parent directories that the installation created. */
function removeEmptyParents(root: string, prefix: string, path: string): void {
  const stays = ["/", "/etc", "/run", "/usr/lib", "/var/lib", "/etc/systemd/system"];
  const ofPrefix = ["bin", "lib", "share"].map((name) => `${prefix}/${name}`);
  for (let each = dirname(path); ![...stays, ...ofPrefix].includes(each); each = dirname(each)) {
    try {
      rmdirSync(join(root, each));
    } catch {
      return;
    }
  }
}
