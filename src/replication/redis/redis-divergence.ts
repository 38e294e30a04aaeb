/*
 * Rule 7. A server that an operator has promoted, or pointed at another primary, can have confirmed writes that the
 * record does not cover. A file beside the data says so, until the record names the history of those writes.
 */
import { BLANK, unlessBlank } from "../database-record.ts";
import type { RedisInstance } from "./redis-instance.ts";
import { type HistoryId, isReplicationUser } from "./redis-record.ts";
import { type Fork, isMarked, type RedisProcedure, step } from "./redis-steps.ts";

/** Written `STANDING HISTORY FORK-HISTORY FORK-OFFSET`. */
export interface Divergence {
  readonly standing: "promoted" | "redirected";
  readonly history: HistoryId;
  readonly fork: Fork | undefined;
}

/** Call this before the server is detached, which destroys the evidence. Returns false if it cannot be noted. */
export function* noteDivergence(db: RedisInstance): RedisProcedure<boolean> {
  const { history, offset, fork, upstream, hasBacklog, keys } = db.server;
  const isRedirected = upstream?.host !== undefined && !isReplicationUser(upstream.user);
  if (upstream !== undefined && !(isRedirected && hasBacklog)) return true;
  const hasWrites = hasBacklog ? offset !== fork?.offset : keys > 0;
  if (!hasWrites || db.record.histories.includes(history)) return true;
  if ((yield* isMarked("unrecorded")) || (yield* step("readDivergence")) !== "") return true;
  const fields = [isRedirected ? "redirected" : "promoted", history, fork?.history, fork?.offset];
  return yield* step("writeDivergence", fields.map((each) => each ?? BLANK).join(" "));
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
