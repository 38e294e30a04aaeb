/* The choice of a primary's members, and their changes (rules 1 and 2). */
import type { RedisInstance } from "./redis-instance.ts";
import { type HistoryId, type RecordedServer, replicationUser } from "./redis-record.ts";
import { isDiverged, reportOf, voteOf } from "./redis-reports.ts";
import {
  type Downstream,
  isMarked,
  type RedisProcedure,
  SILENT_SECONDS,
  step,
} from "./redis-steps.ts";

export function connectionOf(
  { server }: RedisInstance,
  { run }: RecordedServer,
): Downstream | undefined {
  const own = replicationUser(server.history, run);
  return server.downstreams.find(
    ({ user, silentSeconds }) => user === own && silentSeconds <= SILENT_SECONDS,
  );
}

/** The servers that may replicate. A connected member stays while its daemon restarts. */
function candidatesOf(db: RedisInstance, histories: readonly HistoryId[]): RecordedServer[] {
  const { group, record } = db;
  return group.peers.flatMap(({ name, report }) => {
    const member = record.members.find(({ node }) => node === name);
    if (name === group.self || isDiverged(report, histories)) return [];
    if (report === undefined) return member && connectionOf(db, member) ? member : [];
    return report.phase === "loading" && report.run !== member?.run
      ? []
      : { node: name, run: report.run };
  });
}

/**
 * An election needs the vote of every member, so one that cannot vote now leaves if another is streaming. It resumes
 * from an enlarged backlog. If that fails and it has to load a new copy, it stays, or it might never catch up.
 */
function* chooseMembers(
  db: RedisInstance,
  histories: readonly HistoryId[],
): RedisProcedure<RecordedServer[]> {
  const candidates = candidatesOf(db, histories);
  const isSlow = ({ node }: RecordedServer): boolean =>
    reportOf(db.group, node)?.phase === "loading";
  const streaming = candidates.filter(
    (each) => !isSlow(each) && connectionOf(db, each)?.isStreaming,
  );
  const excused = ((yield* step("recall", "excused")) ?? "")
    .split(" ")
    .filter((run) => db.group.peers.some(({ report }) => report?.run === run))
    .filter((run) => !streaming.some((each) => each.run === run));
  const leaving = candidates.filter(
    (each) =>
      streaming.length > 0 &&
      isSlow(each) &&
      !(excused.includes(each.run) && db.server.users.includes(userOf(db, each))),
  );
  const runs = new Set([...excused, ...leaving.map(({ run }) => run)]);
  yield* step("remember", "excused", [...runs].join(" "));
  yield* step("sizeBacklog", runs.size > 0 ? "large" : "usual");
  return candidates.filter((each) => !leaving.includes(each));
}

function userOf({ server }: RedisInstance, { run }: RecordedServer): string {
  return replicationUser(server.history, run);
}

/** Revokes access, records the members, and then grants access. */
export function* admitReplicas(
  db: RedisInstance,
  histories: readonly HistoryId[],
): RedisProcedure<boolean> {
  const members = yield* chooseMembers(db, histories);
  const users = members.map((each) => userOf(db, each));
  const isSettled =
    JSON.stringify(members) === JSON.stringify(db.record.members) &&
    users.toSorted().join() === db.server.users.toSorted().join() &&
    !members.some(({ node }) => voteOf(db.group, node)) &&
    !(yield* isMarked("unrecorded"));
  if (isSettled) return db.server.areUsersCurrent || (yield* step("grant", users));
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
