/* Elections and promotion (rules 3 and 4). */
import { type DatabaseInstance, SCORE } from "./database-instance.ts";
import { firstMembers } from "./member-choice.ts";
import { actAsPrimary, openEpoch } from "./primary-actions.ts";
import { ensurePassword } from "./replication-password.ts";
import { type Procedure, step, within } from "./replication-steps.ts";
import { mayBeShutDown } from "./shutdown-suspicion.ts";
import { mayVote } from "./timeline-origin.ts";
import { electionObstacle, isHeldForFork, type Vote, winningVote } from "./vote-count.ts";

function* beginElection(db: DatabaseInstance): Procedure<boolean> {
  const hasBegun = (): boolean => db.record.state === "election";
  if (!(yield* db.load()) || db.record.serial === 0) return false;
  if (hasBegun()) return true;
  const epoch = yield* step("randomHex", 8);
  const floor = mayBeShutDown(db.group) && !isHeldForFork(db.group) ? undefined : db.record.floor;
  return (
    (yield* db.change({ state: "election", epoch, floor })) || ((yield* db.load()) && hasBegun())
  );
}

/** No monitor runs before the promotion, so a node whose vote is needed waits here for its recovery. */
export function* joinElection(db: DatabaseInstance): Procedure {
  if (yield* within(3_000, () => beginElection(db))) yield* within(60_000, () => tryToVote(db));
}

/** Returns false if the election should wait for this node. */
function* tryToVote(db: DatabaseInstance): Procedure<boolean> {
  if (["down", "primary"].includes(yield* db.observe())) return true;
  if (!(yield* db.load()) || db.record.state !== "election" || db.label === undefined) return true;
  yield* db.restartIfBlocked();
  const { state } = db.server;
  if (state !== "standby" && state !== "starting") return true;
  db.tell({ phase: "starting" });
  if (state === "standby") yield* step("refreshSettings", db.group.peers);
  if (state === "standby" && (yield* db.detach())) {
    if (yield* mayVote(db)) db.tell({ phase: "voted", score: undefined, readable: undefined });
    yield* db.publish();
    return true;
  }
  // The primary's vote would suffice, but a member's also exposes a primary that was rolled back.
  if (state === "starting" && db.isMember) return false;
  return !(db.isMember || db.isRecordedPrimary) || winningVote(db.group) !== undefined;
}

/** Returns the reason for a refusal. */
export function* standForElection(db: DatabaseInstance): Procedure<string | undefined> {
  const { engine } = db;
  yield* db.awaitStart(30_000);
  if ((yield* db.observe()) === "primary") {
    yield* actAsPrimary(db);
    return db.report.phase === "primary" ? undefined : "another node is the recorded primary";
  }
  if (!(yield* within(5_000, () => beginElection(db))))
    return "the record of the database cannot be changed";
  yield* db.restartIfBlocked();
  const { state } = db.server;
  if (db.label === undefined || state !== "standby" || !(yield* within(30_000, () => db.detach())))
    return "the local server is not ready";
  if (!(yield* mayVote(db))) return "the local timeline may have been begun by hand";
  db.tell({ phase: "voted" });
  const best = yield* within(3_000, function* () {
    return (yield* db.load()) && db.label !== undefined && winningVote(db.group);
  });
  if (!best)
    return electionObstacle(db.group) ?? `a node has not reported its ${engine.logName} position`;
  if (!hasReached(db, best) && !(yield* catchUp(db, best)))
    return `the missing ${engine.logName} could not be fetched from ${best.name}`;
  if (engine.timelineOf(db.position!) !== engine.timelineOf(best.position))
    return "the local server is on an unrecorded timeline";
  return yield* takeOffice(db, best);
}

function hasReached({ engine, server }: DatabaseInstance, best: Vote): boolean {
  return server.state === "standby" && engine.includes(server.position, best.position);
}

/** Streams from the node with the highest vote, for as long as that makes progress. */
function* catchUp(db: DatabaseInstance, best: Vote): Procedure<boolean> {
  if (!(yield* ensurePassword(db)) || !(yield* step("fetchFrom", best))) return false;
  for (;;) {
    const before = db.position;
    const isDone = yield* within(5_000, function* () {
      yield* db.observe();
      return hasReached(db, best);
    });
    if (isDone) return yield* within(10_000, () => db.detach());
    if (db.position === before) return false;
  }
}

function* takeOffice(db: DatabaseInstance, best: Vote): Procedure<string | undefined> {
  const primary = db.own.copy;
  const members = firstMembers(db.group, db.settings, primary, best);
  // The first checkpoint must not remove the log that the others need.
  yield* step("retainLog", db.nodes);
  const epoch = yield* step("randomHex", 8);
  if (!(yield* db.change({ primary, epoch, members: [], floor: undefined })))
    return "the record of the database has changed, or there is no quorum";
  yield* step("remember", "promoted");
  yield* step("promote");
  if (
    (yield* db.observe()) !== "primary" ||
    !(yield* within(5_000, () => openEpoch(db, members)))
  ) {
    yield* db.shutDown("immediate");
    db.tell({ phase: "down" });
    return `the promotion could not be completed; see ${yield* step("logFile")}`;
  }
  db.tell({
    phase: "primary",
    score: SCORE.primary,
    replication: "state=primary",
    readable: "primary",
  });
  return undefined;
}
