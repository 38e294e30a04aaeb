import type { Millis } from "../../core/units.ts";
import { parseDuration } from "../../core/written-duration.ts";
import { findProblems } from "../../health/problems.ts";
import { findShortfalls, findTakeoverGaps, type Shortfall } from "../../health/redundancy.ts";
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
      if (shortfalls.some(({ code }) => code !== "NO_TAKEOVER")) return shortfalls;
      return await withoutInherent(client, report, [...shortfalls, ...findTakeoverGaps(report)]);
    },
  });
}

/** Leaves out the resources that lack a successor because the definition allows them none. */
async function withoutInherent(
  client: ControlClient,
  report: StatusReport,
  shortfalls: readonly Shortfall[],
): Promise<Shortfall[]> {
  if (shortfalls.length === 0) return [];
  const { limitsInForce } = await import("../common/limits-in-force.ts");
  const limits = await limitsInForce(client, report);
  const stops = new Map<string, readonly string[]>();
  return shortfalls.filter(({ code, node, resource = "" }) => {
    const primary = report.resources.find(
      (row) => row.resource === resource && row.role === "Promoted",
    );
    const lost = (code === "FAILOVER_GAP" ? node : primary?.nodes[0]) ?? "";
    if (!stops.has(lost)) stops.set(lost, limits.without(lost).stopped);
    return !stops.get(lost)!.includes(resource);
  });
}
