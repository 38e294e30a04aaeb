/*
 * While a node was absent, the cluster may have assigned the number of a timeline that was begun by hand there. Its
 * position then looks like any other. So a copy that the record does not name is compared with one that it does.
 */
import type { DatabaseInstance } from "./database-instance.ts";
import { declareFork, holdForeignTimeline } from "./forked-copy.ts";
import { canVote, holderOf, type Peer } from "./replica-group.ts";
import { ensurePassword } from "./replication-password.ts";
import { type OriginCheck, type Procedure, step } from "./replication-steps.ts";

export function* noteChecked(db: DatabaseInstance, timeline: number): Procedure {
  if (db.label === undefined || timeline <= highestChecked(db)) return;
  yield* step("markChecked", db.label.copy, timeline);
  db.label = { ...db.label, checkedTimeline: timeline };
}

/** A copy that is too far behind for a comparison may catch up from the archive. */
export function* mayFollow(db: DatabaseInstance, primary: Peer): Procedure<boolean> {
  if (isChecked(db)) return true;
  const check = yield* compareWith(db, primary);
  if (check.kind === "unreachable")
    db.tell({ replication: "state=disconnected", problem: check.problem });
  return check.kind === "same" || check.kind === "unproven";
}

/** Makes up for a comparison that was not possible before the standby attached, or that release 0.3 did not make. */
export function* mayKeepFollowing(db: DatabaseInstance): Procedure<boolean> {
  if (!isChecked(db))
    return (yield* compareWith(db, holderOf(db.group, db.record.primary))).kind !== "forked";
  yield* noteChecked(db, db.record.timeline);
  return true;
}

/** For a detached standby. No election needs the vote of a copy that fails the comparison. */
export function* mayVote(db: DatabaseInstance): Procedure<boolean> {
  if (yield* holdForeignTimeline(db)) return false;
  if (isChecked(db)) return true;
  const recorded = [...db.record.members, db.record.primary].map((each) =>
    holderOf(db.group, each),
  );
  for (const source of (yield* ensurePassword(db)) ? recorded.filter(canVote) : []) {
    const { kind } = yield* compareWith(db, source);
    if (kind === "same" || kind === "forked") return kind === "same";
  }
  db.isStuck = true;
  db.tell({ phase: "standby" });
  db.warn(
    "this copy is not promoted, because its timeline could not be compared with that of a recorded copy | bring the last primary or another replica back",
  );
  return false;
}

export function isChecked(db: DatabaseInstance): boolean {
  return (
    db.isMember || db.isRecordedPrimary || db.engine.timelineOf(db.position!) <= highestChecked(db)
  );
}

function highestChecked({ label }: DatabaseInstance): number {
  return Math.max(label?.timeline ?? 0, label?.checkedTimeline ?? 0);
}

function* compareWith(db: DatabaseInstance, source: Peer): Procedure<OriginCheck> {
  const position = db.position!;
  const check = yield* step("checkOrigin", source, position);
  if (check.kind === "same") yield* noteChecked(db, db.engine.timelineOf(position));
  if (check.kind === "forked") yield* declareFork(db);
  return check;
}
