/* Looks for a database outside the data directory, so that an empty one or a new copy does not take its place. */

import { lstatSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { errorText } from "../../../core/error-text.ts";
import { type AgentMessage, agentMessage } from "../../../model/agents/agent-message.ts";
import type { DatabaseRecord } from "../../../replication/database-record.ts";
import { asKeeperOf, readdirSync } from "../../common/as-owner.ts";
import { canonical } from "../../common/canonical-path.ts";
import { LABEL_FILE, storedLabel } from "./mysql-copy-label.ts";
import type { MysqlHost } from "./mysql-host.ts";
import { otherResources } from "./other-resources.ts";
import { askProgram } from "./server-options.ts";

/** A `*` ends a name. Debian's package renames a directory that it cannot upgrade to `DIRECTORY-VERSION`. */
const PACKAGED_PLACES = [
  "/var/lib/mysql*",
  "/var/lib/mariadb*",
  "/var/lib/mysql/data",
  // Software Collections.
  "/var/opt/rh/*/lib/mysql",
  "/opt/rh/*/root/var/lib/mysql",
  // Binary archives.
  "/usr/local/mysql*/data",
  "/usr/local/mariadb*/data",
];
const SYSTEM_DIRECTORY = /^(mysql|sys|performance_schema|test|lost\+found|[#.].*)$/;

class UnreadablePlace extends Error {}

/** Throws unless the directory can be read or is known to be absent. A link may lead to a volume that is not mounted. */
function entriesOf(directory: string) {
  try {
    return asKeeperOf(directory, () => readdirSync(directory, { withFileTypes: true }));
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ENOTDIR") return [];
    if (code === "ENOENT" && !lstatSync(directory, { throwIfNoEntry: false })) return [];
    throw new UnreadablePlace(`${directory} cannot be read (${code})`);
  }
}

function expand(pattern: string): string[] {
  if (!pattern.includes("*")) return [pattern];
  const name = basename(pattern);
  return expand(dirname(pattern)).flatMap((parent) =>
    name.endsWith("*")
      ? entriesOf(parent).flatMap((each) =>
          each.name.startsWith(name.slice(0, -1)) ? join(parent, each.name) : [],
        )
      : join(parent, name),
  );
}

export function holdsDatabase(directory: string): boolean {
  const names = entriesOf(directory).map(({ name }) => name);
  return (
    names.some((name) => /^(ibdata1|mysql\.ibd|aria_log_control)$/.test(name)) ||
    (names.includes("mysql") && entriesOf(join(directory, "mysql")).some(isTableFile))
  );
}

function isTableFile({ name }: { readonly name: string }): boolean {
  return /\.(frm|sdi)$/.test(name);
}

/** False for a database as a package creates it. */
export function hasUserData(directory: string): boolean {
  return entriesOf(directory).some(
    (entry) =>
      !entry.isFile() &&
      !entry.isSocket() &&
      (entry.name === "test"
        ? entriesOf(join(directory, "test")).some(({ name }) => name !== "db.opt")
        : !SYSTEM_DIRECTORY.test(entry.name)),
  );
}

/** The compiled-in default, and the directories of the usual option files and of the resource's own. */
async function configuredPlaces(host: MysqlHost): Promise<string[]> {
  const known = host.recall<string[]>("configured-places");
  if (known !== undefined) return known;
  const places: string[] = [];
  for (const program of [
    [host.program, "--no-defaults"],
    host.withOptionFiles(host.program),
  ] as const)
    places.push((await askProgram(host, program)).options["datadir"] ?? "");
  // With `config-file`, the usual files may be those of another engine, which this program rejects.
  const usual = await host.owner.run([host.program, "--print-defaults"]);
  for (const [, path] of usual.matchAll(/ ?--(?:loose[-_])?datadir=(.*?)(?= --| *$)/gm))
    places.push(path!);
  const absolute = places.filter((each) => each.startsWith("/"));
  host.remember("configured-places", absolute);
  return absolute;
}

async function otherPlaces(host: MysqlHost): Promise<string[]> {
  const taken = [host.data, ...otherResources(host).map(({ data }) => data)];
  const places = [...PACKAGED_PLACES.flatMap(expand), ...(await configuredPlaces(host))];
  return [...new Set(places.map(canonical))].filter((each) => !taken.includes(each));
}

/** Whether the definition chooses the data directory, by itself or through an option file. */
export function namesDirectory(host: MysqlHost): boolean {
  return Boolean(host.parameter("data_directory") || host.config);
}

/** Says why no database may be created in the empty data directory. */
export async function objectionToCreation(host: MysqlHost): Promise<AgentMessage | undefined> {
  // An operator who names a directory does not mean the package's unused database, or that of another resource.
  const isNamed = namesDirectory(host);
  const counts = (place: string): boolean =>
    !isNamed || (hasUserData(place) && !entriesOf(place).some(({ name }) => name === LABEL_FILE));
  try {
    const found = (await otherPlaces(host)).find((each) => holdsDatabase(each) && counts(each));
    if (found === undefined) return undefined;
    return agentMessage(
      "DATA_ELSEWHERE",
      `${host.data} is empty, but ${found} holds a database, so none is created`,
      `to use that database, set data-directory to ${found}; for a new one, move it away, or initialize ${host.data} by hand`,
    );
  } catch (error) {
    return agentMessage(
      "DATA_PLACE_UNREADABLE",
      `no database is created, because it is unknown whether this node has one: ${errorText(error)}`,
      error instanceof UnreadablePlace
        ? "mount its volume, or remove it"
        : "correct the server's option files and the user's access to them",
    );
  }
}

/** Says why a data directory without a valid label must be neither replaced nor chosen: the copy is in another one. */
export async function objectionToReplacement(
  host: MysqlHost,
  { generation }: DatabaseRecord,
): Promise<AgentMessage | undefined> {
  if (host.parameter("data_directory")) return undefined;
  // A new copy deletes nothing, so it need not wait for a place that cannot be read.
  const places = await otherPlaces(host).catch(() => []);
  const found = places.find((data) => storedLabel({ data })?.generation === generation);
  if (found === undefined) return undefined;
  return agentMessage(
    "DATA_ELSEWHERE",
    `the server's data directory is now ${host.data}, but this node's copy is in ${found}`,
    `set datadir to ${found} in the option files, and restart the resource on this node; for a new copy, move ${found} away`,
  );
}
