/*
 * Acknowledged commits may exist only in a replica's relay log, and a change of the source discards that. So the log
 * is applied first.
 */

import { basename } from "node:path";
import type { Millis } from "../../../core/units.ts";
import { readText, rmSync } from "../../common/as-owner.ts";
import { holdsWithin } from "../../common/driver-attempts.ts";
import { isOwnUser, SHARED_USER } from "../accounts/replication-accounts.ts";
import { hasGtid, parseGtids } from "../gtids/mariadb-gtids.ts";
import { isSubset } from "../gtids/mysql-gtids.ts";
import { ownLabel } from "../host/mysql-copy-label.ts";
import { relayFilesIn } from "../host/relay-events.ts";
import { RELAY_LOG } from "../host/server-options.ts";
import { endClientSessions, endSessions, listSessions } from "../server/client-sessions.ts";
import type { LocalServer } from "../server/local-server.ts";
import { literal } from "../sql/mysql-sql-session.ts";
import { forgetReceived, noteRelayEnd } from "./received-history.ts";
import { findUnapplied } from "./relay-log.ts";
import { type ReplicaStatus, readReplicaStatus } from "./replica-status.ts";

/** Stopping a thread may wait for the rollback of a large transaction. */
export const STOP_MS: Millis = 20_000;
const DRAIN_MS: Millis = 1_000;
const KILL_MS: Millis = 2_000;
const RETRY_MS: Millis = 10_000;
/** The user of a source that exists only so that MariaDB reads its relay log. */
const NO_USER = "paceline_none";
/** MySQL's coordinator and workers, while the receiver is stopped. */
const IS_APPLIER = "user = 'system user'";
const IS_MARIADB_APPLIER =
  "command = 'Slave_SQL' OR (command = 'Slave_worker' AND state NOT LIKE 'Waiting for work%')";
/** While this runtime file exists, the applier's error is the agent's doing. */
export const INTERRUPTED = "server-interrupted";
const IS_BUSY_APPLIER = `${IS_APPLIER} AND state NOT RLIKE 'has read all relay log|an event from Coordinator'`;

export async function statusOf(server: LocalServer): Promise<ReplicaStatus | undefined> {
  return await readReplicaStatus(await server.session());
}

/**
 * Leaves the server without a source and a relay log. Returns false if transactions are still to be applied.
 * Those that were received without an acknowledgement are discarded if the applier has stopped, unless `unconfirmed`
 * is `apply`. With `interrupt`, the applier also gives up its present statement.
 */
export async function releaseSource(
  server: LocalServer,
  unconfirmed: "apply" | "discard" | "interrupt",
): Promise<boolean> {
  const { files } = server.host;
  const status = await statusOf(server);
  if (status !== undefined && status.receiver !== "stopped") {
    files.forget("server-drained");
    await server.sql("STOP REPLICA IO_THREAD", STOP_MS);
  }
  const mayDiscard =
    status?.user === SHARED_USER &&
    (unconfirmed === "interrupt" || (unconfirmed === "discard" && !status.isApplying));
  const drainStep = server.dialect.name === "MariaDB" ? drainMariadb : drainMysql;
  // The rollback of half a transaction may outlast this call, and another drain would apply it again.
  if (!mayDiscard && !files.has("server-drained")) {
    if (!(await holdsWithin(DRAIN_MS, () => drainStep(server)))) return false;
    files.remember("server-drained");
  }
  if (!(await stopApplier(server, mayDiscard))) return false;
  await server.sql("RESET REPLICA ALL", STOP_MS);
  if (server.dialect.name === "MariaDB") removeUnlisted(server);
  files.forget("server-drained", "server-applier", INTERRUPTED);
  forgetReceived(server.host);
  return true;
}

/** Returns false while the applier rolls back. */
async function stopApplier(server: LocalServer, mayBeBusy: boolean): Promise<boolean> {
  const hasStopped = async (): Promise<boolean> => !(await statusOf(server))?.isApplying;
  if (await hasStopped()) return true;
  if (mayBeBusy) server.host.files.remember(INTERRUPTED);
  if (server.dialect.name === "MariaDB") {
    // STOP REPLICA would wait for the end of the statement.
    if (mayBeBusy) {
      await endSessions(server, await listSessions(server, IS_MARIADB_APPLIER));
      return await holdsWithin(KILL_MS, hasStopped);
    }
    await server.sql("STOP REPLICA SQL_THREAD", STOP_MS);
    return true;
  }
  // After half a transaction, STOP REPLICA makes MySQL's coordinator wait a minute for the rest, and ignore KILL.
  const [coordinator, ...workers] = await listSessions(server, `${IS_APPLIER} ORDER BY id`);
  await endSessions(server, coordinator ? [coordinator] : []);
  if (await holdsWithin(KILL_MS, hasStopped)) return true;
  await endSessions(server, workers);
  return await holdsWithin(KILL_MS, hasStopped);
}

