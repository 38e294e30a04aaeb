import type { Millis } from "../../core/units.ts";
import { OCF } from "../../model/agents/exit-code.ts";
import type { ActionResult } from "../database-actions.ts";
import { within } from "../step-procedure.ts";
import type { RedisInstance } from "./redis-instance.ts";
import { readNote } from "./redis-position.ts";
import { livePrimary } from "./redis-reports.ts";
import { type RedisProcedure, step } from "./redis-steps.ts";

/** A large data set continues to load after the start. */
const LOADING_MS: Millis = 3_000;
const REFUSAL_MS: Millis = 5_000;
/** A new append-only file contains only a header. */
const NEW_AOF_MAX_BYTES = 128;

/** Returns undefined if the server runs. */
export function* startServer(db: RedisInstance): RedisProcedure<ActionResult | undefined> {
  const failure = (reason: string): ActionResult => ({ code: OCF.genericError, reason });
  yield* db.withdraw();
  yield* step("launch");
  const began = yield* step("now");
  yield* within(db.settings.timeoutMs, function* () {
    const isUp = yield* db.observe();
    const elapsed = (yield* step("now")) - began;
    if (isUp) return !db.server.isLoading || elapsed >= LOADING_MS;
    const { state } = db.observation;
    return state === "down" || (state === "refusing" && elapsed >= REFUSAL_MS);
  });
  const { observation } = db;
  if (observation.state === "refusing")
    return failure(`Redis refuses the agent: ${observation.reason}`);
  if (observation.state !== "up") {
    const reason = yield* step("exitReason");
    return failure(
      `Redis exited at startup: ${reason || "see its log, and check that its systemd unit is stopped"}`,
    );
  }
  if (/^([1-5]|6\.0)\./.test(observation.version)) {
    const reason = `Redis ${observation.version} is too old: the agent needs 6.2 or later`;
    return { code: OCF.notInstalled, reason };
  }
  const snapshot = yield* ignoredSnapshot(db);
  if (snapshot === undefined) return undefined;
  yield* step("abandon");
  return failure(
    `Redis ignores the data in ${snapshot}: start it with appendonly no, then run: redis-cli config set appendonly yes`,
  );
}

/** With appendonly, Redis ignores an existing snapshot, starts empty, and later overwrites the snapshot. */
function* ignoredSnapshot(db: RedisInstance): RedisProcedure<string | undefined> {
  const { files, isLoading, keys } = db.server;
  if (!files.isAppendOnly || isLoading || keys > 0) return undefined;
  const snapshot = yield* step("findSnapshot");
  if (snapshot === undefined || !(yield* db.load()) || db.record.serial === 0) return snapshot;
  // The snapshot is outdated if another node serves the data, or if the append-only file was in use.
  const isOutdated =
    livePrimary(db.group) !== undefined ||
    /^synced$|x0$/.test((yield* readNote(db)).files) ||
    files.appendOnlyBytes > NEW_AOF_MAX_BYTES;
  return isOutdated ? undefined : snapshot;
}
