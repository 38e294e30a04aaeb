import type { Millis } from "../../core/units.ts";
import { maskValue } from "../../model/definition/secret-mask.ts";
import { ProcessCalmer } from "./priority-reset.ts";
import { joinResourceCgroup } from "./resource-cgroup.ts";
import { runProgram } from "./run-program.ts";

export interface ShellOptions {
  /** Beside PATH and LANG. */
  readonly env?: Readonly<Record<string, string>>;
  /** What the command finds as `$1` and so on. */
  readonly args?: readonly string[];
  readonly timeoutMs: Millis;
  /** What it prints goes to stderr, and nowhere otherwise. */
  readonly isShown?: boolean;
}

/** The shell waits here until it has been calmed: what it had started by then would not be. */
const GATE = "read -r _; exec </dev/null; ";

/** Runs a command that people wrote, with a shell and as an ordinary process; rejects unless it ends with 0 in time. */
export async function runShell(
  command: string,
  { env = {}, args = [], timeoutMs, isShown = false }: ShellOptions,
): Promise<void> {
  const priority = new ProcessCalmer();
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
    onSpawn: (pid) => priority.calm(pid),
  });
  if (startError !== undefined) throw startError;
  const shown = maskValue("", command, true);
  if (killedFor !== undefined)
    throw new Error(`${shown} did not end within ${timeoutMs} ms and was killed`);
  if (code !== 0) throw new Error(`${shown} ended with ${signal ?? code}`);
}
