/*
 * Only this folder starts processes:
 *
 * - `runProgram` runs a program to its end; `ProcessRun` implements its timeout, kill and output.
 *   `runTool` (system tools) and `runShell` (users' scripts) build on it.
 * - `startHelper` starts a long-lived helper.
 * - `startTool` starts a program whose streams the caller handles.
 * - `runBlocking` is for the few callers that cannot return to the event loop.
 */
import {
  type ChildProcess,
  type ChildProcessWithoutNullStreams,
  type SpawnSyncOptions,
  spawn,
  spawnSync,
} from "node:child_process";
import type { Socket } from "node:net";

export const STANDARD_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/** An executable file and its arguments. */
export type Program = readonly [string, ...string[]];

export type HelperProcess = ChildProcess;

export interface HelperOptions {
  /** The standard streams that are connected to the daemon. The others are /dev/null. */
  readonly pipes: readonly ("stdin" | "stdout" | "stderr")[];
  /** The complete environment. Default: only the standard PATH. */
  readonly env?: NodeJS.ProcessEnv;
  /** Default: the root directory. */
  readonly cwd?: string;
  /** Neither the process nor its pipes keep the daemon from exiting. */
  readonly unref?: boolean;
}

/**
 * Starts a helper in its own session, which no signal to the daemon's group or terminal reaches.
 * Like `spawn`, it throws on some failures and emits "error" on others.
 */
export function startHelper(
  [file, ...args]: Program,
  { pipes, env = { PATH: STANDARD_PATH }, cwd = "/", unref = false }: HelperOptions,
): HelperProcess {
  const streams = ["stdin", "stdout", "stderr"] as const;
  const stdio = streams.map((name) => (pipes.includes(name) ? "pipe" : "ignore"));
  const child = spawn(file, args, { cwd, env, detached: true, stdio });
  // A write fails if the helper has exited, which its owner handles.
  child.stdin?.on("error", () => undefined);
  if (unref) {
    child.unref();
    for (const name of pipes) (child[name] as Socket | null)?.unref();
  }
  return child;
}

/** The program stays in the caller's process group, and all its standard streams are pipes. */
export function startTool(
  [file, ...args]: Program,
  env: NodeJS.ProcessEnv,
): ChildProcessWithoutNullStreams {
  return spawn(file, args, { env });
}

/** Blocks the thread until the program exits, and returns its stdout. On failure, throws an error with its stderr. */
export function runBlocking(
  [file, ...args]: Program,
  options: Pick<SpawnSyncOptions, "env" | "input" | "maxBuffer" | "timeout"> = {},
): Buffer {
  const { error, status, stdout, stderr } = spawnSync(file, args, options);
  if (error !== undefined) throw error;
  if (status !== 0) throw new Error(stderr.toString().trim());
  return stdout;
}
