/*
 * With `async`, only a failure of the primary may lose commits. A planned demotion records the end of the log, but
 * cannot do so without quorum or a driver. So a missing primary counts as failed only if some replica was running
 * when it disappeared, and had not been told of a planned demotion. The agent's shell code sets the mark for that.
 */
import type { DatabaseInstance } from "./database-instance.ts";
import { nodeOf } from "./database-record.ts";
import type { ReplicaGroup } from "./replica-group.ts";
import { type Procedure, step } from "./replication-steps.ts";

/** Longer than the checkpoint and the shutdown of a demotion. */
const DEMOTION_MS = 180_000;

/** If so, an election needs the primary's vote. */
export function mayBeShutDown({ record, peers }: ReplicaGroup): boolean {
  if (record.mode !== "async" || record.state !== "open") return false;
  return peers
    .filter(({ name, phase }) => name !== nodeOf(record.primary) && phase !== "offline")
    .every(({ epoch, suspectsShutdown }) => epoch === undefined || suspectsShutdown);
}

/** For a replica that attaches to a live primary. */
export function* dropSuspicion(db: DatabaseInstance): Procedure {
  db.suspectsShutdown = false;
  yield* step("forget", "suspects-shutdown", "demotion-overdue");
}

/** For a replica that streams. The DC may abandon a demotion that it has announced. */
export function* expireSuspicion(db: DatabaseInstance): Procedure {
  if (db.suspectsShutdown && (yield* step("hasLasted", "demotion-overdue", DEMOTION_MS)))
    yield* dropSuspicion(db);
}
