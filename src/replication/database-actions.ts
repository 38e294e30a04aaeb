/* The actions of an agent. Each monitor takes the next step towards the record, so an interrupted call needs no cleanup. */

import type { Millis } from "../core/units.ts";
import { agentMessage } from "../model/agents/agent-message.ts";
import { OCF } from "../model/agents/exit-code.ts";
import type { Position } from "./database-engine.ts";
import { type DatabaseInstance, SCORE } from "./database-instance.ts";
import { joinElection, standForElection } from "./election-actions.ts";
import { actAsPrimary } from "./primary-actions.ts";
import { actAsReplica } from "./replica-actions.ts";
import { holderOf } from "./replica-group.ts";
import { checkSpace } from "./replica-reports.ts";
import {
  isMarked,
  type Procedure,
  step,
  type UnansweredState,
  within,
} from "./replication-steps.ts";
import { launchStandby } from "./undecided-tail.ts";
import { electionObstacle } from "./vote-count.ts";

export type DatabaseAction =
  "start" | "monitor" | "promote" | "demote" | "pre-demote" | "pre-promote" | "post-promote";

export interface ActionResult {
  readonly code: number;
  readonly reason?: string;
}

const SUCCESS: ActionResult = { code: OCF.success };

/** How long a server may fail to answer. A restart does not end a lock, which is in the log. */
const PATIENCE_MS: Readonly<Record<UnansweredState["cause"], Millis>> = {
  hung: 10_000,
  refused: 10_000,
  slow: 30_000,
  locked: Number.POSITIVE_INFINITY,
};

/** How long a demotion tries to record the end of the log. The DC promotes nobody meanwhile. */
const RECORDING_MS = { protected: 5_000, unprotected: 60_000 } as const;

const LOCK_REMEDY = "end the transaction that locks a system catalog on the primary";

export function* runAction(db: DatabaseInstance, action: DatabaseAction): Procedure<ActionResult> {
  if (action === "start" || action === "demote") yield* step("remember", "unpromoted");
  if (action === "start") yield* step("remember", "restarted");
  switch (action) {
    case "monitor":
      return yield* monitor(db);
    case "promote":
      return yield* promote(db);
    case "demote": {
      const reason = yield* handOver(db);
      return reason === undefined ? SUCCESS : { code: OCF.genericError, reason };
    }
    case "start":
    case "post-promote":
      yield* db.observe();
      // The start of a crashed primary precedes the promotion of its successor, and must not delay it.
      yield* reconcile(db, action === "start" ? 0 : undefined);
      return SUCCESS;
    case "pre-demote":
      yield* prepareDemotion(db);
      return SUCCESS;
    case "pre-promote":
      yield* joinElection(db);
      return SUCCESS;
  }
}

function* reconcile(db: DatabaseInstance, startWaitMs?: Millis): Procedure {
  if (db.server.state === "unanswered" && (yield* db.load()) && isVoteNeeded(db))
    yield* db.restartIfBlocked();
  const { server } = db;
  if (server.state === "primary") yield* actAsPrimary(db);
  else if (server.state === "unanswered") yield* reportUnanswered(db, server);
  else if (yield* db.load()) yield* actAsReplica(db, startWaitMs);
  else return;
  if (server.delaysLogins)
    db.report.problem ||= agentMessage(
      "LOCK_WAIT",
      "new connections wait, probably for a lock",
      LOCK_REMEDY,
    );
  yield* db.publish();
}

/** A primary that does not answer reports the phase `starting`, and keeps its replicas. */
function isVoteNeeded({ group, record }: DatabaseInstance): boolean {
  const { phase } = holderOf(group, record.primary);
  return record.state === "election" || !["primary", "starting"].includes(phase);
}

