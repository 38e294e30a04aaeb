/*
 * Rule 7. A server that an operator has promoted, or pointed at another primary, can have confirmed writes that the
 * record does not cover. A file beside the data says so, until the record names the history of those writes.
 */
import { BLANK, unlessBlank } from "../database-record.ts";
import type { RedisInstance } from "./redis-instance.ts";
import { readNote } from "./redis-note.ts";
import { type HistoryId, isReplicationUser } from "./redis-record.ts";
import { noteSighting, readSighting } from "./redis-sighting.ts";
import { type Fork, isMarked, type RedisProcedure, type RedisServer, step } from "./redis-steps.ts";

/** Written `STANDING HISTORY FORK-HISTORY FORK-OFFSET`. */
export interface Divergence {
  readonly standing: "promoted" | "redirected";
  readonly history: HistoryId;
  readonly fork: Fork | undefined;
}

/**
 * Call this before the server is detached, which destroys the evidence. Returns false if it cannot be noted.
 * agents/lib/bash/redis-note does the same for a stop.
 */
export function* noteDivergence(db: RedisInstance): RedisProcedure<boolean> {
  const found = db.isDetached ? yield* savedDivergence(db) : runningDivergence(db.server);
  if (found !== undefined && !(yield* keepDivergence(db, found))) return false;
  yield* noteSighting(db);
  return true;
}

function* keepDivergence(db: RedisInstance, found: Divergence): RedisProcedure<boolean> {
  if (db.record.histories.includes(found.history)) return true;
  if ((yield* isMarked("unrecorded")) || (yield* step("readDivergence")) !== "") return true;
  const fields = [found.standing, found.history, found.fork?.history, found.fork?.offset];
  return yield* step("writeDivergence", fields.map((each) => each ?? BLANK).join(" "));
}

function runningDivergence(server: RedisServer): Divergence | undefined {
  const { history, offset, fork, upstream, hasBacklog, keys } = server;
  if (upstream !== undefined && (isReplicationUser(upstream.user) || !hasBacklog)) return undefined;
  const hasWrites = hasBacklog ? offset !== fork?.offset : keys > 0;
  return hasWrites ? { standing: upstream ? "redirected" : "promoted", history, fork } : undefined;
}

/** A server that ended before a monitor saw it, as in maintenance, may have left its own writes in its files. */
function* savedDivergence(db: RedisInstance): RedisProcedure<Divergence | undefined> {
  const note = yield* readNote(db);
  const { run, recorded, own, frozenAt } = yield* readSighting(note);
  // A note with an offset is from a stop or a promotion by the agent.
  const isEndKnown = note.runs[0] === run && note.offset !== undefined;
  // If the record has forgotten the history of that time, it may have forgotten that of the snapshot too.
  if (run === db.server.run || isEndKnown || !db.record.histories.includes(recorded))
    return undefined;
  const history = yield* step("historySavedUnseen");
  if (history !== undefined && history !== own)
    return { standing: "promoted", history, fork: undefined };
  if (frozenAt === undefined || (yield* step("appendFileChangedAt")) <= frozenAt) return undefined;
  // Those writes have no history. The run ID stands in for one, because no server has it.
  return { standing: "promoted", history: run, fork: undefined };
}

/** Undefined unless the copy must be kept. Without a record, the first election compares all copies anyway. */
export function* findDivergence({ record }: RedisInstance): RedisProcedure<Divergence | undefined> {
  const text = yield* step("readDivergence");
  if (text === "") return undefined;
  const [standing, history = "", base, offset] = text.split(" ").map(unlessBlank);
  if (record.serial === 0 || record.histories.includes(history)) {
    yield* step("writeDivergence", "");
    return undefined;
  }
  return {
    standing: standing === "promoted" ? "promoted" : "redirected",
    history,
    fork: base === undefined ? undefined : { history: base, offset: Number(offset) },
  };
}
