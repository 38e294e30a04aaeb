/* The lines that paceline keeps in the server's configuration files. */
import { existsSync, statSync } from "node:fs";
import { isIPv4 } from "node:net";
import { dirname } from "node:path";
import type { Peer } from "../../replication/replica-group.ts";
import { readText } from "../common/runtime-files.ts";
import type { PostgresqlHost } from "./postgresql-host.ts";
import { standbyNames } from "./replication-names.ts";

const MARK = "# managed by paceline";
const LAST_LINE = `include 'paceline.conf' ${MARK}`;

/**
 * The settings of the current role are in the runtime directory, so they end with the boot and can be changed on a
 * full disk. Without them, a server that is started by hand confirms no commit.
 */
function requiredSettings(host: PostgresqlHost): readonly string[] {
  return [
    "hot_standby = on",
    "wal_log_hints = on",
    "full_page_writes = on",
    "fsync = on",
    "restart_after_crash = off",
    "synchronous_commit = on",
    `synchronous_standby_names = '${standbyNames([])}'`,
    "primary_conninfo = ''",
    "primary_slot_name = ''",
    "restore_command = ''",
    "recovery_target_timeline = 'latest'",
    "recovery_min_apply_delay = 0",
    "wal_retrieve_retry_interval = 1s",
    "wal_receiver_timeout = 10s",
    `max_slot_wal_keep_size = '${host.parameter("max_retained_wal") ?? "8GB"}'`,
    `include_if_exists = '${host.files.path("role.conf")}'`,
  ];
}

export function setRole(host: PostgresqlHost, tag: string, ...settings: readonly string[]): void {
  host.call.guard();
  host.files.share("role.conf", [`# ${tag}`, ...settings].join("\n"));
  host.reload();
}

export function hasRole({ files }: PostgresqlHost, tag: string): boolean {
  return files.recall("role.conf") === `# ${tag}`;
}

export async function writeSettings(host: PostgresqlHost, peers: readonly Peer[]): Promise<void> {
  const { owner, config } = host;
  const directory = dirname(config);
  // A copy of a Debian database has no configuration files.
  if (!existsSync(config) && directory === host.data) {
    owner.store(`${directory}/pg_hba.conf`, "local all all peer");
    owner.touch(`${directory}/pg_ident.conf`);
    owner.touch(config);
  }
  const own = usersLines(host, config);
  owner.store(
    `${directory}/paceline-defaults.conf`,
    `${MARK}\nlisten_addresses = '*'\nwal_keep_size = 128MB`,
  );
  owner.store(`${directory}/paceline.conf`, [MARK, ...requiredSettings(host)].join("\n"));
  owner.store(config, `include 'paceline-defaults.conf' ${MARK}\n${own}\n${LAST_LINE}`);
  removeOverrides(host);
  await admitPeers(host, peers);
}

/** Follows changes of the node list, and restores our lines after a file was replaced. */
export async function refreshSettings(host: PostgresqlHost, peers: readonly Peer[]): Promise<void> {
  const [addresses, accessFile = ""] = host.files.lines("access");
  // Tools such as rsync preserve the modification time, but cannot set the change time.
  const changedAt = (path: string) => statSync(path, { throwIfNoEntry: false })?.ctimeMs;
  const writtenAt = changedAt(host.files.path("access")) ?? 0;
  const includes = ["paceline-defaults.conf", "paceline.conf"].map(
    (name) => `${dirname(host.config)}/${name}`,
  );
  const watched = [accessFile, host.config, ...includes, `${host.data}/postgresql.auto.conf`];
  const isIntact =
    addresses === addressList(peers) &&
    watched.every((path) => (changedAt(path) ?? 0) <= writtenAt) &&
    includes.every((path) => existsSync(path)) &&
    readText(host.config)?.trimEnd().endsWith(LAST_LINE);
  if (isIntact) return;
  await writeSettings(host, peers);
  host.reload();
}

function usersLines({ owner }: PostgresqlHost, path: string): string {
  return owner
    .read(path)
    .split("\n")
    .filter((line) => !line.endsWith(MARK))
    .join("\n");
}

/** ALTER SYSTEM takes precedence over every include file. */
function removeOverrides(host: PostgresqlHost): void {
  const path = `${host.data}/postgresql.auto.conf`;
  if (!existsSync(path)) return;
  const names = requiredSettings(host).map((line) => line.split(" ")[0]);
  const override = new RegExp(`^\\s*(${names.join("|")})[\\s=]`, "i");
  const lines = host.owner.read(path).split("\n");
  host.owner.store(path, lines.filter((line) => !override.test(line)).join("\n"));
}

async function admitPeers(host: PostgresqlHost, peers: readonly Peer[]): Promise<void> {
  const lines = peers
    .flatMap(({ addresses }) => addresses)
    .map((each) => `host postgres,replication paceline ${asNetwork(each)} scram-sha-256 ${MARK}`);
  const path = await host.configured("hba_file");
  host.owner.store(path, [...lines, usersLines(host, path)].join("\n"));
  // The time of this file counts too.
  host.files.forget("access");
  host.files.remember("access", `${addressList(peers)}\n${path}`);
}

function asNetwork(address: string): string {
  if (address.includes(":")) return `${address.replace(/%.*/, "")}/128`;
  return isIPv4(address) ? `${address}/32` : address;
}

function addressList(peers: readonly Peer[]): string {
  return peers.map(({ addresses }) => `,${addresses.join(",")}`).join("");
}
