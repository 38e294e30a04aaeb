import { EXECUTION, OCF } from "../model/agents/exit-code.ts";
import type { AgentOutcome } from "../model/agents/operation.ts";

/** The outcome of a run as the history stores it. */
export interface RecordedOutcome {
  readonly rc: number;
  readonly status: number;
  readonly exitReason: string;
  /** The agent's run itself; absent where none ran. */
  readonly run?: Pick<AgentOutcome, "stdout" | "stderr" | "durationMs">;
}

/** Converts the executor's outcome to the values that Pacemaker would record. */
export function recordedOutcome(outcome: AgentOutcome, timeoutMs: number): RecordedOutcome {
  switch (outcome.reason) {
    case "exited":
      return exited(outcome);
    case "timeout":
      return {
        rc: OCF.genericError,
        status: EXECUTION.timeout,
        exitReason: outcome.message ?? `did not end within ${timeoutMs} ms and was killed`,
      };
    case "cancelled":
      return { rc: OCF.genericError, status: EXECUTION.cancelled, exitReason: "cancelled" };
    case "not-started":
      return notStarted(outcome);
    case "killed":
      return {
        rc: OCF.genericError,
        status: EXECUTION.error,
        exitReason: outcome.message ?? "killed by a signal",
      };
  }
}

function exited(outcome: AgentOutcome): RecordedOutcome {
  const rc = outcome.rc ?? OCF.genericError;
  const said = agentExitReason(outcome.stderr) || outcome.message;
  const exitReason = said || (STATE_CODES.has(rc) ? "" : lastLine(outcome));
  if (CANNOT_RUN.has(rc)) {
    const reason =
      exitReason || `exit code ${rc}: the agent, or a program that it calls, can't be executed`;
    return { rc: OCF.notInstalled, status: EXECUTION.done, exitReason: reason };
  }
  if (rc !== OCF.pending) return { rc, status: EXECUTION.done, exitReason };
  // An agent that exits 193 must not look as if it were still running.
  const odd = { rc: OCF.genericError, status: EXECUTION.done };
  return { ...odd, exitReason: exitReason || `exit code ${rc}` };
}

/** A shell's exit codes for a program that is not executable or not found (POSIX, "Exit Status"). */
const CANNOT_RUN: ReadonlySet<number> = new Set([126, 127]);

/** These codes report a state rather than a failure, so the output is not used as an exit reason. */
const STATE_CODES: ReadonlySet<number> = new Set([
  OCF.success,
  OCF.notRunning,
  OCF.runningPromoted,
  OCF.degraded,
  OCF.degradedPromoted,
]);
const LAST_LINE_MAX = 200;

/**
 * Most agents and all plain commands give no reason, but say what is wrong in their last line. Init
 * scripts write it to their standard output.
 */
function lastLine({ stdout, stderr }: AgentOutcome): string {
  for (const output of [stderr, stdout]) {
    const lines = output.split("\n").filter((line) => line.trim() !== "" && !isAboutLogging(line));
    const last = lines.at(-1);
    if (last !== undefined) return last.trim().slice(0, LAST_LINE_MAX);
  }
  return "";
}

/** Without syslog, as in a container, logger prints an error for every line that an agent logs. */
export function isAboutLogging(line: string): boolean {
  return line.startsWith("logger: ");
}

function notStarted(outcome: AgentOutcome): RecordedOutcome {
  const rc = outcome.rc ?? OCF.notInstalled;
  return {
    rc,
    status: rc === OCF.notInstalled ? EXECUTION.notInstalled : EXECUTION.error,
    exitReason: outcome.message ?? "the agent could not be started",
  };
}

export const EXIT_REASON = "ocf-exit-reason:";
const EXIT_REASON_MAX = 500;

/** The last `ocf-exit-reason:` line that the agent wrote to stderr, empty if none (OCF 1.1). */
export function agentExitReason(stderr: string): string {
  const at = stderr.lastIndexOf(EXIT_REASON);
  if (at < 0) return "";
  const end = stderr.indexOf("\n", at);
  const line = stderr.slice(at + EXIT_REASON.length, end < 0 ? undefined : end);
  return line.trim().slice(0, EXIT_REASON_MAX);
}
