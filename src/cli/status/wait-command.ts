import type { Millis } from "../../core/units.ts";
import { parseDuration } from "../../core/written-duration.ts";
import { findProblems } from "../../health/problems.ts";
import { findShortfalls, type Shortfall } from "../../health/redundancy.ts";
import type { ControlClient } from "../../io/control/control-client.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import { summaryLine } from "../../views/status/status-view.ts";
import { awaitState } from "../common/awaited-state.ts";
import { type CliContext, printJson, withClient } from "../common/cli-context.ts";
import { CliError, usageError } from "../common/cli-error.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";
import { verifyHealthy } from "../common/health-verdict.ts";
import { settle, settleUntilStable } from "../common/settle.ts";

export interface WaitCommandOptions {
  /** Fail if a wanted resource is not running. */
  readonly check?: boolean;
  /** Also wait until no node or replica is missing. */
  readonly redundant?: boolean;
}

/** `paceline wait [timeout]`. */
export async function waitCommand(
  context: CliContext,
  timeout: string | undefined,
  { check = false, redundant = false }: WaitCommandOptions,
): Promise<ExitCode> {
  const timeoutMs = parseDuration(timeout ?? "60s");
  if (timeoutMs === undefined) throw usageError(`${timeout} is not a time: write 30s, 5min or 1h`);
  const report = await withClient(context, (client) => {
    if (redundant) return awaitRedundancy(client, timeoutMs);
    return (check ? settleUntilStable : settle)(client, timeoutMs);
  });
  const verdict = check || redundant ? verifyHealthy("")(report) : undefined;
  if (verdict instanceof CliError) throw verdict;
  if (context.json) printJson(context, { settled: true, ...(redundant && { redundant }) });
  else if (redundant) context.out(`settled: ${GOAL}\n`);
  else context.out(`settled: ${summaryLine(report, findProblems(report))}\n`);
  return EXIT.ok;
}

const GOAL = "the cluster has all the redundancy that its definition allows";

function awaitRedundancy(client: ControlClient, timeoutMs: Millis): Promise<StatusReport> {
  return awaitState(client, timeoutMs, {
    goal: GOAL,
    missing: async (report) => {
      const shortfalls = findShortfalls(report);
      return (await areInherent(client, report, shortfalls)) ? [] : shortfalls;
    },
  });
}

/** Whether all that is missing is a successor for primaries that the definition does not allow elsewhere. */
async function areInherent(
  client: ControlClient,
  { resources, at }: StatusReport,
  shortfalls: readonly Shortfall[],
): Promise<boolean> {
  if (shortfalls.length === 0 || shortfalls.some(({ code }) => code !== "NO_TAKEOVER"))
    return false;
  const { limitsInForce } = await import("../common/limits-in-force.ts");
  const limits = await limitsInForce(client, at);
  return shortfalls.every(({ resource = "" }) => {
    const primary = resources.find((row) => row.resource === resource && row.role === "Promoted");
    return limits.without(primary?.nodes[0] ?? "").stopped.includes(resource);
  });
}
