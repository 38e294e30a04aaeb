import { isActiveCode } from "../model/agents/exit-code.ts";
import type { OperationRequest } from "../model/agents/operation.ts";
import type { LastRun } from "../model/cluster/cluster-status.ts";
import { maskSecrets } from "../model/definition/secret-mask.ts";
import { EXIT_REASON, isAboutLogging, type RecordedOutcome } from "./ocf-outcome.ts";

/**
 * The number of trailing characters kept per stream. They are sent to the DC with every change of
 * the resource, so only a trace keeps the full output.
 */
const OUTPUT_MAX = 1_000;
const OUTPUT_MAX_FAILED = 2_000;

/** Summarizes a finished operation for display. */
export function lastRun(
  { operation, intervalMs, params }: OperationRequest,
  { rc, status, exitReason, run }: RecordedOutcome,
  isUnexpected: boolean,
  at: number,
): LastRun {
  // A probe that finds something running has not failed.
  const isProbe = operation === "monitor" && intervalMs === 0;
  const failed = isUnexpected && !(isProbe && isActiveCode(rc));
  const max = failed ? OUTPUT_MAX_FAILED : OUTPUT_MAX;
  const { durationMs } = run ?? {};
  const stdout = maskSecrets(run?.stdout ?? "", params);
  const stderr = maskSecrets(told(run?.stderr ?? ""), params);
  return {
    ...{ operation, intervalMs, rc, status, failed, at },
    ...(durationMs === undefined ? {} : { tookMs: Math.round(durationMs) }),
    ...(exitReason === "" ? {} : { exitReason }),
    ...(stdout.trim() === "" ? {} : { stdout: tail(stdout, max) }),
    ...(stderr.trim() === "" ? {} : { stderr: tail(stderr, max) }),
  };
}

/** Removes logger noise, and the exit reason, which is shown separately. */
function told(stderr: string): string {
  const lines = stderr.split("\n");
  return lines.filter((line) => !line.startsWith(EXIT_REASON) && !isAboutLogging(line)).join("\n");
}

function tail(text: string, max: number): string {
  const said = text.trimEnd();
  return said.length <= max ? said : `…${said.slice(1 - max)}`;
}
