import { isActiveCode } from "../model/agents/exit-code.ts";
import type { OperationRequest } from "../model/agents/operation.ts";
import type { LastRun } from "../model/cluster/cluster-status.ts";
import { maskSecrets } from "../model/definition/secret-mask.ts";
import { EXIT_REASON, isAboutLogging, type RecordedOutcome } from "./ocf-outcome.ts";

/**
 * How much of each stream is kept, in characters; the end counts. All of it travels to the coordinator
 * whenever something of its resource changes: a trace keeps the whole.
 */
const SAID_MAX = 1_000;
const SAID_MAX_FAILED = 2_000;

/** What people are shown of an operation that has ended. */
export function lastRun(
  { operation, intervalMs, params, standingFor }: OperationRequest,
  { rc, status, exitReason, run }: RecordedOutcome,
  isUnexpected: boolean,
  at: number,
): LastRun {
  // A probe that finds something running has not failed.
  const isProbe = operation === "monitor" && intervalMs === 0;
  const failed = isUnexpected && !(isProbe && isActiveCode(rc));
  const max = failed ? SAID_MAX_FAILED : SAID_MAX;
  const { durationMs } = run ?? {};
  const stdout = maskSecrets(run?.stdout ?? "", params);
  const stderr = maskSecrets(told(run?.stderr ?? ""), params);
  return {
    ...{ operation, intervalMs, rc, status, failed, at },
    ...(durationMs === undefined ? {} : { tookMs: Math.round(durationMs) }),
    ...(standingFor === undefined ? {} : { standingFor }),
    ...(exitReason === "" ? {} : { exitReason }),
    ...(stdout.trim() === "" ? {} : { stdout: tail(stdout, max) }),
    ...(stderr.trim() === "" ? {} : { stderr: tail(stderr, max) }),
  };
}

/** Without the reason, which stands by itself. */
function told(stderr: string): string {
  const lines = stderr.split("\n");
  return lines.filter((line) => !line.startsWith(EXIT_REASON) && !isAboutLogging(line)).join("\n");
}

function tail(text: string, max: number): string {
  const said = text.trimEnd();
  return said.length <= max ? said : `…${said.slice(1 - max)}`;
}
