import type { Millis } from "../../core/units.ts";
import { maskValue } from "../../model/definition/secret-mask.ts";
import { PriorityReset } from "./priority-reset.ts";
import { joinResourceCgroup } from "./resource-cgroup.ts";
import { runProgram } from "./run-program.ts";

export interface ShellOptions {
  /** Variables in addition to PATH and LANG. */
  readonly env?: Readonly<Record<string, string>>;
  /** The positional parameters, starting with `$1`. */
  readonly args?: readonly string[];
  readonly timeoutMs: Millis;
  /** Sends the command's output to stderr instead of discarding it. */
  readonly isShown?: boolean;
}

/** The shell waits here until its priority is reset, so that its children inherit the new one. */
const GATE = "read -r _; exec </dev/null; ";

/** Runs a user's shell command with normal priority. Rejects unless it exits with 0 in time. */
export async function runShell(
  command: string,
  { env = {}, args = [], timeoutMs, isShown = false }: ShellOptions,
): Promise<void> {
  const priority = new PriorityReset();
  const script = joinResourceCgroup() + GATE + command;
  const program = priority.program("/bin/sh", ["-c", script, "sh", ...args]);
  const output = isShown ? 2 : "ignore";
  const { code, signal, killedFor, startError } = await runProgram(program, {
    cwd: "/",
    env: { PATH: process.env["PATH"] ?? "/usr/bin:/bin", LANG: "C.UTF-8", ...env },
    detached: true,
    fastPath: true,
    stdin: { text: "\n" },
    stdout: output,
    stderr: output,
    timeoutMs,
    reapMs: 0,
    onSpawn: (pid) => priority.reset(pid),
  });
  if (startError !== undefined) throw startError;
  const shown = maskValue("", command, true);
  if (killedFor !== undefined)
    throw new Error(`${shown} did not end within ${timeoutMs} ms and was killed`);
  if (code !== 0) throw new Error(`${shown} ended with ${signal ?? code}`);
}
