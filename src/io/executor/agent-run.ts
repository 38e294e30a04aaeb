import { existsSync } from "node:fs";
import type { AgentCommand, AgentOutcome } from "../../model/agents/operation.ts";
import { maskSecrets } from "../../model/definition/secret-mask.ts";
import { maskHostSecrets } from "../agents/environment-file.ts";
import { killStartingGroup } from "../process/process-group.ts";
import { OutputTail } from "../process/process-output.ts";
import { type ProcessResult, ProcessRun } from "../process/process-run.ts";
import { startDirectly } from "../process/run-program.ts";
import type { Program } from "../process/start-process.ts";
import type { RunnerPool } from "./runner-pool.ts";

const DRAIN_MS = 25;
const REAP_MS = 1000;

/** These run again if their shell dies: a failure would restart a healthy resource, or fence the node. */
const REPEATABLE: ReadonlySet<string> = new Set(["monitor", "stop", "demote", "meta-data"]);

export interface AgentRunOptions {
  readonly program: Program;
  readonly env: Readonly<Record<string, string>>;
  readonly outputMax: number;
  /** Called if the daemon itself starts the agent. */
  readonly onSpawn: (pid: number) => void;
  /** Called with the pid of a runner shell, just before that shell starts the agent. */
  readonly onShell: (pid: number) => void;
  readonly onDone: (outcome: AgentOutcome) => void;
}

/** One run of an agent, from its start to its outcome. */
export class AgentRun {
  readonly #command: AgentCommand;
  readonly #options: AgentRunOptions;
  readonly #stdout: OutputTail;
  readonly #stderr: OutputTail;
  readonly #run: ProcessRun;
  #startedAt = 0;

  constructor(command: AgentCommand, options: AgentRunOptions) {
    const { env, outputMax, onSpawn, onDone } = options;
    this.#command = command;
    this.#options = options;
    this.#stdout = new OutputTail(outputMax);
    this.#stderr = new OutputTail(outputMax);
    this.#run = new ProcessRun(
      {
        cwd: "/",
        env,
        detached: true,
        stdout: this.#stdout.push,
        stderr: this.#stderr.push,
        timeoutMs: command.timeoutMs,
        drainMs: DRAIN_MS,
        reapMs: REAP_MS,
        onSpawn,
      },
      (result) => onDone(this.#outcome(result)),
    );
  }

  /** Starts the agent in a runner shell, or directly if no shell can run it. */
  start(runners: RunnerPool | undefined): void {
    const { program, env, onShell } = this.#options;
    this.#startedAt = performance.now();
    const shell = runners?.run(
      {
        program,
        env,
        stdout: this.#stdout,
        stderr: this.#stderr,
        onStarted: (pid) => this.#run.started(pid),
        onEnd: (code, signal) => this.#run.end({ code, signal }),
        onRefused: () => this.#startDirectly(),
        onLost: () => this.#shellLost(),
      },
      onShell,
    );
    if (shell === undefined) this.#startDirectly();
    else this.#run.awaitStart(() => shell.abandon());
  }

  cancel(): void {
    this.#run.kill("cancelled");
  }

  #startDirectly(): void {
    if (this.#run.isKilled) this.#run.end();
    else {
      this.#startedAt = performance.now();
      startDirectly(this.#options.program, this.#run);
    }
  }

  /** Nothing would report the agent's exit any more, so it must not continue. */
  #shellLost(): void {
    const { hasEnded, pid } = this.#run;
    if (hasEnded) return;
    if (pid !== undefined) killStartingGroup(pid);
    if (REPEATABLE.has(this.#command.action)) this.#startDirectly();
    else this.#run.end();
  }

  #outcome(result: ProcessResult): AgentOutcome {
    const { params } = this.#command;
    return {
      rc: undefined,
      ...this.#classify(result),
      stdout: maskSecrets(maskHostSecrets(this.#stdout.text()), params),
      stderr: maskSecrets(maskHostSecrets(this.#stderr.text()), params),
      durationMs: performance.now() - this.#startedAt,
    };
  }

  #classify(result: ProcessResult): Pick<AgentOutcome, "reason" | "message"> & { rc?: number } {
    const { code, signal, killedFor, startError, isStuck } = result;
    if (startError !== undefined) {
      return { reason: "not-started", ...startProblem(startError, this.#options.program[0]) };
    }
    if (killedFor !== undefined && isStuck) {
      const message = `its process ${this.#run.pid ?? ""} did not end even when killed`;
      return { reason: killedFor, message };
    }
    if (killedFor === "cancelled") return { reason: "cancelled" };
    if (killedFor === "timeout") {
      const message = `did not end within ${this.#command.timeoutMs} ms and was killed`;
      return { reason: "timeout", message };
    }
    if (code !== null) return { reason: "exited", rc: code };
    if (signal !== null) return { reason: "killed", message: `was killed by ${signal}` };
    return { reason: "killed", message: "the shell that ran it was killed" };
  }
}

/** Maps a spawn error to an OCF exit code and a message. */
function startProblem(error: NodeJS.ErrnoException, file: string): { rc: number; message: string } {
  const { code } = error;
  switch (code) {
    case "ENOENT":
      return existsSync(file)
        ? { rc: 5, message: `the interpreter of ${file} is not installed` }
        : { rc: 5, message: `${file} no longer exists` };
    case "EACCES":
      return { rc: 5, message: `${file} is not executable` };
    case "ENOEXEC":
      return { rc: 5, message: `${file} is not a program (is its first line #!/bin/sh?)` };
    case "E2BIG":
      return { rc: 6, message: `the parameters are too large for ${file}` };
    case "EAGAIN":
    case "ENOMEM":
      return {
        rc: 1,
        message: `${file}: cannot create a process (${code}); check the process and memory limits`,
      };
    default:
      return { rc: 1, message: `${file} could not be started: ${error.message}` };
  }
}
