/* Promotion and demotion. */
import type { Millis } from "../../core/units.ts";
import { within } from "../step-procedure.ts";
import type { RedisInstance } from "./redis-instance.ts";
import { noteHistory, notePosition, type OwnPosition } from "./redis-position.ts";
import { admitReplicas, publishPrimary, revokeOthers } from "./redis-primary.ts";
import { HISTORIES_MAX } from "./redis-record.ts";
import { actAsReplica, type Candidacy, loadAsReplica, vote } from "./redis-replica.ts";
import { type RedisProcedure, SILENT_SECONDS, step } from "./redis-steps.ts";

const ELECTION_MS: Millis = 10_000;

/** Returns the reason for a refusal. */
export function* promote(db: RedisInstance): RedisProcedure<string | undefined> {
  let candidacy: Candidacy | undefined;
  const isElected = (): boolean => candidacy?.elected.includes(db.settings.self) === true;
  yield* within(ELECTION_MS, function* () {
    if (!(yield* db.observe()) || db.server.upstream === undefined) return true;
    candidacy = (yield* loadAsReplica(db)) ? yield* vote(db) : undefined;
    return isElected();
  });
  const { observation } = db;
  if (observation.state !== "up")
    return `Redis does not answer${"reason" in observation ? `: ${observation.reason}` : ""}`;
  if (observation.upstream === undefined) return undefined;
  if (candidacy === undefined || !isElected()) {
    const obstacle = candidacy?.obstacle?.split(" | ")[0];
    return `this copy may lack confirmed writes${obstacle ? `: ${obstacle}` : ""}`;
  }
  if (yield* becomePrimary(db, candidacy.position)) return undefined;
  if (yield* db.observe()) yield* becomeReplica(db);
  yield* db.withdraw();
  return "the promotion could not be recorded in the cluster";
}

function* becomePrimary(db: RedisInstance, position: OwnPosition): RedisProcedure<boolean> {
  // After a full synchronization, the files hold the previous data until they are rewritten.
  yield* within(db.settings.timeoutMs / 3, function* () {
    return !db.server.files.isRewriting || !(yield* db.observe());
  });
  yield* notePosition(db, position);
  if (!(yield* revokeOthers(db))) return false;
  yield* step("remember", "promoted");
  yield* step("remember", "unrecorded");
  if (!(yield* step("promote")) || !(yield* db.observe())) return false;
  yield* publishPrimary(db);
  const histories = [db.server.history, ...db.record.histories].slice(0, HISTORIES_MAX);
  if (!(yield* admitReplicas(db, histories))) return false;
  yield* noteHistory(db);
  return true;
}

/** Returns false if the server has to be stopped instead. */
export function* demote(db: RedisInstance): RedisProcedure<boolean> {
  if (!(yield* db.observe())) return false;
  if (db.server.upstream === undefined) yield* drainWrites(db);
  if (!(yield* becomeReplica(db))) return false;
  yield* db.withdraw();
  yield* actAsReplica(db);
  return true;
}

/** Holds new writes until the connected replicas have all earlier ones, so that any of them can take over. */
function* drainWrites(db: RedisInstance): RedisProcedure {
  yield* step("pauseWrites", db.settings.timeoutMs);
  yield* within(SILENT_SECONDS * 1_000, function* () {
    if (!(yield* db.observe())) return true;
    return db.server.acknowledged.every((each) => each === db.server.offset);
  });
}

function* becomeReplica(db: RedisInstance): RedisProcedure<boolean> {
  const wasPrimary = db.server.upstream === undefined;
  yield* step("detach");
  // On an old connection, WAIT could later confirm a write that a new primary has discarded.
  if (wasPrimary && !(yield* step("closeClients"))) return false;
  if (!(yield* revokeOthers(db)) || !db.isDetached || db.server.isLoading) return false;
  yield* step("forget", "promoted");
  return true;
}
