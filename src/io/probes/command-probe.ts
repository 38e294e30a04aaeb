import { spanText } from "../../core/span-text.ts";
import type { Millis } from "../../core/units.ts";
import { maskSecrets } from "../../model/definition/secret-mask.ts";
import { OutputTail } from "../process/process-output.ts";
import type { ProcessResult } from "../process/process-run.ts";
import { runProgram } from "../process/run-program.ts";

/** The number of bytes kept from the end of the output. */
const OUTPUT_MAX = 1_000;

/** The line is truncated to fit in a table. */
const LINE_MAX = 100;

const DRAIN_MS = 100;

export interface CommandResult {
  readonly code: number | null;
  /** The reason for a failure. */
  readonly complaint?: string;
}

/** Resolves with the reason why a check's command failed, or undefined if it passed. */
export async function complaintOf(
  command: string,
  env: Readonly<Record<string, string>>,
  timeoutMs: Millis,
): Promise<string | undefined> {
  return (await runCheckCommand(command, env, timeoutMs)).complaint;
}

/** Background processes are killed at a timeout, and otherwise left running. Never rejects. */
export async function runCheckCommand(
  command: string,
  env: Readonly<Record<string, string>>,
  timeoutMs: Millis,
): Promise<CommandResult> {
  const output = new OutputTail(OUTPUT_MAX);
  const result = await runProgram(["sh", "-c", command], {
    env: { ...process.env, ...env },
    detached: true,
    fastPath: true,
    stdout: output.push,
    stderr: output.push,
    timeoutMs,
    drainMs: DRAIN_MS,
    keepsPipesOpen: true,
  });
  const { code } = result;
  if (code === 0) return { code };
  const lastLine = output.text().trim().split("\n").at(-1)?.trim() ?? "";
  const shown = maskSecrets(lastLine, { command }).slice(0, LINE_MAX);
  const how = endingOf(result, timeoutMs);
  return { code, complaint: shown === "" ? how : `${how}: ${shown}` };
}

/** Describes how a failed command ended. */
export function endingOf(
  { code, signal, killedFor, startError }: ProcessResult,
  timeoutMs: Millis,
): string {
  if (killedFor === "timeout")
    return `it had not ended after its timeout of ${spanText(timeoutMs)}`;
  return startError?.message ?? (code === null ? `killed by ${signal}` : `exit code ${code}`);
}
