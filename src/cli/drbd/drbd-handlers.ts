import { setTimeout as sleep } from "node:timers/promises";
import { errorText } from "../../core/error-text.ts";
import type { Millis } from "../../core/units.ts";
import { type DrbdState, isConnected } from "../../drbd/drbd-state.ts";
import { type FenceVerdict, type KeeperPorts, RecordKeeper } from "../../drbd/record-keeper.ts";
import { logFromHandler, readStateInHandler } from "../../io/drbd/drbd-tools.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import type { CliContext } from "../common/cli-context.ts";
import { usageError } from "../common/cli-error.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";

/** DRBD continues after the codes 3, 4, 5 and 7. They are also error codes of the CLI, so no error may escape. */
const PEER_IS_OUTDATED = 4;

const RETRY_MS: Millis = 500;
const REQUEST_MS: Millis = 5_000;

/** A promotion blocks in the kernel, which calls the handler up to four times. The agent's timeout is 90 s. */
const PROMOTION_MS: Millis = 15_000;
const UNKNOWN_ROLE_MS: Millis = 120_000;

/** `paceline drbd fence-peer`. On a primary it never gives up, because DRBD would stay frozen and not call it again. */
export async function fencePeer(context: CliContext): Promise<ExitCode> {
  const name = resourceName(context);
  const hosts = (context.env["DRBD_PEERS"] ?? context.env["DRBD_PEER"] ?? "").split(" ");
  const startedAt = performance.now();
  let deadline = startedAt + UNKNOWN_ROLE_MS;
  for (let logged = ""; ; await sleep(RETRY_MS)) {
    const { outcome, reason } = await withKeeper(context, name, (keeper, status) =>
      keeper.fencePeer(status, hosts),
    ).catch((error: unknown): FenceVerdict => ({ outcome: "wait", reason: errorText(error) }));
    const line = `${name}: ${{ wait: "waiting: ", refused: "refused: ", marked: "" }[outcome]}${reason}`;
    if (line !== logged) {
      context.err(`${line}\n`);
      await logFromHandler(line);
      logged = line;
    }
    if (outcome === "marked") return PEER_IS_OUTDATED;
    if (outcome === "refused") return EXIT.failed;
    try {
      const state = await readState(context, name);
      if (state === undefined || isConnected(state)) return EXIT.failed;
      deadline = state.isPrimary ? Number.POSITIVE_INFINITY : startedAt + PROMOTION_MS;
    } catch {
      // The last known role decides.
    }
    if (performance.now() > deadline) return EXIT.failed;
  }
}

/** `paceline drbd unfence-peer`. It tries once, because it blocks replication; the daemon catches up on a failure. */
export async function unfencePeer(context: CliContext): Promise<ExitCode> {
  return await withKeeper(context, resourceName(context), async (keeper) => {
    const seen = await keeper.observe();
    if (seen !== undefined) await keeper.reconcile(seen);
    return EXIT.ok;
  }).catch((error: unknown) => {
    // If this command is mistyped as the fence-peer handler, the usual exit codes would let DRBD continue.
    context.err(`${errorText(error)}\n`);
    return EXIT.failed;
  });
}

function readState({ env }: CliContext, name: string): Promise<DrbdState | undefined> {
  return readStateInHandler(name, env["DRBD_MINOR"]);
}

function resourceName({ env }: CliContext): string {
  const name = env["DRBD_RESOURCE"];
  if (name) return name;
  throw usageError(
    "DRBD_RESOURCE is not set",
    "DRBD runs this command as a handler: paceline help drbd",
  );
}

async function withKeeper<Result>(
  context: CliContext,
  name: string,
  use: (keeper: RecordKeeper, status: StatusReport) => Promise<Result>,
): Promise<Result> {
  const client = await context.connect();
  try {
    const request: KeeperPorts["request"] = (asked) =>
      client.request(asked, { timeoutMs: REQUEST_MS });
    const status = await request({ method: "status" });
    return await use(
      new RecordKeeper(
        { self: status.node, request, readState: () => readState(context, name) },
        name,
      ),
      status,
    );
  } finally {
    client.close();
  }
}
