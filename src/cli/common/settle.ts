import { setTimeout as sleep } from "node:timers/promises";
import { oneLine } from "../../core/listed-text.ts";
import { spanText } from "../../core/span-text.ts";
import type { Millis, WallTime } from "../../core/units.ts";
import { transitionWait } from "../../health/cluster-problems.ts";
import { findProblems } from "../../health/problems.ts";
import type { ControlClient } from "../../io/control/control-client.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import type { CliContext } from "./cli-context.ts";
import { CliError, shownError } from "./cli-error.ts";

/** Time for the answer itself to travel, on top of the time to wait. */
const ANSWER_MARGIN_MS = 5_000;

/** These errors occur while the DC changes, which the awaited change itself often causes. */
const TRANSIENT_CODES: ReadonlySet<string> = new Set(["NO_DC", "NOT_QUORATE"]);
const RETRY_MS = 200;

/**
 * Waits until the cluster has settled and returns its status. A TIMED_OUT error lists the work
 * still in progress.
 */
export async function settle(client: ControlClient, timeoutMs: Millis): Promise<StatusReport> {
  for (let leftMs = timeoutMs; ;) {
    const started = performance.now();
    try {
      await client.request(
        { method: "wait", timeoutMs: Math.ceil(leftMs) },
        { timeoutMs: leftMs + ANSWER_MARGIN_MS },
      );
      return await client.request({ method: "status" });
    } catch (error) {
      const { code } = shownError(error);
      leftMs -= performance.now() - started + RETRY_MS;
      const over = code === "TIMED_OUT" || code === "NO_ANSWER" || leftMs <= 0;
      if (!over && !TRANSIENT_CODES.has(code)) throw error;
      if (over) throw await notSettled(client, timeoutMs);
      await sleep(RETRY_MS);
    }
  }
}

async function notSettled(client: ControlClient, timeoutMs: Millis): Promise<CliError> {
  const report = await client.request({ method: "status" }).catch(() => undefined);
  const message = `not settled after ${spanText(timeoutMs)}`;
  if (report === undefined) return new CliError("TIMED_OUT", message);
  const running = report.transition.running.map(
    (each) =>
      `${[each.operation, each.resource].filter(Boolean).join(" ")} on ${each.node} for ${spanText(report.at - each.since)}`,
  );
  const waiting = transitionWait(report.transition) ?? [];
  const worst = findProblems(report)
    .filter((each) => each.severity === "error")
    .map((each) => oneLine(each.text));
  const why = [running, waiting, worst].flat().slice(0, 3).join("; ");
  const hint = "it continues in the background: follow it with paceline status --watch";
  return new CliError("TIMED_OUT", why === "" ? message : `${message}: ${why}`, hint);
}

/** A resource that failed during the wait must run for this long to count as stable. */
const CALM_MS: Millis = 10_000;

/**
 * Like `settle`, but keeps waiting while a resource may be about to fail again. A service that
 * crashes every three seconds looks settled between crashes.
 */
export async function settleUntilStable(
  client: ControlClient,
  timeoutMs: Millis,
): Promise<StatusReport> {
  const started = performance.now();
  for (let since: WallTime | undefined; ;) {
    const leftMs = since === undefined ? timeoutMs : timeoutMs - (performance.now() - started);
    const report = await settle(client, leftMs);
    const passedMs = performance.now() - started;
    since ??= report.at - passedMs;
    if (timeoutMs - passedMs < 2 * CALM_CHECK_MS || !hasRecentFailure(report, since)) return report;
    await sleep(CALM_CHECK_MS);
  }
}

const CALM_CHECK_MS: Millis = 1_000;

/**
 * Whether a running resource failed recently. A flapping resource that has failed again since the
 * wait began is not waited for.
 */
function hasRecentFailure({ resources, failures, at }: StatusReport, since: WallTime): boolean {
  return resources.some(({ id, nodes, blocked, trouble }) => {
    if (nodes.length === 0 || blocked !== null) return false;
    if (trouble?.code === "FLAPPING") return trouble.last < since;
    // Failures are dated in whole seconds.
    return failures.some(
      (each) => each.resource === id && each.at + 1_000 > since && at - each.at < CALM_MS,
    );
  });
}

/** Implements `--wait`: waits until the cluster has settled, then verifies the result. */
export async function settleAndVerify(
  context: CliContext,
  client: ControlClient,
  timeoutMs: Millis,
  verify: (report: StatusReport) => CliError | string,
): Promise<StatusReport> {
  const started = context.now();
  const report = await settleUntilStable(client, timeoutMs);
  const verdict = verify(report);
  if (verdict instanceof CliError) throw verdict;
  if (!context.json) {
    const took = spanText(context.now() - started);
    context.out(`${context.paint("green", "settled")} after ${took}: ${verdict}\n`);
  }
  return report;
}
