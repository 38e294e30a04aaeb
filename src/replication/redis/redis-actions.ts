/* The actions of the Redis agent. Each monitor takes the next step towards the record, so an interrupted call needs no cleanup. */

import { reportAttribute } from "../../model/agents/agent-report.ts";
import { OCF } from "../../model/agents/exit-code.ts";
import type { ActionResult } from "../database-actions.ts";
import type { RedisInstance } from "./redis-instance.ts";
import { actAsPrimary } from "./redis-primary.ts";
import { actAsReplica } from "./redis-replica.ts";
import { demote, promote } from "./redis-roles.ts";
import { startServer } from "./redis-start.ts";
import { isMarked, type RedisProcedure, step } from "./redis-steps.ts";

export type RedisAction = "start" | "monitor" | "promote" | "demote" | "notify";

const SUCCESS: ActionResult = { code: OCF.success };

export function* runRedisAction(
  db: RedisInstance,
  action: RedisAction,
): RedisProcedure<ActionResult> {
  switch (action) {
    case "start":
      return (yield* startServer(db)) ?? (yield* monitor(db));
    case "monitor":
      return yield* monitor(db);
    case "promote": {
      const reason = yield* promote(db);
      return reason === undefined ? SUCCESS : { code: OCF.genericError, reason };
    }
    case "demote":
      return (yield* demote(db)) ? SUCCESS : { code: OCF.genericError };
    case "notify":
      // It only saves the wait for the next monitor.
      if (yield* db.observe()) yield* reconcile(db);
      return SUCCESS;
  }
}

function* reconcile(db: RedisInstance): RedisProcedure<ActionResult> {
  if (db.server.upstream !== undefined) {
    yield* actAsReplica(db);
    return SUCCESS;
  }
  if (yield* actAsPrimary(db)) return { code: OCF.runningPromoted };
  const reason = "Redis acts as a primary, but the cluster did not promote it or has replaced it";
  return { code: OCF.failedPromoted, reason };
}

function* monitor(db: RedisInstance): RedisProcedure<ActionResult> {
  const { resource, configFile, timeoutMs } = db.settings;
  if (yield* db.observe(timeoutMs / 2 + 1_000)) return yield* reconcile(db);
  const { observation } = db;
  const isPromoted = yield* isMarked("promoted");
  if (observation.state === "refusing") {
    // A restart would not help a server that is merely overloaded.
    yield* step("publish", {
      [reportAttribute("problem", resource)]:
        `Redis refuses the agent, which can delay a failover: ${observation.reason} | check its clients, and maxclients and requirepass in ${configFile}`,
    });
    return isPromoted ? { code: OCF.runningPromoted } : SUCCESS;
  }
  yield* db.withdraw();
  if (observation.state === "down") return { code: OCF.notRunning };
  const code = isPromoted ? OCF.failedPromoted : OCF.genericError;
  return { code, reason: "Redis runs, but does not answer" };
}
