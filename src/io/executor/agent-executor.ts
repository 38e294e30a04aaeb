import { OCF } from "../../model/agents/exit-code.ts";
import type { AgentCommand, AgentOutcome, GuardEntry } from "../../model/agents/operation.ts";
import type { AddressClaim } from "../../model/network/announcement.ts";
import { QuickRuns } from "../addresses/quick-runs.ts";
import { AGENT_PATHS, type AgentPaths, lookUpAgent } from "../agents/agent-lookup.ts";
import { awaitOrphan } from "../agents/agent-orphans.ts";
import { AgentTraces } from "../agents/agent-traces.ts";
import { type Found, MissingAgents } from "../agents/missing-agents.ts";
import { withParamFiles } from "../agents/param-files.ts";
import { processEnvironment } from "../agents/process-environment.ts";
import { PriorityReset } from "../process/priority-reset.ts";
import { moveToResourceCgroup } from "../process/resource-cgroup.ts";
import { AgentRun } from "./agent-run.ts";
import { RunnerPool } from "./runner-pool.ts";
import { TurnQueue, type Weight } from "./turn-queue.ts";

export interface AgentExecutorOptions extends Partial<AgentPaths> {
  /** Called exactly once for every run, never from within `run` itself. */
  readonly onDone: (runId: number, outcome: AgentOutcome) => void;
  /** The directory of the helper commands; goes first on the agents' PATH. */
  readonly helperDir?: string;
  /** The number of bytes kept from the end of each output stream. */
  readonly outputMax?: number;
  /**
   * Enables the daemon's fast paths: runner shells, whose pipes are in this directory, and the
   * address helper.
   */
  readonly runnerDir?: string;
  /** The directory for traces. */
  readonly traceDir?: string;
  /** Called when another host claims an address of this node. */
  readonly onClaim?: (claim: AddressClaim) => void;
}

const OUTPUT_MAX = 16 * 1024;

/** The largest meta-data in resource-agents is about 40 KB. */
const META_DATA_MAX = 512 * 1024;
/** No takeover waits for these actions. */
const UNHURRIED: ReadonlySet<string> = new Set(["monitor", "meta-data", "validate-all"]);

/**
 * Runs agents as processes, each in its own process group.
 *
 * A run ends when its process exits, not when its pipes close. At the timeout the whole group gets
 * SIGKILL without a prior SIGTERM, because the cluster must be able to rely on the run having
 * ended. Every failure becomes an outcome with a message; nothing is thrown.
 */
export class AgentExecutor {
  readonly #options: AgentExecutorOptions;
  readonly #paths: AgentPaths;
  readonly #runs = new Map<number, AgentRun>();
  readonly #priority = new PriorityReset();
  readonly #runners: RunnerPool | undefined;
  readonly #quick: QuickRuns | undefined;
  readonly #missing = new MissingAgents();
  readonly #turns = new TurnQueue();
  readonly #traces: AgentTraces | undefined;

  constructor(options: AgentExecutorOptions) {
    this.#options = options;
    const { runnerDir, traceDir } = options;
    this.#traces = traceDir === undefined ? undefined : new AgentTraces(traceDir);
    const separate = (pid: number): void => this.#separate(pid);
    this.#runners = runnerDir === undefined ? undefined : new RunnerPool(runnerDir, separate);
    this.#quick = runnerDir === undefined ? undefined : new QuickRuns(options.onClaim);
    this.#paths = { ...AGENT_PATHS, ...definedOnly(options) };
  }

  get runningCount(): number {
    const quick = this.#quick?.count ?? 0;
    return this.#runs.size + quick + this.#missing.count + this.#turns.count;
  }

  /** The number of idle runner shells. */
  get runnerCount(): number {
    return this.#runners?.readyCount ?? 0;
  }

  /**
   * Starts the helper processes, ideally before the first heartbeat. A fork holds the locks of all
   * malloc arenas (glibc, malloc/arena.c, __malloc_fork_lock_parent) and of the memory map. If the
   * main thread is preempted during a fork, the messaging thread stalls too.
   */
  prepare(hasAddresses: boolean): void {
    this.#runners?.prepare();
    if (hasAddresses) this.#quick?.prepare();
  }

  /** Keeps renewing the addresses among these resources that have a lifetime. */
  renewAddresses(active: readonly GuardEntry[]): void {
    this.#quick?.renewAddresses(active);
  }

