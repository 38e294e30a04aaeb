import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { vi } from "vitest";
import { AgentExecutor } from "../../src/io/executor/agent-executor.ts";
import { readProc } from "../../src/io/process/proc-files.ts";
import type { AgentCommand, AgentOutcome } from "../../src/model/agents/operation.ts";
import { allPids } from "../../src/tools/lab/process-tree.ts";

export interface Trial {
  readonly outcome: Promise<AgentOutcome>;
  readonly executor: AgentExecutor;
  readonly runId: number;
}

/** A directory with agents of the test's own, and executors that run them. */
export class ExecutorLab {
  readonly dir = mkdtempSync(join(tmpdir(), "paceline-executor-"));
  /** Whether agents are to come from shells that wait. */
  hasSpares = false;
  #runs = 0;

  close(): void {
    rmSync(this.dir, { recursive: true, force: true });
  }

  /** Writes an agent of the provider paceline. */
  agent(type: string, body: string, mode = 0o755): string {
    writeFileSync(join(this.dir, type), body);
    chmodSync(join(this.dir, type), mode);
    return type;
  }

  command(type: string, more: Partial<AgentCommand> = {}): AgentCommand {
    this.#runs += 1;
    return {
      runId: this.#runs,
      agent: { class: "ocf", provider: "paceline", type },
      action: "start",
      resource: "r",
      env: {},
      params: {},
      timeoutMs: 10_000,
      ...more,
    };
  }

  async begin(given: AgentCommand): Promise<Trial> {
    const { dir } = this;
    let answer!: { resolve: (outcome: AgentOutcome) => void; reject: (error: Error) => void };
    const outcome = new Promise<AgentOutcome>((resolve, reject) => {
      answer = { resolve, reject };
    });
    let answered = false;
    const executor = new AgentExecutor({
      agentDirs: [dir],
      ocfRoot: join(dir, "ocf"),
      initDir: join(dir, "init.d"),
      systemdMark: join(dir, "no-systemd"),
      helperDir: join(dir, "helpers"),
      ...(this.hasSpares ? { runnerDir: join(dir, `runs${given.runId}`) } : {}),
      onDone: (runId, done) => {
        if (answered || runId !== given.runId) {
          answer.reject(new Error("a second or a wrong answer"));
        }
        answered = true;
        executor.close();
        answer.resolve(done);
      },
    });
    if (this.hasSpares) await vi.waitUntil(() => executor.runnerCount > 0, { timeout: 10_000 });
    executor.run(given);
    return { outcome, executor, runId: given.runId };
  }

  async run(given: AgentCommand): Promise<AgentOutcome> {
    return await (await this.begin(given)).outcome;
  }

  /** A process that was killed may still be seen for a moment. */
  async isGone(marker: string): Promise<void> {
    const isFound = (pid: number): boolean => readProc(pid, "cmdline") === `sleep\0${marker}\0`;
    await vi.waitUntil(() => !allPids().some(isFound), { timeout: 10_000 });
  }
}
