import type { ControlClient } from "../../io/control/control-client.ts";
import { WATCH_LIMIT_MS } from "../../model/cluster/change-watch.ts";
import type { ApplyReport } from "../../model/reports/control.ts";
import type { SummaryRow } from "../../model/reports/plan.ts";
import { type CliContext, printJson } from "../common/cli-context.ts";
import { verifyHealthy } from "../common/health-verdict.ts";
import type { Verify } from "../common/override-change.ts";
import { PlannedWait } from "../common/planned-wait.ts";
import { type WaitOptions, waitMs } from "../common/program-options.ts";
import { followWatch, watchAnnouncement } from "./watched-apply.ts";

export interface ApplyWaitOptions extends WaitOptions {
  readonly revertOnFailure?: boolean;
}

export interface CommitReport extends ApplyReport {
  /** The plan of the stops that the command carried out before the commit. */
  readonly stoppedFirst?: readonly SummaryRow[];
}

const HEALTHY = "everything that should run is running, and what was removed is gone";

/**
 * Prepares the wait for a new definition, if the options ask for one. Call the result after the commit.
 * With `--json` it prints the report, which then includes the outcome.
 */
export async function beginApplyWait(
  context: CliContext,
  client: ControlClient,
  options: ApplyWaitOptions,
  verify: Verify | undefined,
): Promise<((report: CommitReport) => Promise<void>) | undefined> {
  const timeoutMs =
    waitMs(options) ?? (options.revertOnFailure === true ? 2 * WATCH_LIMIT_MS : undefined);
  const wait = await PlannedWait.begin(context, client, timeoutMs);
  if (wait === undefined) return undefined;
  return async (report) => {
    let { watch } = report;
    if (watch !== undefined && !context.json) context.out(watchAnnouncement(watch));
    const first = (leftMs: number): Promise<void> =>
      followWatch(client, report.version, leftMs, (seen) => {
        watch = seen;
        if (seen.state === "kept" && !context.json)
          context.out(`version ${report.version} is kept\n`);
      });
    try {
      await wait.finish({
        changes: [...(report.stoppedFirst ?? []), ...report.changes],
        verify: verify ?? verifyHealthy(HEALTHY),
        isClusterWide: true,
        ...(watch !== undefined && { first }),
      });
    } finally {
      if (context.json) printJson(context, { ...report, watch, unplanned: wait.unplanned });
    }
  };
}
