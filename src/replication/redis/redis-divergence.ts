/*
 * Rule 7. A server that an operator has promoted, or pointed at another primary, can have confirmed writes that the
 * record does not cover. A file beside the data says so, until the record names the history of those writes.
 */
import { BLANK, unlessBlank } from "../database-record.ts";
import type { RedisInstance } from "./redis-instance.ts";
import { type HistoryId, isReplicationUser } from "./redis-record.ts";
import { findUnseenEnd, noteSighting, type Sighting } from "./redis-sighting.ts";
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
  const ended = db.isDetached ? yield* findUnseenEnd(db) : undefined;
  const isComparable = ended !== undefined && db.record.histories.includes(ended.recorded);
  // The record is stale, or has forgotten the history of that time, and then perhaps that of the files too.
  if (ended && !isComparable && ended.recorded !== BLANK && !(yield* db.confirm())) return false;
  const saved = isComparable ? yield* savedDivergence(ended) : undefined;
  const found = db.isDetached ? saved : runningDivergence(db.server);
  if (found !== undefined && !(yield* keepDivergence(db, found))) return false;
  yield* noteSighting(db);
  return true;
}

function* keepDivergence(db: RedisInstance, found: Divergence): RedisProcedure<boolean> {
  if (db.record.histories.includes(found.history)) return true;
  const isOwnPromotion = (yield* isMarked("promoted")) && (yield* isMarked("unrecorded"));
  if (isOwnPromotion || (yield* step("readDivergence")) !== "") return true;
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
function* savedDivergence({
  run,
  own,
  expectation,
}: Sighting): RedisProcedure<Divergence | undefined> {
  if (expectation === "promoting") return undefined;
  const promotion = (history: HistoryId): Divergence => ({
    standing: "promoted",
    history,
    fork: undefined,
  });
  const saved = yield* step("historySavedUnseen");
  if (saved !== undefined && saved !== BLANK && saved !== own) return promotion(saved);
  const hasWrites =
    typeof expectation === "number"
      ? ((yield* step("appendFileChangedAt")) ?? 0) > expectation &&
        (yield* step("hasUsedAppendFile"))
      : expectation === "identified" && saved === BLANK;
  // Those writes have no history. The run ID stands in for one, because no server has it.
  return hasWrites ? promotion(run) : undefined;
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
