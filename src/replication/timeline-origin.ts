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
  yield* step("remember", "checked", `${db.own.copy} ${timeline}`);
}

/** A copy whose log does not overlap with the primary's cannot stream, and is set aside later. */
export function* mayFollow(db: DatabaseInstance, primary: Peer): Procedure<boolean> {
  if (yield* isChecked(db)) return true;
  const check = yield* compareWith(db, primary);
  if (check.kind === "unreachable")
    db.tell({ replication: "state=disconnected", problem: check.problem });
  return check.kind === "same" || check.kind === "unproven";
}

/** For a detached standby. No election needs the vote of a copy that fails the comparison. */
export function* mayVote(db: DatabaseInstance): Procedure<boolean> {
  if (yield* holdForeignTimeline(db)) return false;
  if (yield* isChecked(db)) return true;
  const recorded = [...db.record.members, db.record.primary].map((each) =>
    holderOf(db.group, each),
  );
  for (const source of (yield* ensurePassword(db)) ? recorded.filter(canVote) : []) {
    const { kind } = yield* compareWith(db, source);
    if (kind === "same" || kind === "forked") return kind === "same";
  }
  db.isStuck = true;
  db.tell({ phase: "standby" });
  return false;
}

function* isChecked(db: DatabaseInstance): Procedure<boolean> {
  const own = db.engine.timelineOf(db.position!);
  if (db.isMember || db.isRecordedPrimary || own <= (db.label?.timeline ?? 0)) return true;
  const [copy, timeline] = (yield* step("recall", "checked"))?.split(" ") ?? [];
  return copy === db.own.copy && own <= Number(timeline);
}

function* compareWith(db: DatabaseInstance, source: Peer): Procedure<OriginCheck> {
  const position = db.position!;
  const check = yield* step("checkOrigin", source, position);
  if (check.kind === "same") yield* noteChecked(db, db.engine.timelineOf(position));
  if (check.kind === "forked") yield* declareFork(db);
  return check;
}
