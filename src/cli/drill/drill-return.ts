import { setTimeout as sleep } from "node:timers/promises";
import { spanText } from "../../core/span-text.ts";
import type { Millis } from "../../core/units.ts";
import type { ControlClient } from "../../io/control/control-client.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import { overrideRemoval, overrideText } from "../../views/status/failures-and-overrides.ts";
import { type CliContext, withClient } from "../common/cli-context.ts";
import { CliError, shownError } from "../common/cli-error.ts";
import { type OverrideSpec, overrideFor } from "../common/override-change.ts";
import { activeNodes, rowsOf } from "../common/report-names.ts";
import { settle } from "../common/settle.ts";
import type { Drill, Placed } from "./drill-target.ts";

/** A drill's overrides expire after this time, in case the command is killed. */
export const OVERRIDE_LIFETIME_MS: Millis = 1_800_000;

/** Long enough for a slow database to stop. */
export const SETTLE_MS: Millis = 600_000;
/** How long to retry, since the local daemon may be restarting. */
const INSIST_MS: Millis = 30_000;
const AGAIN_MS: Millis = 500;

/** Removes the drill's override, and moves back the resources that stickiness keeps away. */
export async function restorePlacement(
  context: CliContext,
  { spec, placed }: Drill,
): Promise<void> {
  await removeWithRetries(context, [spec]);
  const strays = await withClient(context, async (client) => {
    return straysOf(await settle(client, SETTLE_MS), placed);
  });
  if (strays.length === 0) return;
  const returns = strays.map((each) => ({ kind: "migrate", ...each }) as const);
  const after = await withClient(context, async (client) => {
    try {
      for (const each of returns) await set(context, client, each);
      await settle(client, SETTLE_MS);
    } finally {
      await removeWithRetries(context, returns);
    }
    return await settle(client, SETTLE_MS);
  });
  const [stray] = straysOf(after, placed);
  if (stray === undefined) return;
  const { target, node } = stray;
  const message = `${target} did not return to ${node}`;
  throw new CliError("NOT_PUT_BACK", message, `paceline explain ${target} ${node}`);
}

function straysOf(report: StatusReport, placed: readonly Placed[]): Placed[] {
  return placed.filter(
    ({ target, node, role }) => !activeNodes(rowsOf(report, target), role).includes(node),
  );
}

async function set(context: CliContext, client: ControlClient, spec: OverrideSpec): Promise<void> {
  const override = overrideFor(context, spec, {
    reason: "drill: back",
    expires: OVERRIDE_LIFETIME_MS,
  });
  await client.request({ method: "override-set", override });
}

/** Uses a new connection, because a broken connection may be why the drill failed. */
async function removeWithRetries(
  context: CliContext,
  specs: readonly OverrideSpec[],
): Promise<void> {
  const overrides = specs.map((spec) => ({ ...overrideFor(context, spec, {}), at: 0 }));
  const ids = overrides.map(({ id }) => id);
  for (const started = performance.now(); ; await sleep(AGAIN_MS)) {
    try {
      await withClient(context, (client) => client.request({ method: "override-remove", ids }));
      return;
    } catch (error) {
      if (performance.now() - started < INSIST_MS) continue;
      const what = overrides.map(overrideText).join(", ");
      const message = `not moved back (${shownError(error).message}): ${what}`;
      const commands = [...new Set(overrides.map((each) => overrideRemoval(each)))].join("; ");
      const hint = `${commands}; otherwise the override expires in ${spanText(OVERRIDE_LIFETIME_MS)}`;
      throw new CliError("NOT_PUT_BACK", message, hint);
    }
  }
}
