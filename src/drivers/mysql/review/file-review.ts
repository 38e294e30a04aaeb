/* Checks the files of a running server: that no other resource uses them, and that a start by hand is guarded. */

import type { Millis } from "../../../core/units.ts";
import {
  type AgentMessage,
  agentMessage,
  joinMessages,
  type OptionalMessage,
} from "../../../model/agents/agent-message.ts";
import type { Reason } from "../../../model/agents/reasons/reasons.ts";
import type { ServerReview } from "../../../replication/replication-steps.ts";
import { databaseName } from "../../common/database-addresses.ts";
import type { MysqlHost } from "../host/mysql-host.ts";
import { CLAIMS_FILE, type Claim, otherResources, rivalFor } from "../host/other-resources.ts";
import { isWithin, readOptions } from "../host/server-options.ts";
import type { LocalServer } from "../server/local-server.ts";
import { claimsOf, copyPortClaims, describeConflict } from "../server/server-claims.ts";
import { PURGE_WITHOUT_REPLICAS, refreshGuard } from "../server/server-launch.ts";
import { findFull, noteVolumes, type Volumes } from "../server/server-volumes.ts";

const GUARD_RETRY_MS: Millis = 10_000;

export async function reviewFiles(server: LocalServer): Promise<ServerReview> {
  const { host } = server;
  if (!host.files.has("server-files")) await takeOverLaunch(server);
  const warning = joinMessages(await reviewGuard(server), reviewSpace(host));
  return { problem: findConflict(host), warning };
}

export function reviewSpace(host: MysqlHost): OptionalMessage {
  const warn = (reason: Reason, kind: keyof Volumes, effect: string): OptionalMessage => {
    const full = findFull(host, kind);
    return (
      full &&
      agentMessage(reason, `the file system of ${full} is full, so ${effect}`, "free some space")
    );
  };
  return joinMessages(
    warn("TEMPORARY_DISK_FULL", "temporary", "large statements and transactions fail"),
    warn("LOG_DISK_FULL", "logs", "the server's log is incomplete"),
  );
}

/** Adds what a launch by release 0.4 has left out. */
async function takeOverLaunch(server: LocalServer): Promise<void> {
  const { host, launch } = server;
  // The option files may have become invalid since the start.
  const configured = await readOptions(host, launch.parameters).catch(() => ({}));
  const options = {
    ...configured,
    socket: launch.socket,
    port: launch.port,
    log_bin: launch.binlog,
    log_bin_index: launch.binlogIndex,
    log_error: launch.log,
  };
  noteVolumes(host, options);
  host.remember(CLAIMS_FILE, claimsOf(host.data, options));
  if (PURGE_WITHOUT_REPLICAS in options)
    await server.sql(`SET GLOBAL ${PURGE_WITHOUT_REPLICAS} = 0`);
  await refreshGuard(host, launch);
  host.files.remember("server-files");
}

function findConflict(host: MysqlHost): OptionalMessage {
  const known = host.recall<Claim[]>(CLAIMS_FILE) ?? [];
  const claims = [...known.filter(({ option }) => option !== "copy-port"), ...copyPortClaims(host)];
  host.remember(CLAIMS_FILE, claims);
  const others = otherResources(host);
  for (const claim of claims) {
    // The resource that has intruded into this data directory reports that.
    if (claim.value.startsWith("/") && isWithin(host.data, claim.value)) continue;
    const rival = rivalFor(claim, others);
    if (rival === undefined) continue;
    const [reason, text, remedy] = describeConflict(host, claim, rival);
    const restart = `paceline resource restart ${databaseName(host)} --rolling`;
    const isMendedByStart = /_file$|^log_error$|^mysqlx/.test(claim.option);
    return agentMessage(reason, text, isMendedByStart ? restart : remedy);
  }
  return undefined;
}

async function reviewGuard({ host, launch }: LocalServer): Promise<OptionalMessage> {
  if (host.files.recall("guard-warning") && host.files.hasLasted("guard-tried", GUARD_RETRY_MS))
    await refreshGuard(host, launch);
  return host.files.recall("guard-warning") as AgentMessage | undefined;
}
