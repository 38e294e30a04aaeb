/*
 * Two resources never share a file or a port, although they may read the same option files. A log or pid file that is
 * taken is replaced by one in the data directory. A socket or port is refused, because clients must know it.
 */
import { existsSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { AgentError } from "../../../model/agents/agent-message.ts";
import { readText } from "../../common/as-owner.ts";
import { canonical } from "../../common/canonical-path.ts";
import { LABEL_FILE, storedLabel } from "../host/mysql-copy-label.ts";
import type { MysqlHost } from "../host/mysql-host.ts";
import { hasUserData, holdsDatabase, namesDirectory } from "../host/other-databases.ts";
import {
  CLAIMS_FILE,
  type Claim,
  type Neighbour,
  otherResources,
  rivalFor,
} from "../host/other-resources.ts";
import { askProgram, isWithin, type Options, OWN_BINLOG, pathsOf } from "../host/server-options.ts";
import { guardedResource } from "./manual-start-guard.ts";
import { claimsOf, copyPortClaims, describeConflict } from "./server-claims.ts";

/** The replacements, by option. Their paths are relative to the data directory. */
const OWN: Readonly<Record<string, Options>> = {
  log_error: { log_error: "stderr" },
  pid_file: { pid_file: "paceline.pid" },
  slow_query_log_file: { slow_query_log_file: "paceline-slow.log" },
  general_log_file: { general_log_file: "paceline-general.log" },
  mysqlx_port: { mysqlx: "OFF" },
  mysqlx_socket: { mysqlx: "OFF" },
};

export interface Purpose {
  readonly generation: string;
  /** No database exists yet, so a refusal takes none down. */
  readonly isNew: boolean;
}

/** Claims the server's files and ports, and returns the options that replace those that are taken. Throws on a conflict. */
export async function claimFiles(
  host: MysqlHost,
  options: Options,
  parameters: Options,
  { generation, isNew }: Purpose,
): Promise<Options> {
  const usual = await usualInstance(host, generation);
  const rivals = (option: string): Neighbour[] => [
    ...otherResources(host),
    ...(usual && !(option in parameters) ? [usual] : []),
  ];
  const rivalOf = (claim: Claim) => rivalFor(claim, rivals(claim.option));
  const own: Record<string, string> = {};
  if (needsOwnBinlog(host, options, rivals("log_bin"))) {
    own["log_bin"] = join(host.data, OWN_BINLOG);
    own["log_bin_index"] = join(host.data, `${OWN_BINLOG}.index`);
  }
  for (const claim of claimsOf(host.data, options))
    if (!(claim.option in parameters) && !isInside(host, claim) && rivalOf(claim))
      Object.assign(own, OWN[claim.option]);
  const claims = claimsOf(host.data, { ...options, ...own });
  // The claims are published first, so that at least one of two resources that start at once sees the other's.
  host.files.share(CLAIMS_FILE, JSON.stringify([...claims, ...copyPortClaims(host)]));
  const contested = [
    { option: "data-directory", value: host.data },
    ...claims.filter((claim) => !isInside(host, claim)),
    ...(isNew ? copyPortClaims(host) : []),
  ];
  for (const claim of contested) {
    const rival = rivalOf(claim);
    // Release 0.4 has accepted a data directory within another.
    if (
      rival === undefined ||
      (claim.value === host.data && rival.data !== host.data && hasRun(host))
    )
      continue;
    host.files.share(CLAIMS_FILE, "[]");
    throw new AgentError(...describeConflict(host, claim, rival));
  }
  return own;
}

function isInside({ data }: MysqlHost, { value }: Claim): boolean {
  return value.startsWith("/") && isWithin(data, value);
}

function hasRun(host: MysqlHost): boolean {
  return storedLabel(host)?.serverId !== undefined;
}

/** The database that the usual option files describe, if it is another one and has not claimed its files itself. */
async function usualInstance(host: MysqlHost, generation: string): Promise<Neighbour | undefined> {
  if (!namesDirectory(host)) return undefined;
  // The files of another engine may not be readable for this program. That resource's own claims still count.
  const answer = await askProgram(host, [host.program]).catch(() => undefined);
  const data = canonical(answer?.options["datadir"] ?? host.data);
  if (answer === undefined || data === host.data) return undefined;
  const started = otherResources(host).find((each) => each.data === data);
  if (started?.claims.some(({ option }) => option === "port")) return undefined;
  const label = storedLabel({ data });
  const guarded = label && guardedResource(answer.optionFiles);
  const claims = claimsOf(data, answer.options);
  const name = started?.name ?? (guarded === host.settings.resource ? undefined : guarded);
  if (name !== undefined) return { name, data, claims };
  // The directory may be a leftover of this very database, whose files must then stay where they are.
  if (hasRun(host) || label?.generation === generation) return undefined;
  if (!holdsDatabase(data) || !(label || hasUserData(data))) return undefined;
  // A database that is not in use may leave its socket and its port to this one.
  const files = claims.filter(({ option }) => !/port|socket/.test(option));
  return { name: `the database in ${data}`, data, claims: files };
}

/** The binary log holds the GTIDs, so a copy keeps the one that it has, unless another resource writes to that. */
function needsOwnBinlog(host: MysqlHost, options: Options, rivals: readonly Neighbour[]): boolean {
  const { data } = host;
  const { binlog, binlogIndex } = pathsOf(host, options);
  const outside = [binlog, binlogIndex].map(canonical).filter((path) => !isWithin(data, path));
  if (outside.length === 0) return false;
  const owner = readText(ownerFile(binlog))?.trim();
  const hasOwn = [".index", ".state"].some((end) => existsSync(join(data, OWN_BINLOG + end)));
  const mayBeInherited =
    namesDirectory(host) || basename(binlog) === OWN_BINLOG || (owner ?? data) !== data;
  if (hasOwn && mayBeInherited) return true;
  if (owner === data || (hasRun(host) && !namesDirectory(host))) return false;
  if (outside.some((value) => rivalFor({ option: "log_bin", value }, rivals))) return true;
  if (owner !== undefined && holdsDatabase(owner)) return true;
  if (hasRun(host)) return false;
  const isUnexplained = namesDirectory(host) && !holdsDatabase(data) && existsSync(binlogIndex);
  return isUnexplained || outside.some((path) => existsSync(join(dirname(path), LABEL_FILE)));
}

function ownerFile(binlog: string): string {
  return `${binlog}.paceline-owner`;
}

/** Unlike a claim, this note protects a binary log outside the data directory while its resource is stopped. */
export function noteBinlogOwner({ data, owner }: MysqlHost, binlog: string): void {
  if (!isWithin(data, canonical(binlog)))
    owner.store(ownerFile(binlog), Buffer.from(data).toString("latin1"));
}
