/* The next step of a running primary. */
import type { Millis } from "../../core/units.ts";
import { REDIS_SCORE, type RedisInstance } from "./redis-instance.ts";
import { admitReplicas, connectionOf } from "./redis-members.ts";
import { noteHistory } from "./redis-position.ts";
import { reviewServer } from "./redis-premises.ts";
import { latestHistory } from "./redis-record.ts";
import { afterChoice, isDiverged } from "./redis-reports.ts";
import { type RedisProcedure, step } from "./redis-steps.ts";

/** Replicas need a moment to connect after a promotion. */
const UNREPLICATED_MS: Millis = 2_000;

export function isRecordedPrimary({ record, server, group }: RedisInstance): boolean {
  const isNamed = record.primary.run === server.run && latestHistory(record) === server.history;
  return isNamed && !group.isOutdated;
}

/** Returns false if the cluster has not promoted this server, or has replaced it. */
export function* actAsPrimary(db: RedisInstance): RedisProcedure<boolean> {
  let offer: string | undefined;
  if (yield* db.load()) {
    if (isRecordedPrimary(db)) {
      yield* noteHistory(db);
      yield* admitReplicas(db, db.record.histories);
      offer = yield* offerToDiscard(db);
    } else if (yield* db.confirm()) return false;
  }
  const { problem, warning, blocksWrites } = yield* reviewServer(db);
  const commits = blocksWrites ? "blocked" : db.server.minReplicas && "confirmed";
  const facts = [commits && `commits=${commits}`, (yield* isAhead(db)) && "ahead=yes"];
  yield* db.publish({
    score: REDIS_SCORE.primary,
    report: { run: db.server.run, phase: "primary" },
    replication: ["state=primary", ...facts.filter(Boolean)].join(" "),
    problem,
    warning,
    offer,
  });
  return true;
}

/** Whether a planned move would lose the latest writes. */
function* isAhead(db: RedisInstance): RedisProcedure<boolean> {
  const isReceived =
    db.server.acknowledged.length > 0 && db.record.members.some((each) => connectionOf(db, each));
  if (!isReceived && db.group.peers.length > 1)
    return yield* step("hasLasted", "unreplicated", UNREPLICATED_MS);
  yield* step("forget", "unreplicated");
  return false;
}

/** Rule 7: the operator gives up the diverged copies by choosing this one. */
function* offerToDiscard(db: RedisInstance): RedisProcedure<string | undefined> {
  const { histories, members } = db.record;
  const diverged = db.group.peers.filter(({ report }) => isDiverged(report, histories));
  if (diverged.length === 0) return undefined;
  const offer = `loss ${diverged.map(({ report }) => report?.run).join()} ${db.server.run}`;
  const fields = { histories: afterChoice(db.group, histories), members };
  if (!(yield* db.isChosen(offer)) || !(yield* db.change(fields))) return offer;
  yield* db.acknowledgeChoice();
  return undefined;
}
