import { existsSync, readdirSync, readlinkSync } from "node:fs";
import { basename, join } from "node:path";
import type { BootServices } from "../../model/agents/boot-services.ts";

/*
 * Services start at boot through links made by `systemctl enable` (systemd.unit(5), "[Install]
 * section options": WantedBy, RequiredBy, UpheldBy, Alias) and `update-rc.d`. Reading them needs no
 * process.
 */

const OWN = "etc/systemd/system";
/** The directories with links made by administrators and by generators. */
const LINKED = [OWN, "run/systemd/generator", "run/systemd/generator.late"];
const UNITS = [OWN, "usr/lib/systemd/system", "lib/systemd/system"];
const WANTS = /\.(?:wants|requires|upholds)$/;

/** Targets that are reached when a machine goes down or sleeps, not when it boots. */
const NOT_AT_BOOT = /^(?:sleep|suspend|hibernate|hybrid|shutdown|reboot|poweroff|halt|kexec|exit)/;

/** The multi-user runlevels (Debian: 2 to 5; others: 3 and 5). */
const RUNLEVELS = ["2", "3", "4", "5"];

type Owners = Map<string, readonly string[]>;

export function readBootServices(root = "/"): BootServices {
  const scripts = initScripts(root);
  if (!existsSync(join(root, "run/systemd/system"))) {
    return new Map(scripts.map((name) => [`${name}.service`, `/etc/init.d/${name}`]));
  }
  const wantedBy: Owners = new Map();
  for (const directory of LINKED) addWanted(join(root, directory), wantedBy);
  for (const name of scripts) {
    const unit = `${name}.service`;
    // systemd prefers a unit to an init script of the same name (systemd-sysv-generator(8)).
    const hasUnit = UNITS.some((directory) => existsSync(join(root, directory, unit)));
    if (!hasUnit) wantedBy.set(unit, ["multi-user.target"]);
  }
  const found = new Map<string, string>();
  for (const unit of wantedBy.keys()) {
    const cause = startedBy(unit, wantedBy);
    if (cause !== undefined) found.set(unit, cause);
  }
  addAliases(join(root, OWN), found);
  return found;
}

/** The directories to watch for changes to the boot services. */
export function bootServiceDirectories(root = "/"): string[] {
  const wants = listed(join(root, OWN)).filter((name) => WANTS.test(name));
  const levels = RUNLEVELS.map((level) => `etc/rc${level}.d`);
  const all = [OWN, ...wants.map((name) => join(OWN, name)), ...levels];
  return all.map((each) => join(root, each)).filter((each) => existsSync(each));
}

function initScripts(root: string): string[] {
  const links = RUNLEVELS.flatMap((level) => listed(join(root, `etc/rc${level}.d`)));
  return [...new Set(links.flatMap((link) => /^S\d\d(.+)$/.exec(link)?.[1] ?? []))];
}

function addWanted(directory: string, wantedBy: Owners): void {
  for (const name of listed(directory)) {
    if (!WANTS.test(name)) continue;
    const owner = name.replace(WANTS, "");
    for (const unit of listed(join(directory, name))) {
      wantedBy.set(unit, [...(wantedBy.get(unit) ?? []), owner]);
    }
  }
}

/** Returns the unit to disable: this unit, or the enabled unit that pulls it in. */
function startedBy(
  unit: string,
  wantedBy: Owners,
  seen: readonly string[] = [],
): string | undefined {
  const owners = wantedBy.get(unit) ?? [];
  if (owners.some((owner) => owner.endsWith(".target") && !NOT_AT_BOOT.test(owner))) return unit;
  for (const owner of owners) {
    if (owner.endsWith(".target") || seen.includes(owner)) continue;
    const cause = startedBy(owner, wantedBy, [...seen, unit]);
    if (cause !== undefined) return cause;
  }
  return undefined;
}

/**
 * Handles aliases, such as `mysql.service` for `mariadb.service`, and masked units, which link to
 * /dev/null.
 */
function addAliases(directory: string, found: Map<string, string>): void {
  for (const name of listed(directory)) {
    const target = basename(linkTarget(join(directory, name)));
    if (target === "null") found.delete(name);
    const cause = found.get(target);
    if (cause !== undefined && !found.has(name)) found.set(name, cause);
  }
}

/** Returns an empty string if the path is not a symbolic link. */
function linkTarget(path: string): string {
  try {
    return readlinkSync(path);
  } catch {
    return "";
  }
}

function listed(directory: string): string[] {
  try {
    return readdirSync(directory);
  } catch {
    return [];
  }
}
