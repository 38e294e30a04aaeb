import { errorText } from "../../core/error-text.ts";
import type { Millis } from "../../core/units.ts";
import type { ServerState, StandbyState } from "../../replication/replication-steps.ts";
import { uptimeCentiseconds } from "../common/runtime-files.ts";
import type { PostgresqlHost, Rows } from "./postgresql-host.ts";
import type { SqlSession } from "./sql-session.ts";
import { bytesOf } from "./wal-position.ts";

export interface StandbyFacts extends StandbyState {
  /** It has neither a WAL receiver nor a primary_conninfo. */
  readonly isDetached: boolean;
  readonly isPaused: boolean;
  /** Known only while it is idle. */
  readonly startupPid: number;
  /** 0 if unknown, as after a restart. */
  readonly receivedBytes: bigint;
  readonly segmentSize: bigint;
}

export interface PrimaryFacts {
  readonly slotCount: number;
  readonly standbyNames: string;
  /** Application names. */
  readonly currentReplicas: readonly string[];
}

/** The views pg_stat_replication and pg_stat_activity read pg_authid, and would wait for a lock on it. */
export const WAL_SENDERS = `(SELECT a.application_name, a.usesysid, w.state, w.flush_lsn, w.sync_priority
  FROM pg_stat_get_wal_senders() w JOIN pg_stat_get_activity(NULL) a USING (pid)) senders`;

/** The receiver is read first: once it is gone, the received position is final. */
const STANDBY_QUERIES = [
  `SELECT coalesce(max(CASE WHEN status = 'streaming' AND last_msg_receipt_time > now() - interval '10s'
      THEN 'streaming' ELSE 'connecting' END), 'none'),
    greatest(max(latest_end_lsn - pg_last_wal_replay_lsn()), 0) FROM pg_stat_wal_receiver`,
  `SELECT coalesce(max(pid), 0) FROM pg_stat_activity
    WHERE backend_type = 'startup' AND wait_event = 'RecoveryRetrieveRetryInterval'`,
  `SELECT pg_is_in_recovery(), current_setting('primary_conninfo') = '',
    coalesce(pg_last_wal_receive_lsn() - '0/0', 0), coalesce(pg_last_wal_replay_lsn() - '0/0', 0),
    CASE WHEN pg_is_in_recovery() THEN pg_is_wal_replay_paused() ELSE false END,
    pg_size_bytes(current_setting('wal_segment_size'))`,
  "IDENTIFY_SYSTEM",
];

const PRIMARY_QUERY = `SELECT ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::int
    || ':' || (pg_current_wal_flush_lsn() - '0/0'),
  (SELECT count(*) FROM pg_replication_slots WHERE starts_with(slot_name, 'paceline_') AND wal_status <> 'lost'),
  current_setting('synchronous_standby_names')`;

const SAMPLE_CENTISECONDS = 300;

/** Queries the local server during one call, and keeps the details of the last observation. */
export class ServerObserver {
  readonly host: PostgresqlHost;
  standby: StandbyFacts | undefined;
  primary: PrimaryFacts | undefined;
  readonly session: SqlSession;

  constructor(host: PostgresqlHost, session: SqlSession) {
    this.host = host;
    this.session = session;
  }

  sql(statements: readonly string[], timeoutMs?: Millis): Promise<Rows> {
    return this.session.query(this.host, statements, timeoutMs);
  }

  /** False also on an error. */
  holds(condition: string): Promise<boolean> {
    return this.sql([`SELECT ${condition}`]).then(
      (rows) => rows[0]?.[0] === "t",
      () => false,
    );
  }

  async observe(): Promise<ServerState> {
    const { host } = this;
    this.standby = undefined;
    this.primary = undefined;
    const server = host.postmaster();
    if (server === undefined) return { state: "down" };
    const { port, status } = server;
    const isStandby = host.dataHas("standby.signal");
    const isStarting = isStandby && status !== "ready" && !host.files.has("up");
    if (isStarting || host.files.livePid("job") !== undefined) return { state: "starting", port };
    try {
      if (isStandby) this.standby = await this.#observeStandby();
      return { ...(this.standby ?? (await this.#observePrimary())), port };
    } catch (error) {
      return { state: "unanswered", error: errorText(error), port };
    }
  }

  async #observeStandby(): Promise<StandbyFacts | undefined> {
    const [[receiver, lag] = [], [startup] = [], recovery = [], [, timeline] = []] =
      await this.sql(STANDBY_QUERIES);
    const [inRecovery, hasNoSource, received, replayed, paused, segmentSize] = recovery;
    if (inRecovery !== "t") return undefined;
    return {
      state: "standby",
      position: `${timeline}:${replayed}`,
      isStreaming: receiver === "streaming",
      isIdle: startup !== "0",
      lagBytes: Number(lag),
      isDetached: hasNoSource === "t" && receiver === "none",
      isPaused: paused === "t",
      startupPid: Number(startup),
      receivedBytes: BigInt(received!),
      segmentSize: BigInt(segmentSize!),
    };
  }

  /** A replica counts as current if it has flushed the WAL that existed 3 to 6 seconds ago. */
  async #observePrimary(): Promise<ServerState> {
    const { files } = this.host;
    const [taken = "0", older = "0", newer = "0"] = files.recall("sample")?.split(" ") ?? [];
    const [[position = "", slots, standbyNames = ""] = [], ...replicas] = await this.sql([
      PRIMARY_QUERY,
      `SELECT application_name FROM pg_stat_replication
        WHERE usename = 'paceline' AND state = 'streaming' AND flush_lsn - '0/0' >= ${BigInt(older)}`,
    ]);
    const now = uptimeCentiseconds();
    if (now - Number(taken) >= SAMPLE_CENTISECONDS)
      files.remember("sample", `${now} ${newer} ${bytesOf(position)}`);
    this.primary = { slotCount: Number(slots), standbyNames, currentReplicas: replicas.flat() };
    return { state: "primary", position, hasCurrentReplica: replicas.length > 0 };
  }
}
