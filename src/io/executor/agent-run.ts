import { type ChildProcess, spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { errorText } from "../../core/error-text.ts";
import type { AgentCommand, AgentOutcome } from "../../model/agents/operation.ts";
import { maskSecrets } from "../../model/definition/secret-mask.ts";
import { OutputTail } from "../process/output-tail.ts";
import type { RunnerPool } from "./runner-pool.ts";
import type { RunnerShell } from "./runner-shell.ts";

/** After an agent's exit: how long what it wrote may take to arrive. */
const DRAIN_MS = 25;
/** After SIGKILL: how long until the run is given up (a process in uninterruptible sleep). */
const REAP_MS = 1000;

/** These run again if their shell dies: a failure would restart a healthy resource, or fence the node. */
const REPEATABLE: ReadonlySet<string> = new Set(["monitor", "stop", "demote", "meta-data"]);

/** One agent run, from its start to its one outcome. */
export class AgentRun {
  readonly #command: AgentCommand;
  readonly #program: readonly [string, ...string[]];
  readonly #env: Readonly<Record<string, string>>;
  readonly #onDone: (outcome: AgentOutcome) => void;
  readonly #stdout: OutputTail;
  readonly #stderr: OutputTail;
  #child: ChildProcess | undefined;
  #shell: RunnerShell | undefined;
  #startedAt = 0;
  #timer: NodeJS.Timeout | undefined;
  /** Why it was killed here, if it was. */
  #killedFor: "timeout" | "cancelled" | undefined;
  /** Leads the run's process group; undefined until that is known. */
  #pid: number | undefined;
  #hasExited = false;
  #settled = false;

  constructor(
    command: AgentCommand,
    program: readonly [string, ...string[]],
    env: Readonly<Record<string, string>>,
    outputMax: number,
    onDone: (outcome: AgentOutcome) => void,
  ) {
    this.#command = command;
    this.#program = program;
    this.#env = env;
    this.#stdout = new OutputTail(outputMax);
    this.#stderr = new OutputTail(outputMax);
    this.#onDone = onDone;
  }

  start(onStarted: (pid: number) => void): void {
    this.#startedAt = performance.now();
    const [file, ...args] = this.#program;
    try {
      const child = spawn(file, args, {
        cwd: "/",
        env: this.#env,
        detached: true,
        stdio: ["ignore", "pipe", "pipe"],
      });
      this.#child = child;
      child.on("error", (error) => this.#failed(error));
      if (child.pid === undefined) return;
      onStarted(child.pid);
      this.#follow(child);
    } catch (error) {
      // Arguments that the system can't even be given (too large, a NUL within).
      setImmediate(() => this.#failed(error));
    }
  }

  /**
   * Runs it in a shell that waits for that, or by `otherwise` where none can. `onTaken` is called with
   * the shell's process before.
   */
  startIn(runners: RunnerPool, otherwise: () => void, onTaken: (shell: number) => void): void {
    this.#startedAt = performance.now();
    const runDirectly = (): void => {
      this.#shell = undefined;
      if (this.#killedFor === undefined) otherwise();
      else this.#exited(null, null);
    };
    this.#shell = runners.run(
      {
        program: this.#program,
        env: this.#env,
        stdout: this.#stdout,
        stderr: this.#stderr,
        onStarted: (pid) => {
          this.#pid = pid;
          if (this.#killedFor !== undefined) killGroup(pid);
        },
        onEnd: (code, signal) => this.#exited(code, signal),
        onRefused: runDirectly,
        onLost: () => this.#lost(runDirectly),
      },
      onTaken,
    );
    if (this.#shell === undefined) otherwise();
    else this.#setDeadline();
  }

  cancel(): void {
    this.#kill("cancelled");
  }

  #follow(child: ChildProcess): void {
    this.#pid = child.pid;
    this.#stdout.follow(child.stdout!);
    this.#stderr.follow(child.stderr!);
    this.#setDeadline();
    child.on("exit", (code, signal) => {
      this.#hasExited = true;
      clearTimeout(this.#timer);
      const exited = () => this.#exited(code, signal);
      // Usually the pipes close with it; a process left behind may hold them forever.
      child.once("close", exited);
      this.#timer = setTimeout(exited, DRAIN_MS);
    });
  }

  #setDeadline(): void {
    clearTimeout(this.#timer);
    // After a time in which this process did not run, the agent may have ended long ago: Node looks at
    // timers first, then at pipes and ended processes, then at immediates.
    this.#timer = setTimeout(
      () => setImmediate(() => this.#kill("timeout")),
      this.#command.timeoutMs,
    );
  }

  #exited(code: number | null, signal: NodeJS.Signals | null): void {
    this.#hasExited = true;
    this.#settle(this.#exitOutcome(code, signal));
  }

  /** Nothing would report its end any more, so it must not continue. */
  #lost(runDirectly: () => void): void {
    if (this.#settled) return;
    if (this.#pid !== undefined) killGroup(this.#pid);
    if (this.#killedFor !== undefined || REPEATABLE.has(this.#command.action)) {
      runDirectly();
      return;
    }
    const message = "the shell that ran it was killed";
    this.#settle({ ...this.#outcome("killed", undefined), message });
  }

  #kill(why: "timeout" | "cancelled"): void {
    const pid = this.#pid;
    // Once it has exited, what is left of its group are services that it started.
    if (this.#hasExited || this.#settled) return;
    this.#killedFor ??= why;
    if (pid !== undefined) killGroup(pid);
    else if (this.#child === undefined) this.#shell?.abandon();
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      const message = `its process ${pid ?? ""} did not end even when killed`;
      this.#settle({ ...this.#outcome(why, undefined), message });
    }, REAP_MS);
  }

  #exitOutcome(code: number | null, signal: NodeJS.Signals | null): AgentOutcome {
    if (this.#killedFor === "cancelled") return this.#outcome("cancelled", undefined);
    if (this.#killedFor === "timeout") {
      const message = `did not end within ${this.#command.timeoutMs} ms and was killed`;
      return { ...this.#outcome("timeout", undefined), message };
    }
    if (code !== null) return this.#outcome("exited", code);
    return { ...this.#outcome("killed", undefined), message: `was killed by ${signal}` };
  }

  #failed(error: unknown): void {
    const { rc, message } = startProblem(error, this.#program[0]);
    this.#settle({ ...this.#outcome("not-started", rc), message });
  }

  #outcome(reason: AgentOutcome["reason"], rc: number | undefined): AgentOutcome {
    const { params } = this.#command;
    return {
      rc,
      reason,
      stdout: maskSecrets(this.#stdout.text(), params),
      stderr: maskSecrets(this.#stderr.text(), params),
      durationMs: performance.now() - this.#startedAt,
    };
  }

  #settle(outcome: AgentOutcome): void {
    if (this.#settled) return;
    this.#settled = true;
    clearTimeout(this.#timer);
    this.#child?.stdout?.destroy();
    this.#child?.stderr?.destroy();
    // A process that can't be killed must not keep the daemon from ending.
    this.#child?.unref();
    this.#onDone(outcome);
  }
}

/** A run that is just beginning may not lead its group yet: then it is alone, and killed by itself. */
function killGroup(pid: number): void {
  for (const target of [-pid, pid, -pid]) {
    try {
      process.kill(target, "SIGKILL");
      if (target === -pid) return;
    } catch {
      // There is none (yet, or any more).
    }
  }
}

/** Why a program could not be started, as an OCF code and a sentence. */
function startProblem(error: unknown, file: string): { rc: number; message: string } {
  const code = (error as NodeJS.ErrnoException | undefined)?.code;
  switch (code) {
    case "ENOENT":
      return existsSync(file)
        ? { rc: 5, message: `the interpreter that ${file} names is not installed` }
        : { rc: 5, message: `${file} is not there any more` };
    case "EACCES":
      return { rc: 5, message: `${file} is not executable` };
    case "ENOEXEC":
      return { rc: 5, message: `${file} is not a program (is its first line #!/bin/sh?)` };
    case "E2BIG":
      return { rc: 6, message: `the parameters are too large for ${file}` };
    case "EAGAIN":
    case "ENOMEM":
      return { rc: 1, message: `${file}: no process could be made (${code}): is a limit reached?` };
    default:
      return { rc: 1, message: `${file} could not be started: ${errorText(error)}` };
  }
}
