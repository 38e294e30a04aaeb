/* A copy that was promoted or restored by hand. Its data stays in place until an operator chooses between it and the others. */
import { agentMessage } from "../model/agents/agent-message.ts";
import { offerChoice } from "./data-actions.ts";
import { type DatabaseInstance, SCORE } from "./database-instance.ts";
import { holderOf } from "./replica-group.ts";
import { type Procedure, step } from "./replication-steps.ts";
import { isHeldForFork } from "./vote-count.ts";

/**
 * Finds a replica that has followed a promotion by hand, or a primary that was recovered to a point in time. The
 * cluster would assign the number of their timeline again. Returns true if the action must not use this copy.
 */
export function* holdForeignTimeline(db: DatabaseInstance): Procedure<boolean> {
  const { engine, record, position, label } = db;
  const mayBePromoting = record.state === "election" && record.floor === undefined;
  if (label === undefined || position === undefined || mayBePromoting) return false;
  if (engine.timelineOf(position) <= record.timeline) return false;
  yield* declareFork(db);
  return true;
}

/** Does nothing if the record is stale. */
export function* declareFork(db: DatabaseInstance): Procedure {
  const { copy } = db.own;
  db.tell({ phase: "starting" });
  if (!(yield* db.confirm())) return;
  // The cluster demotes a primary.
  if ((yield* step("markForked", copy)) && db.server.state !== "primary") yield* db.shutDown();
  db.label = undefined;
  db.forkedCopy = copy;
  yield* holdFork(db);
}

export function* holdFork(db: DatabaseInstance): Procedure {
  const { resource, self } = db.settings;
  const keep = `to replace the others with it: paceline resource choose-data ${resource} ${self} --accept-loss`;
  const discard =
    holderOf(db.group, db.record.primary).phase === "primary"
      ? `paceline resource reinit ${resource} ${self} --accept-loss`
      : "choose another node";
  db.tell({
    phase: "forked",
    score: SCORE.never,
    readable: "",
    problem: agentMessage(
      "COPY_DIVERGED",
      "this copy was promoted by hand, followed one that was, or was overwritten with a backup, so its commits may differ from those of the others",
      `${keep}; to set it aside: ${discard}`,
    ),
  });
  const isRunning = db.server.state === "primary";
  if (isRunning) yield* step("allow", []);
  const isRecorded = [db.record.primary, ...db.record.members].includes(db.own.copy);
  if (isRunning || isRecorded) yield* holdElections(db);
  yield* offerChoice(db);
}

/** A primary that is still alive lowers the floor again. */
function* holdElections(db: DatabaseInstance): Procedure {
  const { engine, group, record } = db;
  if (isHeldForFork(group) || record.timeline === 0) return;
  const isReplaced =
    db.server.state === "primary" || holderOf(group, record.primary).phase !== "primary";
  if (isReplaced) yield* db.change({ floor: engine.startOf(record.timeline + 1) });
}
