/*
 * The last state in which the agent had the server under its control. After a restart, it shows whether the files have
 * writes that the agent has not seen. The note cannot: it changes only once the files are those of the primary's history.
 */
import type { Millis } from "../../core/units.ts";
import { BLANK } from "../database-record.ts";
import type { RedisInstance } from "./redis-instance.ts";
import { readNote } from "./redis-note.ts";
import { type HistoryId, isReplicationUser, latestHistory, type RunId } from "./redis-record.ts";
import { type RedisProcedure, step } from "./redis-steps.ts";

/**
 * What the files may come to hold without an operator. Without a backlog, a promoted server saves no replication ID.
 * - `replicating`: any history that the record has.
 * - `promoting`: also one that it does not have yet.
 * - `identified`: the server is detached and has no backlog, but its snapshots have an ID.
 * - A time: the server is detached and has no backlog, and its append-only file last changed then.
 */
export type Expectation = "replicating" | "promoting" | "identified" | Millis;

/** Written `RUN RECORDED OWN EXPECTATION NOTE-AUTHOR`. */
export interface Sighting {
  readonly run: RunId;
  /** The latest history of the record. */
  readonly recorded: HistoryId;
  /** The server's replication ID. */
  readonly own?: HistoryId;
  readonly expectation: Expectation;
}

export function* noteSighting(db: RedisInstance): RedisProcedure {
  if (db.isDetached || isReplicationUser(db.server.upstream?.user ?? ""))
    yield* writeSighting(db, yield* expectationOf(db));
}

function* expectationOf({ server, isDetached }: RedisInstance): RedisProcedure<Expectation> {
  const { hasBacklog, files, offset } = server;
  if (!isDetached || hasBacklog || files.isRewriting) return "replicating";
  if (!files.isAppendOnly) return offset > 0 ? "identified" : "replicating";
  return (yield* step("appendFileChangedAt")) ?? "replicating";
}

/** Call this before the agent attaches or promotes the server. */
export function* writeSighting(db: RedisInstance, expectation: Expectation): RedisProcedure {
  const { server, record } = db;
  const [author = BLANK] = (yield* readNote(db)).runs;
  const text = [server.run, latestHistory(record), server.history, expectation, author].join(" ");
  if ((yield* step("readSighting")) !== text) yield* step("writeSighting", text);
}

/** The sighting of an earlier process, unless the agent has stopped that process. */
export function* findUnseenEnd(db: RedisInstance): RedisProcedure<Sighting | undefined> {
  const { runs, history = "", offset, files } = yield* readNote(db);
  const [author = BLANK] = runs;
  const [run = "", recorded = "", own = "", text = "", knownAuthor] = (yield* step(
    "readSighting",
  )).split(" ");
  // Release 0.4 writes no sightings, so its note stands in. Any other note is from a stop or a promotion.
  if (knownAuthor === undefined || ![BLANK, run, knownAuthor].includes(author)) {
    const isUnseen = runs.length === 1 && author !== db.server.run && offset === undefined;
    return isUnseen ? { run: author, recorded: history, expectation: "replicating" } : undefined;
  }
  if (run === db.server.run || (author === run && files.includes("x"))) return undefined;
  const expectation = /^\d/.test(text) ? Number(text) : (text as Expectation);
  return { run, recorded, own, expectation };
}
