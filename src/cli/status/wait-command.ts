import { parseDuration } from "../../core/written-duration.ts";
import { findProblems } from "../../health/problems.ts";
import { summaryLine } from "../../views/status/status-view.ts";
import { type CliContext, printJson, withClient } from "../common/cli-context.ts";
import { CliError, usageError } from "../common/cli-error.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";
import { verifyHealthy } from "../common/health-verdict.ts";
import { settle, settleUntilStable } from "../common/settle.ts";

/** `paceline wait [timeout]`. With `check`, it also fails if a wanted resource is not running. */
export async function waitCommand(
  context: CliContext,
  timeout = "60s",
  check = false,
): Promise<ExitCode> {
  const timeoutMs = parseDuration(timeout);
  if (timeoutMs === undefined) throw usageError(`${timeout} is not a time: write 30s, 5min or 1h`);
  const settled = check ? settleUntilStable : settle;
  const report = await withClient(context, (client) => settled(client, timeoutMs));
  const verdict = check
    ? verifyHealthy("everything that should run is running")(report)
    : undefined;
  if (verdict instanceof CliError) throw verdict;
  if (context.json) printJson(context, { settled: true });
  else context.out(`settled: ${summaryLine(report, findProblems(report))}\n`);
  return EXIT.ok;
}
