/* The relations that an administrator has added to the former manager's systemd unit. */
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { managedUnits } from "../../model/agents/boot-services.ts";
import { plain } from "../../views/format/paint.ts";
import { CliError } from "../common/cli-error.ts";
import type { Adoption } from "./adoption.ts";

const DROP_IN = "/etc/systemd/system/paceline.service.d/50-adopted.conf";

/** Requires= becomes Wants=, because the end of a required unit would stop the daemon. */
const CARRIED: ReadonlyMap<string, string> = new Map([
  ["After", "After"],
  ["Wants", "Wants"],
  ["Requires", "Wants"],
  ["RequiresMountsFor", "RequiresMountsFor"],
]);

const FORMER_STACK = /^(corosync|corosync-qdevice|pacemaker|sbd|pcsd|keepalived)\.service$/;

export interface UnitSettings {
  /** Lines for the section [Unit] of paceline's drop-in. */
  readonly carried: readonly string[];
  /** Describes the settings that are not carried over. */
  readonly left: readonly string[];
  /** The units that were required, and are only wanted from now on. */
  readonly weakened: readonly string[];
}

/** Throws if systemd starts or stops the former manager together with another unit. */
export async function refuseUnitTies({ host, manager: { name } }: Adoption): Promise<void> {
  const units = async (properties: string): Promise<string> =>
    wordsOf(await host.showUnit(`${name}.service`, properties))
      .filter((unit) => unit !== "multi-user.target" && !FORMER_STACK.test(unit))
      .join(", ");
  // A disabled unit still starts with any unit that depends on it.
  const dependents = await units("WantedBy,RequiredBy,BoundBy,UpheldBy,ConsistsOf");
  if (dependents !== "") {
    throw new CliError(
      "ADOPT_REFUSED",
      `${name} cannot be adopted while other units depend on it, because they would stop with it or start it again: ${dependents}`,
      `remove their dependencies on ${name}.service (systemctl cat UNIT), and run systemctl daemon-reload`,
    );
  }
  const bound = await units("BindsTo,PartOf");
  if (bound === "") return;
  throw new CliError(
    "ADOPT_REFUSED",
    `${name} cannot be adopted while it is bound to ${bound}: the end of that unit would no longer cause a failover`,
    `replace BindsTo= and PartOf= (systemctl cat ${name}) by a ${name === "keepalived" ? "track_script" : "resource"} for that unit, and run systemctl daemon-reload`,
  );
}

/** Reads the additions in /etc to the former manager's units. */
export async function readUnitSettings({
  host,
  manager,
  definition,
}: Adoption): Promise<UnitSettings> {
  const resources = managedUnits(definition.policy);
  const carried = new Set<string>();
  const left = new Set<string>();
  const weakened = new Set<string>();
  const carry = (name: string, values: readonly string[]): void => {
    // systemd must not start a resource at boot.
    const others = values.filter((unit) => !FORMER_STACK.test(unit) && !resources.has(unit));
    if (others.length > 0) carried.add(`${CARRIED.get(name)}=${others.join(" ")}`);
    if (name === "Requires") for (const unit of others) weakened.add(unit);
  };
  for (const unit of manager.units) {
    const base = `/etc/systemd/system/${unit}`;
    const files = wordsOf(await host.showUnit(unit, "FragmentPath,DropInPaths"));
    for (const file of files.filter((each) => each.startsWith(base))) {
      for (const [name, value] of settingsIn(join(host.root, file))) {
        if (CARRIED.has(name)) carry(name, wordsOf(value));
        else left.add(file === base ? `the rest of ${file}` : `${name}= in ${file}`);
      }
    }
    for (const name of ["Wants", "Requires"]) {
      const links = join(host.root, `${base}.${name.toLowerCase()}`);
      if (existsSync(links)) carry(name, readdirSync(links));
    }
  }
  return { carried: [...carried], left: [...left], weakened: [...weakened] };
}

/** See systemd.syntax(7). */
function settingsIn(file: string): [name: string, value: string][] {
  const text = readFileSync(file, "utf8")
    .replace(/^\s*[#;].*\r?\n/gm, "")
    .replace(/\\\r?\n/g, " ");
  return [...text.matchAll(/^\s*(\w+)\s*=(.*)$/gm)].map(([, name = "", value = ""]) => [
    name,
    value,
  ]);
}

export function showUnitSettings({ context }: Adoption, settings: UnitSettings): void {
  const { carried, left, weakened } = settings;
  for (const line of carried) context.out(`to be carried over to ${DROP_IN}: ${plain(line)}\n`);
  for (const unit of weakened) {
    context.err(
      `warning: paceline starts even if ${plain(unit)} fails, because Requires= becomes Wants=\n→ if resources need that unit, make it a resource and order them after it\n`,
    );
  }
  for (const each of left) {
    context.err(
      `warning: ${plain(each)} is not carried over\n→ if it is still needed: systemctl edit paceline\n`,
    );
  }
}

/** systemd reads the file at its next reload. */
export function writeUnitSettings({ host, manager }: Adoption, { carried }: UnitSettings): void {
  if (carried.length === 0) return;
  const file = join(host.root, DROP_IN);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(
    file,
    `# From ${manager.units.join(" and ")}, by paceline adopt.\n[Unit]\n${carried.join("\n")}\n`,
  );
}

function wordsOf(text: string): string[] {
  return [...new Set(text.match(/\S+/g))];
}