function* reportUnanswered(db: DatabaseInstance, { cause, error }: UnansweredState): Procedure {
  const problem =
    cause === "locked"
      ? agentMessage(
          "LOCK_WAIT",
          "the server does not answer, because its sessions wait for a lock",
          LOCK_REMEDY,
        )
      : agentMessage(
          "SERVER_NOT_ANSWERING",
          `the server does not answer: ${error}`,
          `see ${yield* step("logFile")}`,
        );
  // The score stays, so that a short stall causes no switchover.
  db.tell({ phase: "starting", replication: "state=disconnected", score: undefined, problem });
  yield* checkSpace(db);
  if (yield* isMarked("promoted"))
    db.tell({ replication: "state=primary", score: SCORE.primary, readable: undefined });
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

function* serverFailure(db: DatabaseInstance): Procedure<string | undefined> {
  const { server } = db;
  if (server.state === "down" && (yield* isMarked("up")))
    return `the server has exited; see ${yield* step("logFile")}`;
  if (server.state === "unmanaged" && (yield* isMarked("up")))
    return "the server was restarted outside the cluster";
  if (server.state === "primary") return server.failure;
  if (server.state === "unanswered" && (yield* needsRecovery(db, server)))
    return `the server does not answer: ${server.error}`;
  if (server.state === "standby" && (yield* isMarked("promoted")))
    return "the promotion was interrupted";
  return undefined;
}

/** Busy is not dead: a server that accepts connections fails only as a primary that has a healthy successor. */
function* needsRecovery(db: DatabaseInstance, { cause }: UnansweredState): Procedure<boolean> {
  if (cause === "locked") yield* step("forget", "unanswered");
  if (!(yield* step("hasLasted", "unanswered", PATIENCE_MS[cause]))) return false;
  if (cause === "hung") return true;
  if (!(yield* isMarked("promoted")) || !(yield* db.load())) return false;
  return (yield* db.nodesReporting("takeover=yes")).length > 0;
}

function* promote(db: DatabaseInstance): Procedure<ActionResult> {
  const refusal = yield* standForElection(db);
  if (refusal !== undefined) db.tell({ score: SCORE.never });
  yield* db.publish();
  return refusal === undefined
    ? SUCCESS
    : { code: OCF.genericError, reason: `not promoted: ${refusal}` };
}

/** A replica only reports that it has been told. */
function* prepareDemotion(db: DatabaseInstance): Procedure {
  if (yield* isMarked("promoted")) {
    if ((yield* db.observe()) === "primary") yield* step("prepareShutdown");
  } else if ((yield* db.load()) && db.record.mode === "async") {
    yield* db.observe();
    yield* reconcile(db);
  }
}

/** Returns the reason for a failure. */
function* handOver(db: DatabaseInstance): Procedure<string | undefined> {
  const state = yield* db.observe();
  const isDeposed = (yield* db.load()) && db.label !== undefined && !db.isRecordedPrimary;
  yield* noteHandOver(db);
  // The mark lets a new driver continue after the shutdown.
  const needsWholeLog = yield* isMarked("handing-over");
  const mayBePrimary =
    state === "primary" || state === "unanswered" || (state === "down" && needsWholeLog);
  if (!mayBePrimary && !(yield* isMarked("promoted"))) {
    yield* reconcile(db);
    return undefined;
  }
  if (!(yield* db.shutDown(isDeposed ? "immediate" : "fast")))
    return "the server's processes do not exit";
  if (needsWholeLog && !(yield* raiseFloorToEnd(db)))
    return `the end of the ${db.engine.logName} could not be recorded; check the quorum, and run the database on this node again so that a successor gets all commits`;
  yield* step("forget", "handing-over");
  if (db.isRecordedPrimary) yield* returnAsVoter(db);
  yield* db.publish();
  return undefined;
}

/** Without a current replica, the end of the log is unconfirmed only if every commit waited for a member. */
function* noteHandOver(db: DatabaseInstance): Procedure {
  const { server, record } = db;
  if (
    server.state !== "primary" &&
    !(server.state === "unanswered" && (yield* isMarked("promoted")))
  )
    return;
  const isProtected =
    db.isRecordedPrimary &&
    record.mode === "sync" &&
    !(yield* isMarked("unprotected")) &&
    (server.state !== "primary" || (yield* step("isLimitedTo", record.members)));
  if (!isProtected) yield* step("remember", "handing-over", "unprotected");
  else if (server.state === "primary" && server.hasCurrentReplica)
    yield* step("remember", "handing-over");
  else yield* step("forget", "handing-over");
}

/**
 * A fast shutdown sends the whole log to the replicas. The floor makes the successor prove that it has arrived.
 * If the end of an unprotected log is unknown, the election needs this copy. Returns false if commits stay at risk.
 */
function* raiseFloorToEnd(db: DatabaseInstance): Procedure<boolean> {
  const isProtected = (yield* step("recall", "handing-over")) !== "unprotected";
  const limitMs = isProtected ? RECORDING_MS.protected : RECORDING_MS.unprotected;
  let floor: Position | undefined;
  const isRecorded = yield* within(limitMs, function* () {
    if (!(yield* db.load())) return false;
    if (!db.isRecordedPrimary || db.record.floor === undefined) return true;
    floor ??= yield* step("finalPosition", db.record.timeline);
    if (floor === undefined && isProtected) return true;
    return yield* db.change({ floor, state: "election", epoch: yield* step("randomHex", 8) });
  });
  return isRecorded || isProtected;
}

/** Waits for the server only if the election needs its vote. */
function* returnAsVoter(db: DatabaseInstance): Procedure {
  // The shutdown may have left an undecided tail.
  yield* db.readLabel();
  if ((yield* launchStandby(db)) === "postponed") return;
  db.tell({ phase: "starting" });
  if (electionObstacle(db.group) === undefined || !(yield* db.awaitStart(5_000))) return;
  yield* db.observe();
  yield* actAsReplica(db);
}
