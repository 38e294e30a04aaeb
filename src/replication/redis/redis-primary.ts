/* The next step of a running primary, and the changes of its members (rules 1 and 2). */
import { REDIS_SCORE, type RedisInstance } from "./redis-instance.ts";
import { noteHistory } from "./redis-position.ts";
import { diskProblem } from "./redis-premises.ts";
import {
  type HistoryId,
  latestHistory,
  type RecordedServer,
  replicationUser,
} from "./redis-record.ts";
import { voteOf } from "./redis-reports.ts";
import { isMarked, type RedisProcedure, SILENT_SECONDS, step } from "./redis-steps.ts";

/** Returns false if the cluster has not promoted this server, or has replaced it. */
export function* actAsPrimary(db: RedisInstance): RedisProcedure<boolean> {
  if (yield* db.load()) {
    const { record, server } = db;
    const isRecorded =
      record.primary.run === server.run && latestHistory(record) === server.history;
    if (isRecorded && !db.group.isOutdated) {
      yield* noteHistory(db);
      yield* admitReplicas(db, record.histories);
    } else if (yield* db.confirm()) {
      yield* db.withdraw();
      return false;
    }
  }
  yield* publishPrimary(db);
  return true;
}

export function* publishPrimary(db: RedisInstance): RedisProcedure {
  yield* db.publish({
    score: REDIS_SCORE.primary,
    report: { run: db.server.run, phase: "primary" },
    replication: "state=primary",
    problem: diskProblem(db),
  });
}

/** The servers that may replicate. A connected member stays while its daemon restarts. */
function chooseMembers({ group, server, record }: RedisInstance): RecordedServer[] {
  const isConnected = ({ run }: RecordedServer): boolean =>
    server.downstreams.some(
      ({ user, silentSeconds }) =>
        user === replicationUser(server.history, run) && silentSeconds <= SILENT_SECONDS,
    );
  return group.peers.flatMap(({ name, report }) => {
    if (name === group.self) return [];
    if (report !== undefined) return { node: name, run: report.run };
    return record.members.filter((each) => each.node === name && isConnected(each));
  });
}

/** Revokes access, records the members, and then grants access. */
export function* admitReplicas(
  db: RedisInstance,
  histories: readonly HistoryId[],
): RedisProcedure<boolean> {
  const members = chooseMembers(db);
  const users = members.map(({ run }) => replicationUser(db.server.history, run));
  const isSettled =
    JSON.stringify(members) === JSON.stringify(db.record.members) &&
    users.every((user) => db.server.users.includes(user)) &&
    !db.group.peers.some(({ name }) => voteOf(db.group, name)) &&
    !(yield* isMarked("unrecorded"));
  if (isSettled) return true;
  // The floor is the offset after the last moment at which the others could confirm.
  if (!(yield* revokeOthers(db, users))) return false;
  if (!(yield* db.change({ histories, members }))) return false;
  yield* step("forget", "unrecorded");
  return yield* step("grant", users);
}

/** Deletes the other replication users, and then observes the server. */
export function* revokeOthers(
  db: RedisInstance,
  kept: readonly string[] = [],
): RedisProcedure<boolean> {
  const others = db.server.users.filter((user) => !kept.includes(user));
  return (others.length === 0 || (yield* step("revoke", others))) && (yield* db.observe());
}
