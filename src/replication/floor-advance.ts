/*
 * A disk that is rolled back to a snapshot keeps its label, and looks like one that has lost power. So the floor follows
 * the replicas, and a candidate that lacks older commits fails rule 4. The new floor must not hinder any other candidate.
 */
import type { Position } from "./database-engine.ts";
import type { DatabaseInstance } from "./database-instance.ts";
import { type Procedure, step } from "./replication-steps.ts";

const INTERVAL_MS = 30_000;

/** A position is recorded one monitor after it was measured, so that no replica's report is older than the floor. */
export function* advanceFloor(db: DatabaseInstance): Procedure {
  const { engine, group, record } = db;
  // A change of the record would withdraw the offer of a copy that awaits the operator's choice.
  if (record.floor === undefined || group.peers.some(({ phase }) => phase === "forked")) return;
  const [epoch, floor] = (yield* step("recall", "next-floor"))?.split(" ") ?? [];
  if (floor !== undefined) {
    yield* step("forget", "next-floor");
    const isHigher = engine.includes(floor, record.floor) && !engine.includes(record.floor, floor);
    if (epoch === record.epoch && isHigher) yield* db.change({ floor });
  }
  if (!(yield* step("hasLasted", "floor-measured", INTERVAL_MS))) return;
  yield* step("forget", "floor-measured");
  const next = yield* replayedByAll(db);
  if (next !== undefined) yield* step("remember", "next-floor", `${record.epoch} ${next}`);
}

/**
 * The position of the slowest streaming replica, if a member streams. A vote is a replayed position too, whereas a
 * stored one may lie within an entry of the log that is never completed.
 */
function* replayedByAll(db: DatabaseInstance): Procedure<Position | undefined> {
  const { engine, group, record } = db;
  const replayed = new Map<string, Position>();
  for (const { copy } of group.peers) {
    const found = yield* step("replayedBy", copy, record.timeline);
    if (found !== undefined) replayed.set(copy, found);
  }
  if (!record.members.some((each) => replayed.has(each))) return undefined;
  // The replicas may have passed the primary's last observation, but must have nothing of their own.
  if ((yield* db.observe()) !== "primary") return undefined;
  const all = [db.position!, ...replayed.values()];
  return [...replayed.values()].find((each) => all.every((other) => engine.includes(other, each)));
}