  run(command: AgentCommand): void {
    const { runId, adoptedPid } = command;
    if (adoptedPid !== undefined) {
      void awaitOrphan(adoptedPid, command).then((outcome) => this.#options.onDone(runId, outcome));
      return;
    }
    this.#missing.find(
      command,
      () => lookUpAgent(command.agent, command.action, command.params, this.#paths),
      (found, timeoutMs) => {
        this.#inTurn(command, () => this.#launch({ ...command, timeoutMs }, found));
      },
      ({ rc, message }) => this.#answerSoon(command.runId, notStarted(rc, message)),
    );
  }

  /**
   * Hundreds of monitors may be due at once. Those that need no process run together, so their
   * results reach the DC in one frame.
   */
  #inTurn({ runId, action }: AgentCommand, launch: () => Weight): void {
    if (UNHURRIED.has(action)) this.#turns.add(runId, launch);
    else launch();
  }

  #answerSoon(runId: number, outcome: AgentOutcome): void {
    setImmediate(() => this.#options.onDone(runId, outcome));
  }

  #launch(asked: AgentCommand, found: Found): Weight {
    const { runId } = asked;
    const command = withParamFiles(asked);
    if ("problem" in command) {
      this.#answerSoon(runId, notStarted(OCF.notInstalled, command.problem));
      return "light";
    }
    const isQuick = this.#quick?.begin(command, found.file, (outcome, rest) => {
      if (outcome === undefined) this.#inTurn(rest, () => this.#launchProcess(rest, found));
      else {
        if (command.trace === true) this.#traces?.recordHelperRun(command, outcome);
        this.#options.onDone(runId, outcome);
      }
    });
    return isQuick === true ? "light" : this.#launchProcess(command, found);
  }

  #launchProcess(command: AgentCommand, found: Found): Weight {
    const { runId } = command;
    const program = this.#priority.program(found.file, found.args);
    const env = processEnvironment(command.env, found, this.#options.helperDir);
    const outputMax =
      this.#options.outputMax ?? (command.action === "meta-data" ? META_DATA_MAX : OUTPUT_MAX);
    const isUrgent = isAwaited(command);
    let runner: number | undefined;
    const trace = command.trace === true ? this.#traces?.begin(command, env) : undefined;
    const run = new AgentRun(command, {
      program,
      env: trace?.env ?? env,
      outputMax,
      onSpawn: (pid) => {
        if (!isUrgent) this.#separate(pid);
      },
      onShell: (pid) => {
        runner = pid;
        if (isUrgent) this.#priority.raise(pid);
      },
      onDone: (outcome) => {
        this.#runs.delete(runId);
        if (isUrgent && runner !== undefined) this.#priority.reset(runner);
        this.#options.onDone(runId, trace?.ended(outcome) ?? outcome);
      },
    });
    this.#runs.set(runId, run);
    run.start(this.#runners);
    return "heavy";
  }

  /** Removes the daemon's priority and memory protection from a new child. */
  #separate(pid: number): void {
    this.#priority.reset(pid);
    moveToResourceCgroup(pid);
  }

  /** Drops the runs that are still waiting; those under way continue. */
  close(): void {
    this.#runners?.close();
    this.#quick?.close();
  }

  /** Kills a run's whole process group; its outcome is `cancelled`. */
  kill(runId: number): void {
    const hasNotBegun = this.#missing.giveUp(runId) || this.#turns.giveUp(runId);
    if (hasNotBegun) this.#answerSoon(runId, CANCELLED);
    this.#quick?.cancel(runId);
    this.#runs.get(runId)?.cancel();
  }
}

/**
 * Address operations keep the daemon's priority: clients wait for them, and they start no service
 * that would inherit it.
 */
function isAwaited({ agent, action }: AgentCommand): boolean {
  return agent.provider === "paceline" && agent.type === "vip" && !UNHURRIED.has(action);
}

const CANCELLED: AgentOutcome = {
  rc: undefined,
  reason: "cancelled",
  stdout: "",
  stderr: "",
  durationMs: 0,
};

function notStarted(rc: number, message: string): AgentOutcome {
  return { rc, reason: "not-started", stdout: "", stderr: "", durationMs: 0, message };
}

/** An undefined path must not override a default. */
function definedOnly(options: Partial<AgentPaths>): Partial<AgentPaths> {
  const { agentDirs, ocfRoot, initDir, systemdMark } = options;
  return {
    ...(agentDirs === undefined ? {} : { agentDirs }),
    ...(ocfRoot === undefined ? {} : { ocfRoot }),
    ...(initDir === undefined ? {} : { initDir }),
    ...(systemdMark === undefined ? {} : { systemdMark }),
  };
}
