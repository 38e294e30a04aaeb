/* Promotion and demotion. */
import type { Millis } from "../../core/units.ts";
import { within } from "../step-procedure.ts";
import { noteDivergence } from "./redis-divergence.ts";
import { REDIS_SCORE, type RedisInstance } from "./redis-instance.ts";
import { admitReplicas, revokeOthers } from "./redis-members.ts";
import { noteHistory, notePosition, type OwnPosition } from "./redis-position.ts";
import { isRecordedPrimary } from "./redis-primary.ts";
import { HISTORIES_MAX } from "./redis-record.ts";
import { actAsReplica, type Candidacy, loadAsReplica, vote } from "./redis-replica.ts";
import { isDiverged, reportOf } from "./redis-reports.ts";
import { writeSighting } from "./redis-sighting.ts";
import { isMarked, type RedisProcedure, SILENT_SECONDS, step } from "./redis-steps.ts";

const ELECTION_MS: Millis = 10_000;

/** Returns the reason for a refusal. */
export function* promote(db: RedisInstance): RedisProcedure<string | undefined> {
  let candidacy: Candidacy | undefined;
  const isElected = (): boolean => candidacy?.elected.includes(db.settings.self) === true;
  yield* within(ELECTION_MS, function* () {
    if (!(yield* db.observe())) return true;
    if (
      db.server.upstream === undefined &&
      ((yield* isMarked("promoted")) || !(yield* revertPromotion(db)))
    )
      return true;
    candidacy = (yield* loadAsReplica(db)) ? yield* vote(db) : undefined;
    return isElected();
  });
  const { observation } = db;
  if (observation.state !== "up")
    return `Redis does not answer${"reason" in observation ? `: ${observation.reason}` : ""}`;
  if (observation.upstream === undefined)
    return (yield* isMarked("promoted")) ? undefined : "Redis was promoted by hand";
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
  yield* writeSighting(db, "promoting");
  if (!(yield* revokeOthers(db)) || !(yield* step("openPorts"))) return false;
  yield* step("forget", "writable", "excused", "unreplicated");
  yield* step("remember", "promoted");
  yield* step("remember", "unrecorded");
  if (!(yield* step("promote")) || !(yield* db.observe())) return false;
  const report = { run: db.server.run, phase: "primary" } as const;
  yield* db.publish({ score: REDIS_SCORE.primary, report, replication: "state=primary" });
  // Rule 7: a diverged copy makes its own history a recorded one.
  const adopted = isDiverged(reportOf(db.group, db.settings.self), db.record.histories)
    ? [position.history!]
    : [];
  const histories = [db.server.history, ...adopted, ...db.record.histories].slice(0, HISTORIES_MAX);
  if (!(yield* admitReplicas(db, histories))) return false;
  yield* noteHistory(db);
  yield* writeSighting(db, "replicating");
  return true;
}

/** After `failed`, the server has to be stopped instead. `unrecorded`: the floor may be below its last write. */
export function* demote(db: RedisInstance): RedisProcedure<"done" | "unrecorded" | "failed"> {
  if (!(yield* db.observe())) return "failed";
  let isRecorded = true;
  if (db.server.upstream === undefined) {
    isRecorded = yield* handOver(db);
    // A client that reconnected before the address leaves would never notice that it has gone.
    if ((yield* step("serviceAddress"))?.isHere) yield* step("closePorts");
  }
  if (!(yield* becomeReplica(db))) return "failed";
  yield* db.withdraw();
  yield* actAsReplica(db);
  return isRecorded ? "done" : "unrecorded";
}

/** Makes a server read-only that an operator has promoted. It keeps any writes of its own (rule 7). */
export function* revertPromotion(db: RedisInstance): RedisProcedure<boolean> {
  return (yield* holdWrites(db)) && (yield* noteDivergence(db)) && (yield* becomeReplica(db));
}

function* holdWrites(db: RedisInstance): RedisProcedure<boolean> {
  return (yield* step("pauseWrites", db.settings.timeoutMs)) && (yield* db.observe());
}

/** Waits until the replicas have all writes. The floor keeps those that do not get them from being promoted. */
function* handOver(db: RedisInstance): RedisProcedure<boolean> {
  if (!(yield* holdWrites(db))) return false;
  const end = db.server.offset;
  yield* within(SILENT_SECONDS * 1_000, function* () {
    if (!(yield* db.observe()) || db.server.downstreams.length === 0) return true;
    // A replica that is loading has acknowledged nothing.
    const offsets = db.server.acknowledged.filter((each) => each > 0 || each === end);
    return offsets.length > 0 && offsets.every((each) => each >= end);
  });
  const isLoaded = yield* db.load();
  if (isLoaded || !(yield* isMarked("promoted"))) yield* noteDivergence(db);
  return yield* within(db.settings.timeoutMs / 2, function* () {
    if (!(yield* db.load())) return false;
    // Only pings follow the end.
    return !isRecordedPrimary(db) || (yield* db.change({ ...db.record, end }));
  });
}

function* becomeReplica(db: RedisInstance): RedisProcedure<boolean> {
  if (!(yield* step("stepDown"))) return false;
  if (!(yield* revokeOthers(db)) || !db.isDetached || db.server.isLoading) return false;
  yield* step("forget", "promoted");
  return true;
}
