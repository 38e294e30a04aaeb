import { spawn } from "node:child_process";
import { type Output, type ProcessResult, ProcessRun, type RunOptions } from "./process-run.ts";
import type { Program } from "./start-process.ts";

export interface ProgramOptions extends RunOptions {
  /**
   * Starts the process at once and without execa, which adds 14 MB to the daemon and 1.3 ms to a run.
   * For programs that run while the daemon starts, during a takeover or every few seconds.
   */
  readonly fastPath?: boolean;
  readonly cancelSignal?: AbortSignal | undefined;
}

/** Runs a program to its end. Never rejects. */
export function runProgram(program: Program, options: ProgramOptions): Promise<ProcessResult> {
  return new Promise((resolve) => {
    const run = new ProcessRun(options, resolve);
    options.cancelSignal?.addEventListener("abort", () => run.kill("cancelled"));
    if (options.cancelSignal?.aborted) run.end({ killedFor: "cancelled" });
    else if (options.fastPath) startDirectly(program, run);
    else startWithExeca(program, run).catch((startError) => run.end({ startError }));
  });
}

/** Starts the process of a run on the fast path. The run never ends within this call. */
export function startDirectly([file, ...args]: Program, run: ProcessRun): void {
  try {
    const { stdio, ...options } = spawnOptions(run.options);
    run.follow(spawn(file, args, { ...options, stdio: [...stdio] }));
  } catch (error) {
    // For example, an argument is too large or contains a NUL.
    setImmediate(() => run.end({ startError: error as Error }));
  }
}

async function startWithExeca([file, ...args]: Program, run: ProcessRun): Promise<void> {
  const { execa } = await import("execa");
  if (run.isKilled) return run.end();
  const child = execa(file, args, {
    ...spawnOptions(run.options),
    extendEnv: false,
    cleanup: false,
    reject: false,
    buffer: false,
    forceKillAfterDelay: false,
  });
  if (child.pid === undefined) throw (await child).cause;
  run.follow(child.nodeChildProcess);
}

function spawnOptions(options: RunOptions) {
  const { env = process.env, cwd, detached = false, stdin = "ignore", stdout, stderr } = options;
  const modeOf = (output: Output = "ignore") => (typeof output === "function" ? "pipe" : output);
  return {
    env,
    detached,
    ...(cwd === undefined ? {} : { cwd }),
    stdio: [typeof stdin === "object" ? "pipe" : stdin, modeOf(stdout), modeOf(stderr)] as const,
  };
}
