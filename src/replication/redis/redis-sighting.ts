/*
 * The last state in which the agent saw the server as a replica under its control. After a restart, it shows whether
 * the files have writes that the agent has not seen. The note cannot: it changes only once the files are those of the primary's history.
 */
import type { Millis } from "../../core/units.ts";
import { BLANK } from "../database-record.ts";
import type { RedisInstance } from "./redis-instance.ts";
import type { PositionNote } from "./redis-note.ts";
import { type HistoryId, isReplicationUser, latestHistory, type RunId } from "./redis-record.ts";
import { type RedisProcedure, step } from "./redis-steps.ts";

/** Written `RUN RECORDED OWN FROZEN-AT`. */
export interface Sighting {
  readonly run: RunId;
  /** The latest history of the record. */
  readonly recorded: HistoryId;
  /** The server's replication ID. */
  readonly own?: HistoryId;
  /**
   * The last change of an append-only file that only a promotion by hand could change again. It is kept only for a server
   * without a backlog, whose snapshots have no replication ID.
   */
  readonly frozenAt?: Millis;
}

export function* noteSighting(db: RedisInstance): RedisProcedure {
  const { upstream, hasBacklog, files } = db.server;
  if (!db.isDetached && !isReplicationUser(upstream?.user ?? "")) return;
  const isFrozen = db.isDetached && !hasBacklog && files.isAppendOnly && !files.isRewriting;
  yield* write(db, isFrozen ? yield* step("appendFileChangedAt") : undefined);
}

/** Call this before the agent attaches or promotes the server. */
export function* expectWrites(db: RedisInstance): RedisProcedure {
  yield* write(db, undefined);
}

function* write({ server, record }: RedisInstance, frozenAt: Millis | undefined): RedisProcedure {
  const text = [server.run, latestHistory(record), server.history, frozenAt ?? BLANK].join(" ");
  if ((yield* step("readSighting")) !== text) yield* step("writeSighting", text);
}

/** Release 0.4 wrote no sightings, so its note stands in. */
export function* readSighting(note: PositionNote): RedisProcedure<Sighting> {
  const [run = "", recorded = "", own = "", frozenAt] = (yield* step("readSighting")).split(" ");
  if (frozenAt === undefined) return { run: note.runs[0] ?? "", recorded: note.history ?? "" };
  return { run, recorded, own, ...(frozenAt !== BLANK && { frozenAt: Number(frozenAt) }) };
}
