/*
 * `resource reinit` writes `reinit` or `reinit accept-loss` into the attribute of the operator's choice. The agent
 * replaces that with `copying COPY`, and then with `done` or `refused REASON`.
 */
import { withoutReason } from "../model/agents/agent-message.ts";
import { chosenAttribute, startJob } from "./data-actions.ts";
import type { DatabaseInstance } from "./database-instance.ts";
import { findPrimary } from "./primary-source.ts";
import { type Procedure, step } from "./replication-steps.ts";

/** For an instance without a job. Returns true if a copy has begun. The old data stays until it is complete. */
export function* serveReinit(db: DatabaseInstance): Procedure<boolean> {
  const attribute = chosenAttribute(db);
  const request = (yield* db.attribute(attribute)).get(db.settings.self) ?? "";
  const [verb, argument] = request.split(" ");
  if (verb !== "reinit" && verb !== "copying") return false;
  const answer =
    verb === "reinit" ? yield* begin(db, argument === "accept-loss") : yield* outcome(db, argument);
  if (answer !== undefined) yield* step("publish", { [attribute]: answer });
  return answer?.startsWith("copying") === true;
}

/** Returns undefined if the next monitor should try again. */
function* begin(db: DatabaseInstance, acceptsLoss: boolean): Procedure<string | undefined> {
  const { resource, self } = db.settings;
  if (db.forkedCopy !== undefined && !acceptsLoss)
    return `refused it was promoted by hand or overwritten with a backup, and may have commits that no other copy has | paceline resource reinit ${resource} ${self} --accept-loss`;
  const source = yield* findPrimary(db);
  if (source === undefined) return "refused there is no primary to copy | paceline status";
  yield* step("forget", "job-failed");
  yield* startJob(db, { kind: "copy", source });
  if ((yield* step("runningJob")) === undefined) return undefined;
  return `copying ${db.label?.copy ?? "-"}`;
}

function* outcome(db: DatabaseInstance, former: string | undefined): Procedure<string> {
  if (db.label !== undefined && db.label.copy !== former) return "done";
  const failure = (yield* step("jobFailure")) ?? "the primary has changed | repeat the command";
  return `refused ${withoutReason(failure).slice(0, 500)}`;
}
