import type { StatusReport } from "../../model/reports/status-report.ts";
import { type ChangePlan, planChange } from "../common/change-plan.ts";
import { type CliContext, withClient } from "../common/cli-context.ts";
import { CliError } from "../common/cli-error.ts";
import type { ExitCode } from "../common/cli-exit-codes.ts";
import { showDryRun } from "../common/dry-run.ts";
import { commitChange, currentStatus, overrideFor } from "../common/override-change.ts";
import { type OverrideOptions, waitMs } from "../common/program-options.ts";
import { knownRows } from "../common/report-names.ts";
import { verifyStarted, verifyStopped } from "../common/resource-verdicts.ts";

const RESTART_WAIT_MS = 120_000;
const RESTART_REASON = "restart";

/** `paceline resource restart`: stops and starts a resource. The stop override expires in case this command is killed. */
export async function restart(
  context: CliContext,
  target: string,
  options: OverrideOptions,
): Promise<ExitCode> {
  const wait = waitMs(options) ?? RESTART_WAIT_MS;
  return await withClient(context, async (client) => {
    const report = await currentStatus(client);
    if (knownRows(report, target).some((row) => !row.managed)) {
      const why = `${target} is unmanaged: it would not be stopped`;
      throw new CliError("UNMANAGED", why, `paceline explain ${target} shows why`);
    }
    refuseIfStopped(report, target);
    const stop = { reason: RESTART_REASON, expires: wait * 2 };
    const override = overrideFor(context, { kind: "stop", target }, stop);
    const plan = await planChange(client, report, { override });
    if (options.dryRun) return showRestart(context, plan, target);
    const quiet = { ...context, json: false, out: () => undefined };
    try {
      await commitChange(quiet, client, plan, { wait }, verifyStopped(target));
    } catch (error) {
      // The resource is meant to run, so a stop that failed now must not take effect later.
      await client.request({ method: "override-remove", ids: [override.id] }).catch(() => {
        const until = `the stop expires in ${wait / 500} s`;
        context.err(`${target} may stay stopped (${until}): paceline resource start ${target}\n`);
      });
      throw error;
    }
    if (!context.json) context.out(`${target} is stopped\n`);
    const start = { report, remove: [{ ...override, at: report.at }], changes: [] };
    return await commitChange(context, client, start, { wait }, verifyStarted(target));
  });
}

/** The restart's own stop would replace an operator's, and end it. Only that of an interrupted restart may go. */
function refuseIfStopped({ overrides }: StatusReport, target: string): void {
  const stop = overrides.find((each) => each.kind === "stop" && each.target === target);
  if (stop === undefined || (stop.reason === RESTART_REASON && stop.expires !== undefined)) return;
  const message = `${target} was stopped by ${stop.author}, so it is not restarted`;
  throw new CliError("OVERRIDDEN", message, `paceline resource start ${target}`);
}

function showRestart(context: CliContext, plan: ChangePlan, target: string): ExitCode {
  if (plan.unknown !== undefined) throw plan.unknown;
  const effect = `${target} has been restarted; these resources stop first, and then start again`;
  return showDryRun(context, [effect], { changes: plan.changes });
}