/** An applier that has failed would only fill the log. */
function mayStartApplier({ host: { files } }: LocalServer): boolean {
  if (files.has("server-applier") && !files.hasLasted("server-applier", RETRY_MS)) return false;
  files.forget("server-applier");
  files.hasLasted("server-applier", 0);
  return true;
}

/** MariaDB's parallel workers inherit tx_read_only when they start, and do not run init_slave. */
export async function startThreads(server: LocalServer, statement: string): Promise<void> {
  server.host.files.forget(INTERRUPTED);
  const [{ workers = "0" } = {}] =
    server.dialect.name === "MariaDB"
      ? await server.sql("SELECT @@slave_parallel_threads AS workers")
      : [];
  if (workers === "0") return void (await server.sql(statement, STOP_MS));
  await server.sql(
    "SET @newest = (SELECT max(id) FROM information_schema.processlist), GLOBAL tx_read_only = 0",
  );
  try {
    await server.sql(statement, STOP_MS);
    await holdsWithin(1_000, async () => {
      const running = await listSessions(server, "command = 'Slave_worker'");
      return running.length >= Number(workers);
    });
  } finally {
    await server.sql("SET GLOBAL tx_read_only = 1");
    await endClientSessions(server, "id > @newest");
  }
}

async function drainMysql(server: LocalServer): Promise<boolean> {
  const status = await statusOf(server);
  // An adopted server may still have its former source.
  if (status === undefined || !isOwnUser(status.user)) return true;
  // A clone of a replica names that replica's relay log, but does not contain it.
  const isRestored = ownLabel(server.host)?.restoredAfter !== undefined;
  if (isRestored && status.applierError !== "" && status.received === "") return true;
  const hasAll = isSubset(status.received, (await server.histories()).applied);
  if (status.isApplying) {
    if (!hasAll || !status.isIdle) return false;
    // The set may be empty after a start, and the workers may be behind their coordinator.
    return status.received !== "" || (await listSessions(server, IS_BUSY_APPLIER)).length === 0;
  }
  // After a start, an empty set may mean that the relay log has not been read.
  if (hasAll && status.received !== "") return true;
  if (mayStartApplier(server)) await startThreads(server, "START REPLICA SQL_THREAD");
  return false;
}

/** In GTID mode, starting the applier alone would discard the relay log. So it is started at a file position. */
async function drainMariadb(server: LocalServer): Promise<boolean> {
  const status = await statusOf(server);
  // A transaction without any effect may not reach the binary log.
  const [{ position = "" } = {}] = await server.sql("SELECT @@global.gtid_slave_pos AS position");
  const applied = parseGtids(`${(await server.histories()).applied},${position}`);
  const isRunning = status?.isApplying === true && status.delaySeconds === 0;
  if (isRunning && status.user !== NO_USER)
    return parseGtids(status.received).every((each) => hasGtid(applied, each));
  if (isRunning && !status.isIdle) return false;
  if (status?.isApplying && !isRunning) {
    await server.sql("STOP REPLICA SQL_THREAD", STOP_MS);
    return false;
  }
  const files = relayFilesIn(server.host.data);
  const next = server.host.owner.act(() => findUnapplied(files, (gtid) => hasGtid(applied, gtid)));
  if (next === undefined) return true;
  noteRelayEnd(server.host, files);
  if (isRunning || !mayStartApplier(server)) return false;
  const nowhere = status === undefined ? "MASTER_HOST = 'none.invalid', " : "";
  await server.sql(
    `CHANGE MASTER TO ${nowhere}MASTER_USER = '${NO_USER}', MASTER_USE_GTID = no, MASTER_DELAY = 0,
      RELAY_LOG_FILE = ${literal(basename(next.file))}, RELAY_LOG_POS = ${next.offset}`,
  );
  await startThreads(server, "START REPLICA SQL_THREAD");
  return false;
}

/** A power loss may have kept a file out of the index, and a reset then leaves it behind. */
function removeUnlisted(server: LocalServer): void {
  const { data, owner } = server.host;
  const listed = readText(`${data}/${RELAY_LOG}.index`)
    ?.split("\n")
    .map((path) => basename(path));
  for (const path of relayFilesIn(server.host.data))
    if (listed?.includes(basename(path)) === false) owner.act(() => rmSync(path));
}
