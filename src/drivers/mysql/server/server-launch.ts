/* Starts a server as a read-only standby without a source (rule 1). */

import { randomBytes, randomInt } from "node:crypto";
import { existsSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { mkdirSync, rmSync, writeFileSync } from "../../common/as-owner.ts";
import { succeeds } from "../../common/driver-attempts.ts";
import { withOutputTo } from "../../common/runtime-files.ts";
import { agentAccountStatements } from "../accounts/agent-account.ts";
import { passwordDigest, startStatements } from "../accounts/replication-accounts.ts";
import { SERVER_ID_COUNT, SERVER_IDS } from "../gtids/mariadb-gtids.ts";
import { SERVER_PREFIX } from "../gtids/mysql-gtids.ts";
import { ownLabel, renewLabel, type StoredLabel, shortId } from "../host/mysql-copy-label.ts";
import type { MysqlHost } from "../host/mysql-host.ts";
import { LOG_DIRECTORY, provideDirectory } from "../host/server-directories.ts";
import {
  asArguments,
  configuredLog,
  definedParameters,
  LOOPBACK,
  type Options,
  OWN_BINLOG,
  pathsOf,
  RELAY_LOG,
  readOptions,
  type ServerPaths,
} from "../host/server-options.ts";
import { requireSupported } from "../host/unsupported-options.ts";
import {
  durableVariables,
  replicaSide,
  standbyVariables,
  waitingVariables,
} from "../sql/pinned-settings.ts";
import type { Variables } from "../sql/sql-dialect.ts";
import { guardManualStarts } from "./manual-start-guard.ts";
import { claimFiles, noteBinlogOwner } from "./own-files.ts";
import { guardRelayLog } from "./relay-guard.ts";
import { noteVolumes } from "./server-volumes.ts";

/** The settings of the last start. */
export interface Launch extends ServerPaths {
  readonly serverId: number;
  readonly log: string;
  readonly runsEvents: boolean;
  readonly bindAddress: string;
  readonly parameters: Options;
}

const INIT_FILE = "init.sql";
/** A start by hand must not open the agent's relay log, because it runs without `guardRelayLog`. `find_former_data` reads this name. */
const MANUAL_RELAY_LOG = "paceline-manual-relay";
const BINLOG_SECONDS = 7 * 86_400;
/** Unless this is 0, MariaDB 11.4 keeps the binary logs of a server that has no replicas of its own. */
export const PURGE_WITHOUT_REPLICAS = "slave_connections_needed_for_purge";

export function lastLaunch(host: MysqlHost): Launch | undefined {
  return host.recall<Launch>("launch");
}

export async function launch(host: MysqlHost, discardsTail: boolean): Promise<void> {
  const { files, owner, dialect } = host;
  const sharedAccount = startStatements(host);
  const digest = passwordDigest(host);
  files.forget("launched", "launch-error", "starting", "password", "final-history");
  await host.end("immediate");
  files.hasLasted("launched", 0);
  const label = ownLabel(host);
  if (label === undefined) throw new Error("the data directory is not a copy of the database");
  const { options: configured, parameters } = await readUsableOptions(host);
  await requireSupported(host, configured);
  const own = await claimFiles(host, configured, parameters, { ...label, isNew: false });
  const options = { ...configured, ...own };
  const paths = pathsOf(host, options);
  const facts: Launch = {
    ...paths,
    serverId: chooseServerId(host, label),
    log: await chooseLog(host, options),
    runsEvents: options["event_scheduler"] === "ON",
    bindAddress: LOOPBACK.test(options["bind_address"] ?? "")
      ? "*"
      : (options["bind_address"] ?? ""),
    parameters,
  };
  for (const path of [paths.socket, resolve(host.data, options["pid_file"] ?? ""), paths.binlog])
    await provideDirectory(host, dirname(path));
  await succeeds(() => noteBinlogOwner(host, paths.binlog));
  noteVolumes(host, { ...options, log_error: facts.log });
  const pinned = { ...own, ...pinnedOptions(host, facts, options, shortId(label.copy)) };
  const engineOptions =
    dialect.name === "MariaDB" ? prepareMariadb(host, discardsTail) : prepareMysql(host, pinned);
  await refreshGuard(host, paths);
  const statements = [...agentAccountStatements(host), ...sharedAccount];
  writeInitFile(host, INIT_FILE, `${statements.join(";\n")};`);
  host.remember("launch", facts);
  files.remember("server-files");
  files.remember("launch-password", digest);
  host.setRole("launched");
  renewLabel(host, { serverId: facts.serverId, wasPrimary: false, isTruncating: discardsTail });
  const program = host.withOptionFiles(
    host.program,
    ...asArguments(parameters),
    ...dialect.options,
    ...asArguments(pinned),
    ...engineOptions,
  );
  owner.act(() => rmSync(outputFile(host), { force: true }));
  const command = owner.command(withOutputTo(outputFile(host), program));
  files.startDetached("server", "launch-output", command, owner.env);
}

/** Returns its path. MySQL's AppArmor profile lets the server read only below its data directory. */
export function writeInitFile(
  { owner, workDirectory }: MysqlHost,
  name: string,
  text: string,
): string {
  const path = `${workDirectory}/${name}`;
  owner.act(() => {
    mkdirSync(workDirectory, { recursive: true });
    rmSync(path, { force: true });
    writeFileSync(path, `${text}\n`, { mode: 0o600 });
  });
  return path;
}

/** A mistake in the definition must not keep the database down. */
async function readUsableOptions(host: MysqlHost) {
  const parameters = definedParameters(host);
  try {
    return { options: await readOptions(host, parameters), parameters };
  } catch {
    return { options: await readOptions(host, {}), parameters: {} };
  }
}

/**
 * A former primary would skip the events with its own ID, and MariaDB's ID also marks a standby's own writes. But a
 * MySQL replica recognizes its own rotations of the relay log by its ID, and its applier hangs at a foreign one
 * within a transaction.
 */
function chooseServerId({ dialect }: MysqlHost, { serverId, wasPrimary }: StoredLabel): number {
  return (dialect.name === "MySQL" && !wasPrimary ? serverId : undefined) ?? newServerId();
}

function newServerId(): number {
  return SERVER_IDS + randomInt(SERVER_ID_COUNT);
}

/** Every write is logged with a GTID, and nothing is replicated before the agent has read the relay log. */
function loggingOptions(
  { dialect, data }: MysqlHost,
  { binlog }: ServerPaths,
  relay: string,
): Variables {
  return {
    log_bin: binlog,
    [dialect.term("log_replica_updates")]: 1,
    [dialect.term("skip_replica_start")]: 1,
    relay_log: `${data}/${relay}`,
    relay_log_index: `${data}/${relay}.index`,
    relay_log_recovery: 0,
    ...(dialect.name === "MySQL" && { gtid_mode: "ON", enforce_gtid_consistency: "ON" }),
  };
}

function pinnedOptions(host: MysqlHost, facts: Launch, options: Options, id: string): Variables {
  const { dialect, data, workDirectory } = host;
  const { [dialect.readOnlyDefault]: readOnlyDefault, ...standby } = standbyVariables(
    dialect,
    facts.serverId,
  );
  const neverExpires =
    facts.binlog.endsWith(OWN_BINLOG) && options["binlog_expire_logs_seconds"] === "0";
  return {
    ...(facts.bindAddress === "*" && { bind_address: "*" }),
    ...(neverExpires && { binlog_expire_logs_seconds: BINLOG_SECONDS }),
    ...(PURGE_WITHOUT_REPLICAS in options && { [PURGE_WITHOUT_REPLICAS]: 0 }),
    datadir: data,
    log_error: facts.log,
    init_file: `${workDirectory}/${INIT_FILE}`,
    server_id: facts.serverId,
    // The primary learns from this which copy it is talking to.
    report_user: id,
    skip_networking: 0,
    max_relay_log_size: "16M",
    ...loggingOptions(host, facts, RELAY_LOG),
    ...durableVariables(dialect),
    ...waitingVariables(dialect),
    ...standby,
    event_scheduler: "OFF",
    transaction_read_only: readOnlyDefault!,
    [replicaSide(dialect)]: 0,
  };
}

/**
 * A server that finds its source in `master.info` discards the relay log when it starts replicating. So that file is
 * removed before every start, and is kept where neither a start by hand nor a backup tool looks for it.
 */
function prepareMariadb({ owner, workDirectory }: MysqlHost, discardsTail: boolean): string[] {
  const directory = `${workDirectory}/replica-state`;
  owner.act(() => {
    rmSync(directory, { recursive: true, force: true });
    mkdirSync(directory, { recursive: true, mode: 0o700 });
  });
  return asArguments({
    master_info_file: `${directory}/master.info`,
    relay_log_info_file: `${directory}/relay-log.info`,
    ...(discardsTail && { init_rpl_role: "SLAVE" }),
  });
}

/** Variables that were set with SET PERSIST would override the command line. */
function prepareMysql({ owner, data }: MysqlHost, pinned: Variables): string[] {
  owner.act(() => guardRelayLog(data));
  const random = randomBytes(10)
    .toString("hex")
    .replace(/(.{4})(.{4})/, "-$1-$2-");
  owner.store(`${data}/auto.cnf`, `[auto]\nserver-uuid=${SERVER_PREFIX}${random}`);
  const path = `${data}/mysqld-auto.cnf`;
  const legacy = (name: string): string =>
    name.replace("replica", "slave").replace("source", "master");
  const names = ["read_only", ...Object.keys(pinned).flatMap((name) => [name, legacy(name)])];
  const without = (name: string, value: unknown): unknown =>
    names.includes(name) ? undefined : value;
  if (existsSync(path)) owner.edit(path, (text) => JSON.stringify(JSON.parse(text, without)));
  return [];
}

/** Leaves the warning about a guard that is missing to the monitors. */
export async function refreshGuard(host: MysqlHost, paths: ServerPaths): Promise<void> {
  const warning = await guardManualStarts(host, {
    ...loggingOptions(host, paths, MANUAL_RELAY_LOG),
    ...host.dialect.standbyVariables(newServerId()),
  });
  host.files.forget("guard-tried");
  host.files.remember("guard-warning", warning);
}

/** The server's own output. AppArmor and SELinux would not let it inherit a file in the agent's runtime directory. */
export function outputFile({ workDirectory }: MysqlHost): string {
  return `${workDirectory}/output`;
}

async function chooseLog(host: MysqlHost, options: Options): Promise<string> {
  const configured = configuredLog(host.data, options);
  if (configured !== undefined) return configured;
  const isUsable = await succeeds(async () => {
    await provideDirectory(host, LOG_DIRECTORY);
    await host.owner.run(["test", "-w", LOG_DIRECTORY]);
  });
  return `${isUsable ? LOG_DIRECTORY : host.data}/paceline-${host.settings.resource}.log`;
}
