/* The next step of a replica: it follows the primary, or votes (rule 3). */
import { agentMessage } from "../../model/agents/agent-message.ts";
import { findDivergence, noteDivergence } from "./redis-divergence.ts";
import { type ElectionResult, elect } from "./redis-election.ts";
import { REDIS_SCORE, type RedisInstance } from "./redis-instance.ts";
import { revokeOthers } from "./redis-members.ts";
import { wasReplicated } from "./redis-note.ts";
import { findPosition, noteHistory, type OwnPosition } from "./redis-position.ts";
import { reviewServer } from "./redis-premises.ts";
import { latestHistory, replicationUser } from "./redis-record.ts";
import { afterChoice, livePrimary, type RedisPeer, type RedisVote } from "./redis-reports.ts";
import { writeSighting } from "./redis-sighting.ts";
import { isMarked, type RedisProcedure, SILENT_SECONDS, step } from "./redis-steps.ts";

export interface Candidacy extends ElectionResult {
  readonly position: OwnPosition;
}

export function* actAsReplica(db: RedisInstance): RedisProcedure {
  if (db.server.isLoading) {
    // An operator may take over while a large data set is loading.
    yield* loadAsReplica(db);
    const report = { run: db.server.run, phase: "loading" } as const;
    yield* db.publish({ score: REDIS_SCORE.never, report, replication: "state=catching-up" });
  } else if (yield* loadAsReplica(db)) {
    // An operator has demoted it.
    if (yield* isMarked("promoted")) {
      if (!(yield* step("stepDown")) || !(yield* db.observe())) return;
      yield* step("forget", "promoted");
    }
    // CONFIG REWRITE and ACL SAVE keep the users of a former primary.
    if (db.server.users.length > 0 && !(yield* revokeOthers(db))) return;
    yield* step("sizeBacklog", "usual");
    const primary = livePrimary(db.group);
    const mustStay = promisedSerial(db) === db.record.serial || (yield* findDivergence(db));
    if (primary !== undefined && !mustStay) yield* follow(db, primary);
    else yield* vote(db);
  }
}

/** The record that the server has voted on. The server keeps it as the name of its unused replication user. */
function promisedSerial(db: RedisInstance): number | undefined {
  const serial = /^detached-(\d+)$/.exec(db.server.upstream?.user ?? "")?.[1];
  return db.isDetached && serial !== undefined ? Number(serial) : undefined;
}

/** Reads the record, unless it is older than one that this server has already seen. Notes a divergence from it. */
export function* loadAsReplica(db: RedisInstance): RedisProcedure<boolean> {
  if (!(yield* db.load())) return false;
  const isCurrent = db.record.serial >= (promisedSerial(db) ?? 0) || (yield* db.confirm());
  return isCurrent && (yield* noteDivergence(db));
}

function* follow(db: RedisInstance, { name, address }: RedisPeer): RedisProcedure {
  const { server, record } = db;
  const { upstream } = server;
  const user = replicationUser(latestHistory(record), server.run);
  const review = yield* reviewServer(db);
  let [state, lag, problem] = ["waiting", "", review.problem];
  if (yield* isMarked("writable")) {
    // Only a new copy undoes writes of its own.
    if (yield* step("leaveHistory")) yield* step("forget", "writable");
  } else if (
    upstream?.user !== user ||
    upstream.host !== address ||
    upstream.port !== server.port
  ) {
    // A daemon that has restarted can show an earlier record, whose primary this server has voted out.
    if (!(yield* db.confirm())) return;
    yield* step("forget", "unrecorded");
    yield* writeSighting(db, "replicating");
    yield* step("attach", address, user);
  } else if (upstream.state === "copying") state = "copying";
  else if (upstream.state === "up" && upstream.silentSeconds <= SILENT_SECONDS) {
    yield* noteHistory(db);
    const offset = yield* step("offsetOn", address, user);
    if (offset !== undefined) lag = ` lag-bytes=${Math.max(0, offset - server.offset)}`;
    const isCurrent = server.history === latestHistory(record) && server.offset >= record.floor;
    state = isCurrent ? "following" : "catching-up";
  } else if (!(yield* step("findPassword", address, user))) {
    state = "disconnected";
    problem = agentMessage(
      "SOURCE_UNREACHABLE",
      `Redis on ${name} does not answer at ${address}, port ${server.port}`,
      `check bind, protected-mode${server.usesTls ? ", the certificates" : ""} and requirepass in ${db.settings.configFile}, and the firewall`,
    );
  }
  yield* db.publish({
    score: state === "following" ? REDIS_SCORE.following : REDIS_SCORE.never,
    report: { run: server.run, phase: "attached" },
    replication: `state=${state} takeover=${state === "following" ? "yes" : "no"}${lag}`,
    problem,
    warning: review.warning,
  });
}

/** Detaches this server, and reports its position. Returns undefined if it could not be detached. */
export function* vote(db: RedisInstance): RedisProcedure<Candidacy | undefined> {
  const { serial } = db.record;
  if (promisedSerial(db) !== serial) {
    yield* step("detach", `detached-${serial}`);
    if (!(yield* db.observe()) || promisedSerial(db) !== serial) return undefined;
  }
  const { run, keys } = db.server;
  const position = yield* findPosition(db);
  const report: RedisVote = { ...position, run, phase: "detached", serial, keys };
  const { self, peers } = db.group;
  db.group = {
    ...db.group,
    peers: peers.map((each) => (each.name === self ? { ...each, report } : each)),
  };
  const result = elect(db.group, yield* wasReplicated());
  const offer = result.choice && `${result.choice} ${serial} ${run}`;
  const score = result.elected.includes(self) ? REDIS_SCORE.elected : REDIS_SCORE.never;
  yield* db.publish({
    score,
    report,
    replication: "state=waiting",
    problem: result.obstacle,
    offer,
  });
  if (offer !== undefined && (yield* db.isChosen(offer))) yield* acceptChoice(db);
  return { ...result, position };
}

/** Records this copy as the last primary, so that it wins the next election. */
function* acceptChoice(db: RedisInstance): RedisProcedure {
  const histories = afterChoice(db.group, [db.server.history, ...db.record.histories]);
  if (yield* db.change({ histories, members: [] }, true)) yield* db.acknowledgeChoice();
}
