/* A replica that was promoted by hand. Its data stays in place until an operator chooses between it and the others. */
import { offerChoice } from "./data-actions.ts";
import { type DatabaseInstance, SCORE } from "./database-instance.ts";
import { holderOf } from "./replica-group.ts";
import { type Procedure, step } from "./replication-steps.ts";
import { isHeldForFork } from "./vote-count.ts";

export function* holdFork(db: DatabaseInstance): Procedure {
  const { resource, self } = db.settings;
  const keep = `to keep them: paceline resource choose-data ${resource} ${self} --accept-loss`;
  const discard =
    holderOf(db.group, db.record.primary).phase === "primary"
      ? `paceline resource reinit ${resource} ${self} --accept-loss`
      : "choose another node";
  db.tell({
    phase: "forked",
    score: SCORE.never,
    problem: `this copy was promoted by hand, and may have commits that no other has | ${keep}; to set them aside: ${discard}`,
  });
  const isRunning = db.server.state === "primary";
  if (isRunning) yield* step("allow", []);
  if (isRunning || db.record.members.includes(db.own.copy)) yield* holdElections(db);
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
