import type { Millis } from "../../core/units.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import { type CliContext, withClient } from "../common/cli-context.ts";
import { CliError } from "../common/cli-error.ts";
import { isInService, isPromotableOn, rowsOn, settleUntil } from "../common/replica-readiness.ts";
import { activeNodes, rowsOf } from "../common/report-names.ts";
import { settle } from "../common/settle.ts";
import { removeWithRetries, withOverrides } from "../common/temporary-overrides.ts";
import type { Drill, Placed } from "./drill-target.ts";

/** A drill's overrides expire after this time, in case the command is killed. */
export const OVERRIDE_LIFETIME_MS: Millis = 1_800_000;

/** Long enough for a slow database to stop. */
export const SETTLE_MS: Millis = 600_000;

/** Removes the drill's override, and moves back the resources that stickiness keeps away. */
export async function restorePlacement(context: CliContext, drill: Drill): Promise<void> {
  const { spec, placed } = drill;
  await removeWithRetries(context, [spec], OVERRIDE_LIFETIME_MS);
  const after = await withClient(context, async (client) => {
    const awaitReplicas = () =>
      settleUntil(client, SETTLE_MS, "the replicas have caught up", (report) =>
        areReplicasReady(report, drill),
      );
    const report = await awaitReplicas();
    const returns = straysOf(report, placed).map((each) => ({ kind: "migrate", ...each }) as const);
    if (returns.length === 0) return report;
    const options = { reason: "drill: back", expires: OVERRIDE_LIFETIME_MS };
    await withOverrides(context, client, returns, options, () => settle(client, SETTLE_MS));
    return await awaitReplicas();
  });
  const [stray] = straysOf(after, placed);
  if (stray === undefined) return;
  const { target, node } = stray;
  const message = `${target} did not return to ${node}`;
  throw new CliError("NOT_PUT_BACK", message, `paceline explain ${target} ${node}`);
}

/** A former primary must not be promoted again before it has its successor's data. */
function areReplicasReady(report: StatusReport, { placed, following }: Drill): boolean {
  const returning = straysOf(report, placed).filter(
    ({ target, node, role }) => role !== undefined && rowsOn(report, target, node).length > 0,
  );
  return (
    returning.every(({ target, node }) => isPromotableOn(report, target, node)) &&
    following.every(({ target, node }) => isInService(report, target, node))
  );
}

function straysOf(report: StatusReport, placed: readonly Placed[]): Placed[] {
  return placed.filter(
    ({ target, node, role }) => !activeNodes(rowsOf(report, target), role).includes(node),
  );
}
