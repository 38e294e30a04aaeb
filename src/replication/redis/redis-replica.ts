/* The next step of a replica: it follows the primary, or votes (rule 3). */
import { type ElectionResult, elect } from "./redis-election.ts";
import { REDIS_SCORE, type RedisInstance } from "./redis-instance.ts";
import { findPosition, noteHistory, type OwnPosition, wasReplicated } from "./redis-position.ts";
import { diskProblem } from "./redis-premises.ts";
import { HISTORIES_MAX, latestHistory, replicationUser } from "./redis-record.ts";
import { livePrimary, type RedisPeer, type RedisVote } from "./redis-reports.ts";
import { type RedisProcedure, SILENT_SECONDS, step } from "./redis-steps.ts";

export interface Candidacy extends ElectionResult {
  readonly position: OwnPosition;
}

export function* actAsReplica(db: RedisInstance): RedisProcedure {
  if (db.server.isLoading) {
    const report = { run: db.server.run, phase: "loading" } as const;
    yield* db.publish({ score: REDIS_SCORE.never, report, replication: "state=catching-up" });
  } else if (yield* loadAsReplica(db)) {
    const primary = livePrimary(db.group);
    if (primary !== undefined && promisedSerial(db) !== db.record.serial)
      yield* follow(db, primary);
    else yield* vote(db);
  }
}

/** The record that the server has voted on. The server keeps it as the name of its unused replication user. */
function promisedSerial(db: RedisInstance): number | undefined {
  const serial = /^detached-(\d+)$/.exec(db.server.upstream?.user ?? "")?.[1];
  return db.isDetached && serial !== undefined ? Number(serial) : undefined;
}

/** Reads the record, unless it is older than one that this server has already seen. */
export function* loadAsReplica(db: RedisInstance): RedisProcedure<boolean> {
  if (!(yield* db.load())) return false;
  return db.record.serial >= (promisedSerial(db) ?? 0) || (yield* db.confirm());
}

function* follow(db: RedisInstance, { name, address }: RedisPeer): RedisProcedure {
  const { server, record } = db;
  const { upstream } = server;
  const user = replicationUser(latestHistory(record), server.run);
  let [state, lag, problem] = ["waiting", "", diskProblem(db)];
  if (upstream?.user !== user || upstream.host !== address) {
    yield* step("forget", "unrecorded");
    yield* step("attach", address, user);
  } else if (upstream.state === "copying") state = "copying";
  else if (upstream.state === "up" && upstream.silentSeconds <= SILENT_SECONDS) {
    yield* noteHistory(db);
    const offset = yield* step("offsetOn", address);
    if (offset !== undefined) lag = ` lag-bytes=${Math.max(0, offset - server.offset)}`;
    const isCurrent = server.history === latestHistory(record) && server.offset >= record.floor;
    state = isCurrent ? "following" : "catching-up";
  } else if ((yield* step("offsetOn", address)) === undefined) {
    state = "disconnected";
    problem = `Redis on ${name} does not answer at ${address}, port ${server.port} | check bind, protected-mode and requirepass in ${db.settings.configFile}, and the firewall`;
  }
  yield* db.publish({
    score: state === "following" ? REDIS_SCORE.following : REDIS_SCORE.never,
    report: { run: server.run, phase: "attached" },
    replication: `state=${state} takeover=${state === "following" ? "yes" : "no"}${lag}`,
    problem,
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
  const histories = [db.server.history, ...db.record.histories].slice(0, HISTORIES_MAX);
  if (yield* db.change({ histories, members: [] }, true)) yield* db.acknowledgeChoice();
}
