import { spawn } from "node:child_process";
import type { Millis } from "../../core/units.ts";
import { maskValue } from "../../model/definition/secret-mask.ts";
import { ProcessCalmer } from "./priority-reset.ts";
import { killGroup } from "./process-group.ts";
import { joinResourceCgroup } from "./resource-cgroup.ts";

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
export function runShell(
  command: string,
  { env = {}, args = [], timeoutMs, isShown = false }: ShellOptions,
): Promise<void> {
  const shown = maskValue("", command, true);
  return new Promise((resolve, reject) => {
    const calmer = new ProcessCalmer();
    const script = joinResourceCgroup() + GATE + command;
    const [file, ...words] = calmer.program("/bin/sh", ["-c", script, "sh", ...args]);
    const child = spawn(file, words, {
      cwd: "/",
      env: { PATH: process.env["PATH"] ?? "/usr/bin:/bin", LANG: "C.UTF-8", ...env },
      detached: true,
      stdio: isShown ? ["pipe", 2, 2] : ["pipe", "ignore", "ignore"],
    });
    if (child.pid !== undefined) calmer.calm(child.pid);
    child.stdin?.on("error", () => undefined).end("\n");
    const timer = setTimeout(() => {
      killGroup(child.pid);
      reject(new Error(`${shown} did not end within ${timeoutMs} ms and was killed`));
    }, timeoutMs);
    const end = (error?: Error): void => {
      clearTimeout(timer);
      if (error === undefined) resolve();
      else reject(error);
    };
    child.once("error", end);
    child.once("exit", (code, signal) => {
      end(code === 0 ? undefined : new Error(`${shown} ended with ${signal ?? code}`));
    });
  });
}
