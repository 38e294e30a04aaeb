/* Creates, adopts and replaces the local data. */
import type { DatabaseInstance } from "./database-instance.ts";
import { firstStep, isCompleteCopy } from "./first-database.ts";
import { createSecret, loadPassword } from "./replication-password.ts";
import { type Job, type Procedure, step } from "./replication-steps.ts";

const JOB_RETRY_MS = 5_000;

export function* startJob(db: DatabaseInstance, job: Job): Procedure {
  const failure = yield* step("jobFailure");
  if (failure !== undefined) {
    db.tell({
      replication: "state=disconnected",
      problem: `the data directory could not be prepared: ${failure}`,
    });
    if (!(yield* step("hasLasted", "job-failed", JOB_RETRY_MS))) return;
  }
  if (!(yield* db.confirm())) return;
  if ("source" in job && (yield* loadPassword(db)) === undefined) return;
  yield* step("forget", "up", "job-failed");
  yield* step("startJob", job, db.record);
  reportJob(db, 0);
}

export function reportJob(db: DatabaseInstance, percent: number): void {
  db.tell({ phase: "down", replication: `state=copying progress=${percent}` });
}

/** Without a record, adopts the only database or creates the first. */
export function* findFirstDatabase(db: DatabaseInstance): Procedure {
  const next = firstStep(db.group, db.own, db.settings);
  if (next.kind === "wait") {
    db.tell({ problem: next.problem ?? "" });
    const isComplete = isCompleteCopy(db.group, db.own, db.unlabelled?.wasManaged === true);
    yield* offerChoice(db, isComplete ? "first" : "loss");
  } else if (next.kind === "adopt") yield* adopt(db);
  else yield* startJob(db, { kind: "initialize" });
}

/** `resource choose-data` answers by repeating the offer in another attribute. */
export function* offerChoice(db: DatabaseInstance, kind: "first" | "loss"): Procedure {
  if (!["original", "duplicate", "standby", "voted", "following"].includes(db.report.phase)) return;
  const { resource, self } = db.settings;
  const subject = `${db.record.serial} ${db.own.copy}`;
  db.tell({ offer: `${kind} ${subject}` });
  const attribute = `paceline-chosen-${resource}`;
  const answer = yield* step("record", { name: resource, attribute });
  const choice = answer?.nodes.find(({ name }) => name === self)?.value;
  const isChosen = [kind, "loss"].some((each) => choice === `${each} ${subject} ${self}`);
  if (isChosen && (yield* adopt(db))) yield* step("publish", { [attribute]: "done" });
}

/** Begins a new generation with the local data as its only copy. */
function* adopt(db: DatabaseInstance): Procedure<boolean> {
  if (!(yield* db.confirm()) || !(yield* db.shutDown()) || !(yield* createSecret(db))) return false;
  const { system } = yield* step("inspectData", "checkpoint");
  if (system === undefined) return false;
  const generation = yield* step("randomHex", 8);
  const primary = yield* step("writeLabel", generation);
  if (primary === undefined) return false;
  db.label = { copy: primary, timeline: 0 };
  db.unlabelled = undefined;
  const epoch = yield* step("randomHex", 8);
  const fresh = { system, generation, epoch, primary, timeline: 0, members: [], floor: undefined };
  if (!(yield* db.change({ ...fresh, state: "election", mode: db.settings.durability }, true)))
    return false;
  db.tell({ phase: "starting", problem: "", offer: "" });
  yield* db.readLabel();
  if (db.label?.needsRecovery) return true;
  return yield* step("launch", db.group.peers);
}
