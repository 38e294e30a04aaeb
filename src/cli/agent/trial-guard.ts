import type { ControlClient } from "../../io/control/control-client.ts";
import type { Override } from "../../model/cluster/cib.ts";
import { overrideId } from "../../model/cluster/override-id.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import { authorOf, type CliContext, confirm, withClient } from "../common/cli-context.ts";
import { CliError, shownError } from "../common/cli-error.ts";
import { activeNodes, rowsOf } from "../common/report-names.ts";

/** The maintenance override expires after this time, in case the test is killed. */
const HELD_MS = 30 * 60_000;
const SETTLE_MS = 10_000;

/** Error codes that mean that no daemon runs on this machine. */
const ALONE: ReadonlySet<string> = new Set(["NO_DAEMON", "NO_RUN_DIR"]);

/**
 * Runs `use` while the resource is in maintenance. Refuses a resource that is active on any node: a
 * stop would interrupt the service, and a second start could damage its data.
 */
export async function withResourceInMaintenance<Result>(
  context: CliContext,
  id: string,
  yes: boolean,
  use: () => Promise<Result>,
): Promise<Result> {
  const status = await withClient(context, (client) => client.request({ method: "status" })).catch(
    (error: unknown) => {
      if (!ALONE.has(shownError(error).code)) throw error;
    },
  );
  if (status !== undefined) {
    refuseActive(status, id);
    if (rowsOf(status, id).length === 0) return await use();
    return await withClient(context, (client) => held(context, client, status, id, use));
  }
  const question = `No daemon runs here, so it is unknown whether ${id} is active elsewhere. Test it?`;
  if (await confirm(context, question, yes)) return await use();
  const message = `no daemon runs here, so it is unknown whether ${id} is active elsewhere`;
  throw new CliError(
    "UNKNOWN_STATE",
    message,
    "start the daemon; or, if you know that it is not active: --yes",
  );
}

/** In maintenance, the cluster neither starts the resource nor acts on probe results. */
async function held<Result>(
  context: CliContext,
  client: ControlClient,
  status: StatusReport,
  id: string,
  use: () => Promise<Result>,
): Promise<Result> {
  const [row] = rowsOf(status, id);
  const target = row?.clone ?? id;
  const override: Omit<Override, "at"> = {
    id: overrideId("maintenance", target),
    ...{ kind: "maintenance", target, author: authorOf(context), reason: "agent test" },
    expires: context.now() + HELD_MS,
  };
  const isHeld = status.overrides.some((each) => each.id === override.id);
  if (!isHeld) await client.request({ method: "override-set", override });
  try {
    // Let a start that was already in progress finish before checking again.
    await client.request({ method: "wait", timeoutMs: SETTLE_MS }).catch(() => undefined);
    refuseActive(await client.request({ method: "status" }), id);
    const result = await use();
    const { node, ...after } = await client.request({ method: "status" });
    // The cluster may have seen it run during the test.
    if (activeNodes(rowsOf({ node, ...after }, id)).includes(node)) {
      await client.request({ method: "cleanup", resource: id, node });
    }
    return result;
  } finally {
    if (!isHeld) await client.request({ method: "override-remove", ids: [override.id] });
  }
}

function refuseActive(status: StatusReport, id: string): void {
  if (status.dc === null) {
    const message = `the cluster has no DC, so it is unknown whether ${id} is active`;
    throw new CliError("NO_DC", message, "see paceline status");
  }
  const nodes = activeNodes(rowsOf(status, id));
  if (nodes.length === 0) return;
  throw new CliError(
    "ACTIVE",
    `${id} runs on ${nodes.join(", ")}: a test would stop it`,
    `to test it, stop it first: paceline resource stop ${id} --wait`,
  );
}
