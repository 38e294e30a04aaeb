import type { ChildProcess } from "node:child_process";
import type { Socket } from "node:net";
import type { Millis } from "../../core/units.ts";
import { killGroup, killStartingGroup } from "./process-group.ts";

/** The destination of an output stream: a listener, /dev/null, the same stream of this process, or its stderr. */
export type Output = ((chunk: Buffer) => void) | "ignore" | "inherit" | 2;

export interface RunOptions {
  /** The complete environment. Default: that of this process. */
  readonly env?: NodeJS.ProcessEnv;
  readonly cwd?: string;
  /** Default: /dev/null. */
  readonly stdin?: { readonly text: string } | "ignore" | "inherit";
  readonly stdout?: Output;
  readonly stderr?: Output;
  /** The process gets its own session and group, and a kill applies to the whole group. */
  readonly detached?: boolean;
  /** Default: no timeout. */
  readonly timeoutMs?: Millis;
  /** Default: SIGKILL. */
  readonly killSignal?: NodeJS.Signals;
  /** How long to wait for a killed process, which may be in uninterruptible sleep. Default: until it exits. */
  readonly reapMs?: Millis;
  /** How long to wait for output after the exit. Default: until the pipes close or the timeout expires. */
  readonly drainMs?: Millis;
  /** Keeps reading after the run, so that background processes get no SIGPIPE. Only a failed run awaits its output. */
  readonly keepsPipesOpen?: boolean;
  /** Called before the process receives its input. */
  readonly onSpawn?: (pid: number) => void;
}

export type KillReason = "timeout" | "cancelled";

/** `code` and `signal` are both null if the process did not start or its exit was not seen. */
export interface ProcessResult {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  readonly killedFor: KillReason | undefined;
  readonly startError?: NodeJS.ErrnoException;
  /** The process had not exited `reapMs` after it was killed. */
  readonly isStuck?: boolean;
}

/**
 * The timeout, kill and output of one run, for a child of this process (`follow`) or of a runner
 * shell (`awaitStart`, `started`, `end`). Calls `onEnd` exactly once.
 *
 * The timeouts of Node.js and execa are not used: they kill only the direct child, and execa then
 * waits for the pipes, which a process left behind can hold open forever.
 */
export class ProcessRun {
  readonly options: RunOptions;
  readonly #onEnd: (result: ProcessResult) => void;
  #child: ChildProcess | undefined;
  #pid: number | undefined;
  #preventStart: (() => void) | undefined;
  #timer: NodeJS.Timeout | undefined;
  #killedFor: KillReason | undefined;
  #exit: Pick<ProcessResult, "code" | "signal"> | undefined;
  #hasEnded = false;

  constructor(options: RunOptions, onEnd: (result: ProcessResult) => void) {
    this.options = options;
    this.#onEnd = onEnd;
  }

  get pid(): number | undefined {
    return this.#pid;
  }

  get isKilled(): boolean {
    return this.#killedFor !== undefined;
  }

  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  /** Supervises a child that was just spawned, and restarts the timeout. */
  follow(child: ChildProcess): void {
    const { stdin, stdout, stderr, onSpawn } = this.options;
    this.#child = child;
    this.#pid = child.pid;
    child.on("error", (startError) => this.end({ startError }));
    if (child.pid === undefined) return;
    onSpawn?.(child.pid);
    // The process may exit without reading its input.
    for (const pipe of child.stdio) pipe?.on("error", () => undefined);
    if (typeof stdin === "object") child.stdin?.end(stdin.text);
    if (typeof stdout === "function") child.stdout?.on("data", stdout);
    if (typeof stderr === "function") child.stderr?.on("data", stderr);
    child.once("exit", (code, signal) => this.#exited(code, signal));
    child.once("close", () => this.end());
    this.#startTimeout();
  }

  /** Starts the timeout for a run that a shell will start. A kill before `started` calls `preventStart`. */
  awaitStart(preventStart: () => void): void {
    this.#preventStart = preventStart;
    this.#startTimeout();
  }

  started(pid: number): void {
    this.#pid = pid;
    if (this.isKilled) this.#signal();
  }

  kill(reason: KillReason): void {
    if (this.#hasEnded) return;
    if (this.#exit !== undefined) {
      // The remaining members of the group are services that the process started: leave them running.
      if (this.options.drainMs === undefined) this.#after(0, () => this.end());
      return;
    }
    this.#killedFor ??= reason;
    this.#signal();
    this.#after(this.options.reapMs, () => this.end({ isStuck: true }));
  }

  /** Reports the result. Further calls have no effect. */
  end(result: Partial<ProcessResult> = {}): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    clearTimeout(this.#timer);
    // Neither an open pipe nor a stuck process may keep this process from exiting.
    for (const pipe of [this.#child?.stdout, this.#child?.stderr]) {
      if (this.options.keepsPipesOpen && this.#exit) (pipe as Socket | null)?.unref();
      else pipe?.destroy();
    }
    this.#child?.unref();
    this.#onEnd({ code: null, signal: null, killedFor: this.#killedFor, ...this.#exit, ...result });
  }

  #signal(): void {
    const { detached, killSignal = "SIGKILL" } = this.options;
    if (this.#pid === undefined) this.#preventStart?.();
    else if (this.#child === undefined) killStartingGroup(this.#pid);
    else if (detached) killGroup(this.#pid, killSignal);
    else this.#child.kill(killSignal);
  }

  #exited(code: number | null, signal: NodeJS.Signals | null): void {
    const { drainMs, keepsPipesOpen } = this.options;
    this.#exit = { code, signal };
    if (keepsPipesOpen && code === 0) this.end();
    else if (drainMs !== undefined || this.isKilled) this.#after(drainMs ?? 0, () => this.end());
  }

  #startTimeout(): void {
    this.#after(this.options.timeoutMs, () => this.kill("timeout"));
  }

  /**
   * Replaces the timer. If this process was paused, the child may have exited long ago: Node.js
   * handles timers first, then pipes and exits, then immediates.
   */
  #after(ms: Millis | undefined, act: () => void): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    if (ms === undefined || this.#hasEnded) return;
    const timer = setTimeout(() => setImmediate(() => this.#timer === timer && act()), ms);
    this.#timer = timer;
  }
}
