/* The next step of a running primary, and the changes of its members (rule 2). */
import { type DatabaseInstance, SCORE } from "./database-instance.ts";
import { type CopyId, type DatabaseRecord, MEMBERS_MAX } from "./database-record.ts";
import { type Confirmers, eligibleMembers, recordedConfirmers } from "./member-choice.ts";
import { checkSpace } from "./replica-actions.ts";
import { loadPassword } from "./replication-password.ts";
import { isMarked, type Procedure, step, within } from "./replication-steps.ts";

const WITHOUT_REPLICA_MS = 2_000;
const REMOVAL_MS = 1_000;

export function* actAsPrimary(db: DatabaseInstance): Procedure {
  const wasPromoted = yield* isMarked("promoted");
  db.tell({ replication: "state=primary", score: wasPromoted ? SCORE.primary : SCORE.never });
  if (!(yield* db.load()) || !(db.isRecordedPrimary || (yield* db.confirm())))
    return db.tell({ phase: "starting" });
  if (db.group.isOutdated) {
    return yield* depose(
      db,
      "after a forced takeover or recovery, another node may have newer data | the cluster demotes this server",
    );
  }
  if (!db.isRecordedPrimary) {
    // A server that was promoted by hand has a timeline that the cluster may assign again.
    if (!wasPromoted && db.label !== undefined) yield* step("voidLabel");
    return yield* depose(
      db,
      `the server runs as a primary, but is not the recorded primary | disable the ${db.engine.name} unit; the cluster demotes this server`,
    );
  }
  yield* step("remember", "promoted");
  db.tell({ phase: "primary", score: SCORE.primary });
  if (!(yield* repairSettings(db))) return;
  yield* step("retainLog", db.nodes);
  if (db.record.state === "open") yield* maintainMembers(db);
  else yield* openEpoch(db, []);
  yield* db.review();
  if (!(yield* checkSpace(db))) db.tell({ score: SCORE.lastResort });
}

/**
 * Rule 2 assumes that commits wait for a member, but an operator's edit can end that. Nobody else is then
 * promotable until `recordFloor` has run again. Returns false while that cannot be recorded.
 */
function* repairSettings(db: DatabaseInstance): Procedure<boolean> {
  const { mode, members } = db.record;
  if (mode === "sync" && members.length > 0 && !(yield* step("isLimitedTo", members))) {
    // The repair destroys the evidence, and must not wait for a quorum.
    yield* step("remember", "unprotected");
  }
  const failure = yield* step("refreshSettings", db.group.peers);
  if (failure !== undefined)
    db.tell({
      problem: `the configuration files cannot be updated: ${failure} | correct the file or its permissions`,
    });
  if (!(yield* isMarked("unprotected"))) return true;
  db.tell({
    problem: `commits may have been confirmed without a replica, because the synchronous setting was overridden${failure ? ` and cannot be restored: ${failure}` : ""} | if this lasts, correct the configuration files; see ${yield* step("logFile")}`,
  });
  if (!(yield* db.change({ floor: undefined }))) return false;
  yield* step("forget", "unprotected");
  return true;
}

function* depose(db: DatabaseInstance, problem: string): Procedure {
  yield* step("allow", []);
  db.tell({ score: SCORE.never, problem });
}

/** Ends the election. `members` apply only on a new timeline, where no commit has been confirmed yet. */
export function* openEpoch(db: DatabaseInstance, members: readonly CopyId[]): Procedure<boolean> {
  if (!(yield* db.load()) || !db.isRecordedPrimary || db.server.state !== "primary") return false;
  const timeline = db.engine.timelineOf(db.server.position);
  let promotion: Partial<DatabaseRecord> = {};
  if (timeline !== db.record.timeline) {
    const password = yield* loadPassword(db);
    if (password === undefined || !(yield* step("admitReplicas", password))) return false;
    const mode = db.settings.durability;
    // Rule 5.
    const floor = members.length > 0 || mode === "async" ? db.engine.startOf(timeline) : undefined;
    promotion = { timeline, members, mode, floor };
  }
  if (!(yield* recordAndAllow(db, { ...promotion, state: "open" }))) return false;
  // A rewind may see the new timeline only after a checkpoint.
  yield* step("checkpoint");
  return true;
}

function mayCommitAlone({ settings, nodes }: DatabaseInstance): boolean {
  return settings.withoutReplica === "continue" || nodes.join() === settings.self;
}

function confirmersOf(db: DatabaseInstance): Confirmers {
  return recordedConfirmers(db.record, mayCommitAlone(db));
}

function* recordAndAllow(
  db: DatabaseInstance,
  fields: Partial<DatabaseRecord>,
): Procedure<boolean> {
  return (yield* db.change(fields)) && (yield* step("allow", confirmersOf(db)));
}

function* maintainMembers(db: DatabaseInstance): Procedure {
  const { members, floor } = db.record;
  const wanted = yield* chooseMembers(db);
  if (wanted.join() !== members.join() || !(yield* step("isAllowed", confirmersOf(db))))
    yield* changeMembers(db, wanted);
  else if (members.length > 0 && floor === undefined) yield* recordFloor(db);
}

function* chooseMembers(db: DatabaseInstance): Procedure<readonly CopyId[]> {
  const needsReplica = db.record.mode === "sync" && !mayCommitAlone(db);
  if (needsReplica) db.tell({ replication: "state=primary commits=confirmed" });
  const current = yield* step("selectCurrent", eligibleMembers(db.group));
  if (current.length > 0) {
    yield* step("forget", "without-replica");
    return current.slice(0, MEMBERS_MAX);
  }
  if (!(yield* step("hasLasted", "without-replica", WITHOUT_REPLICA_MS))) return db.record.members;
  if (!needsReplica) return [];
  db.tell({
    replication: "state=primary commits=blocked",
    problem:
      "commits wait, because no replica can confirm them | bring a replica back, or allow commits on one node with without-replica: continue",
  });
  return db.record.members;
}

function* changeMembers(db: DatabaseInstance, members: readonly CopyId[]): Procedure {
  const isSync = db.record.mode === "sync";
  if (isSync && members.length > 0 && !(yield* retireOthers(db, members))) return;
  const floor = isSync && members.length === 0 ? undefined : db.record.floor;
  // Even unchanged members are stored, which voids an earlier removal whose outcome is unknown.
  yield* recordAndAllow(db, { members, floor });
}

/** True once the leaving members cannot confirm, and the next ones have every commit that those confirmed. */
function* retireOthers(db: DatabaseInstance, next: readonly CopyId[]): Procedure<boolean> {
  const kept = db.record.members.filter((each) => next.includes(each));
  if (kept.length === db.record.members.length) return true;
  return (
    (yield* step("allow", kept)) &&
    (yield* within(REMOVAL_MS, () => step("isEnforced", kept))) &&
    (yield* db.observe()) === "primary" &&
    (yield* within(REMOVAL_MS, () => step("haveFlushed", next, db.position!)))
  );
}

/** The position after a checkpoint includes every commit that no replica has confirmed. */
function* recordFloor(db: DatabaseInstance): Procedure {
  if (!(yield* step("checkpoint", String(db.record.serial)))) return;
  if ((yield* db.observe()) === "primary") yield* db.change({ floor: db.position });
}
