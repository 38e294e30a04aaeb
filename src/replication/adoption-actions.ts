/* Takes over a primary and replicas that were set up without the cluster. */
import { beginGeneration, isChosen, offerFirst } from "./data-actions.ts";
import { type DatabaseInstance, SCORE } from "./database-instance.ts";
import { firstStep } from "./first-database.ts";
import type { Peer } from "./replica-group.ts";
import { isMarked, type Procedure, step } from "./replication-steps.ts";

/**
 * Records a running primary without a restart. While that waits, only a primary that has replicas keeps running:
 * any other may be an empty database that a package has started.
 */
export function* adoptRunningPrimary(
  db: DatabaseInstance,
): Procedure<"adopted" | "waiting" | "refused"> {
  // The cluster would treat a primary that was started by hand as a failure, and restart it.
  if (yield* isMarked("unpromoted")) return "refused";
  const data = yield* step("inspectData", "checkpoint");
  // The position must be newer than the replicas' reports.
  yield* db.observe();
  const { server } = db;
  if (data.wasManaged || data.phase !== "original" || server.state !== "primary") return "refused";
  // Nothing is discarded before the server restarts.
  db.unlabelled = { ...data, unreplicated: undefined };
  db.tell({
    phase: "original",
    score: server.isStreaming && server.acceptsReplicas ? SCORE.primary : SCORE.never,
  });
  yield* step("remember", "adopting");
  // The cluster demotes it, and then adopts it like a stopped one.
  if (!server.acceptsReplicas) return "waiting";
  const next = firstStep(db.group, db.own, db.settings, { isRunning: true });
  if (next.kind === "wait") offerFirst(db, next.problem);
  if (next.kind === "wait" && !(yield* isChosen(db))) return "waiting";
  // The agent's settings would otherwise make commits wait.
  if (!(yield* step("allow", "alone")) || !(yield* beginGeneration(db, "async"))) return "waiting";
  yield* step("remember", "unreplicated", data.unreplicated);
  return "adopted";
}

/**
 * Labels a stopped replica of the same database. It is a new copy (rule 6), which is checked, and rewound if
 * necessary, before it attaches. Returns false if it must be replaced.
 */
export function* adoptReplica(db: DatabaseInstance, source: Peer): Procedure<boolean> {
  const { system, generation, timeline } = db.record;
  const data = db.unlabelled;
  if (data?.phase !== "duplicate" || data.system !== system || data.wasManaged || data.isBackup)
    return false;
  const { position } = yield* step("inspectData", "end");
  if (position === undefined || db.engine.timelineOf(position) > timeline) return false;
  const check = yield* step("checkHistory", source, position, timeline);
  if (check.kind === "unreachable") db.tell({ problem: check.problem });
  else if (check.kind === "copy") return false;
  else if ((yield* db.confirm()) && (yield* step("writeLabel", generation))) {
    yield* db.readLabel();
    db.tell({ phase: "starting" });
    yield* step("launch", db.group.peers);
  }
  return true;
}
