/* The actions of an agent. Each monitor takes the next step towards the record, so an interrupted call needs no cleanup. */
import type { Millis } from "../core/units.ts";
import { OCF } from "../model/agents/exit-code.ts";
import { type DatabaseInstance, SCORE } from "./database-instance.ts";
import { joinElection, standForElection } from "./election-actions.ts";
import { actAsPrimary } from "./primary-actions.ts";
import { actAsReplica } from "./replica-actions.ts";
import { isMarked, type Procedure, step } from "./replication-steps.ts";
import { electionObstacle } from "./vote-count.ts";

export type DatabaseAction =
  | "start"
  | "monitor"
  | "promote"
  | "demote"
  | "pre-demote"
  | "pre-promote"
  | "post-promote";

export interface ActionResult {
  readonly code: number;
  readonly reason?: string;
}

const SUCCESS: ActionResult = { code: OCF.success };
const UNANSWERED_MS: Millis = 10_000;

export function* runAction(db: DatabaseInstance, action: DatabaseAction): Procedure<ActionResult> {
  switch (action) {
    case "monitor":
      return yield* monitor(db);
    case "promote":
      return yield* promote(db);
    case "demote":
      if (yield* handOver(db)) return SUCCESS;
      return { code: OCF.genericError, reason: "the server's processes do not exit" };
    case "start":
    case "post-promote":
      yield* db.observe();
      // The start of a crashed primary precedes the promotion of its successor, and must not delay it.
      yield* reconcile(db, action === "start" ? 0 : undefined);
      return SUCCESS;
    case "pre-demote":
      if ((yield* isMarked("promoted")) && (yield* db.observe()) === "primary")
        yield* step("prepareShutdown");
      return SUCCESS;
    case "pre-promote":
      yield* joinElection(db);
      return SUCCESS;
  }
}

function* reconcile(db: DatabaseInstance, startWaitMs?: Millis): Procedure {
  const { server } = db;
  if (server.state === "primary") yield* actAsPrimary(db);
  else if (server.state === "unanswered") {
    const problem = `the server does not answer: ${server.error} | see ${yield* step("logFile")}`;
    // The score stays, so that a short stall causes no switchover.
    db.tell({ phase: "starting", replication: "state=disconnected", score: undefined, problem });
    if (yield* isMarked("promoted"))
      db.tell({ replication: "state=primary", score: SCORE.primary });
  } else if (yield* db.load()) yield* actAsReplica(db, startWaitMs);
  else return;
  yield* db.publish();
}

function* monitor(db: DatabaseInstance): Procedure<ActionResult> {
  const state = yield* db.observe();
  const reason = yield* serverFailure(db);
  if (reason !== undefined) {
    // Nothing is published: a lower score would make the DC cancel this monitor and ignore its result.
    yield* step("remember", "failed");
    return { code: (yield* isMarked("promoted")) ? OCF.failedPromoted : OCF.genericError, reason };
  }
  yield* step("forget", "failed");
  yield* reconcile(db);
  const isPromoted = [state, db.server.state].includes("primary") || (yield* isMarked("promoted"));
  return isPromoted ? { code: OCF.runningPromoted } : SUCCESS;
}

function* serverFailure({ server }: DatabaseInstance): Procedure<string | undefined> {
  if (server.state === "down" && (yield* isMarked("up")))
    return `the server has exited; see ${yield* step("logFile")}`;
  if (server.state === "unanswered" && (yield* step("hasLasted", "unanswered", UNANSWERED_MS)))
    return `the server does not answer: ${server.error}`;
  if (server.state === "standby" && (yield* isMarked("promoted")))
    return "the promotion was interrupted";
  return undefined;
}

function* promote(db: DatabaseInstance): Procedure<ActionResult> {
  const refusal = yield* standForElection(db);
  if (refusal !== undefined) db.tell({ score: SCORE.never });
  yield* db.publish();
  return refusal === undefined
    ? SUCCESS
    : { code: OCF.genericError, reason: `not promoted: ${refusal}` };
}

/** Returns false if the server could not be stopped. */
function* handOver(db: DatabaseInstance): Procedure<boolean> {
  const state = yield* db.observe();
  const isDeposed = (yield* db.load()) && db.label !== undefined && !db.isRecordedPrimary;
  if (db.server.state === "primary") {
    // Without a current replica, the end of the log is unconfirmed only if every commit waited for a member.
    const isProtected =
      (yield* step("isLimitedTo", db.record.members)) && !(yield* isMarked("unprotected"));
    yield* step(
      db.server.hasCurrentReplica || !isProtected ? "remember" : "forget",
      "handing-over",
    );
  }
  // The mark lets a new driver continue after the shutdown.
  const needsWholeLog = yield* isMarked("handing-over");
  const mayBePrimary =
    state === "primary" || state === "unanswered" || (state === "down" && needsWholeLog);
  if (!mayBePrimary && !(yield* isMarked("promoted"))) {
    yield* reconcile(db);
    return true;
  }
  if (!(yield* db.shutDown(isDeposed ? "immediate" : "fast"))) return false;
  if (db.isRecordedPrimary && needsWholeLog) yield* raiseFloorToEnd(db);
  yield* step("forget", "handing-over");
  if (db.isRecordedPrimary) yield* returnAsVoter(db);
  yield* db.publish();
  return true;
}

/** A fast shutdown sends the whole log to the replicas. The floor makes the successor prove that it has arrived. */
function* raiseFloorToEnd(db: DatabaseInstance): Procedure {
  const floor = db.record.floor && (yield* step("finalPosition", db.record.timeline));
  if (floor) yield* db.change({ floor, state: "election", epoch: yield* step("randomHex", 8) });
}

/** Waits for the server only if the election needs its vote. */
function* returnAsVoter(db: DatabaseInstance): Procedure {
  yield* step("launch", db.group.peers);
  db.tell({ phase: "starting" });
  if (electionObstacle(db.group) === undefined || !(yield* db.awaitStart(5_000))) return;
  yield* db.observe();
  yield* actAsReplica(db);
}
