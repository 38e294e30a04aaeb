import { errorText } from "../../core/error-text.ts";
import type { DeviceCommand, DeviceOutcome, FenceAgentFacts } from "../../fencing/fence-types.ts";
import { maskSecrets } from "../../model/definition/secret-mask.ts";
import { hostEnvironment, maskHostSecrets } from "../agents/environment-file.ts";
import { OutputTail } from "../process/process-output.ts";
import type { ProcessResult } from "../process/process-run.ts";
import { runProgram } from "../process/run-program.ts";
import { agentEnvironment } from "./agent-input.ts";
import { type AgentKnowledge, readMetadata } from "./agent-metadata.ts";
import { buildCall, CallProblem, type FenceCall, UnknownAction } from "./fence-calls.ts";

export interface FenceDeviceRunnerOptions {
  /** The PATH in which programs are found. */
  readonly path?: string;
  /** Receives the result of `facts` again when a call finds an agent that was missing then. */
  readonly onFacts?: (facts: ReadonlyMap<string, FenceAgentFacts>) => void;
}

/** Metadata and lists of plugs must fit whole. */
const OUTPUT_MAX = 1024 * 1024;
const DRAIN_MS = 50;
const METADATA_TIMEOUT_MS = 10_000;

interface CallResult extends ProcessResult {
  readonly stdout: string;
  readonly stderr: string;
}

/**
 * Runs the programs of fence devices, each in its own process group, which is killed at the
 * timeout. Never rejects: every failure becomes an outcome with a message.
 */
export class FenceDeviceRunner {
  readonly #path: string;
  readonly #running = new Map<number, AbortController>();
  readonly #agents = new Map<string, Promise<AgentKnowledge>>();
  readonly #onFacts: FenceDeviceRunnerOptions["onFacts"];
  /** The agents that `facts` was last asked about, and those without metadata. */
  #wanted: readonly string[] = [];
  readonly #missing = new Set<string>();

  constructor(options: FenceDeviceRunnerOptions = {}) {
    this.#path = options.path ?? hostEnvironment().variables.PATH;
    this.#onFacts = options.onFacts;
  }

  get runningCount(): number {
    return this.#running.size;
  }

  async run(command: DeviceCommand): Promise<DeviceOutcome> {
    const running = new AbortController();
    this.#running.set(command.runId, running);
    try {
      const call = await buildCall(command, (agent) => this.#ask(agent));
      return this.#outcome(
        command,
        call,
        await this.#call(call, command.timeoutMs, running.signal),
      );
    } catch (error) {
      const detail = errorText(error);
      if (error instanceof UnknownAction) return { ok: false, detail, unsupported: true };
      return { ok: false, detail, ...(error instanceof CallProblem ? { permanent: true } : {}) };
    } finally {
      this.#running.delete(command.runId);
    }
  }

  kill(runId: number): void {
    this.#running.get(runId)?.abort();
  }

  /** Reads the metadata of those agents that are installed. */
  async facts(agents: readonly string[]): Promise<ReadonlyMap<string, FenceAgentFacts>> {
    this.#wanted = agents;
    const found = new Map<string, FenceAgentFacts>();
    for (const agent of agents) {
      const { actions, parameters: _, ...facts } = await this.#ask(agent);
      if (actions.size > 0 || facts.declared !== undefined) found.set(agent, facts);
      else this.#missing.add(agent);
    }
    return found;
  }

  #outcome(command: DeviceCommand, call: FenceCall, result: CallResult): DeviceOutcome {
    const { code, signal, killedFor, startError, stdout, stderr } = result;
    if (startError?.code === "ENOENT") {
      const detail = `${call.file} is not installed: install ${call.install}`;
      return { ok: false, detail, permanent: true };
    }
    if (killedFor === "cancelled") return { ok: false, detail: "cancelled" };
    if (killedFor === "timeout") {
      const detail = `it did not answer within ${Math.round(command.timeoutMs)} ms and was killed`;
      return { ok: false, detail };
    }
    if (startError !== undefined) return { ok: false, detail: `${call.file} could not be started` };
    if (code === null) return { ok: false, detail: `it was killed by ${signal}` };
    // A message may be cut within a secret. Standard output stays as it is, because it names plugs.
    const outcome = call.read({ code, stdout, stderr: maskHostSecrets(stderr) });
    return { ...outcome, detail: maskSecrets(maskHostSecrets(outcome.detail), command.params) };
  }

  async #call(
    call: Pick<FenceCall, "file" | "args" | "env" | "stdin">,
    timeoutMs: number,
    cancelSignal?: AbortSignal,
  ): Promise<CallResult> {
    const stdout = new OutputTail(OUTPUT_MAX);
    const stderr = new OutputTail(OUTPUT_MAX);
    const result = await runProgram([call.file, ...call.args], {
      env: {
        ...hostEnvironment().variables,
        PATH: this.#path,
        LANG: "C.UTF-8",
        HOME: process.env["HOME"] ?? "/root",
        ...call.env,
      },
      cwd: "/",
      detached: true,
      stdin: call.stdin === undefined ? "ignore" : { text: call.stdin },
      stdout: stdout.push,
      stderr: stderr.push,
      timeoutMs,
      drainMs: DRAIN_MS,
      cancelSignal,
    });
    return { ...result, stdout: stdout.text(), stderr: stderr.text() };
  }

  /** Reads an agent's metadata, and caches a successful result. */
  #ask(agent: string): Promise<AgentKnowledge> {
    const known = this.#agents.get(agent);
    if (known !== undefined) return known;
    const call = { file: agent, args: [], env: agentEnvironment(), stdin: "action=metadata\n" };
    const asked = this.#call(call, METADATA_TIMEOUT_MS).then(({ code, killedFor, stdout }) => {
      if (code !== 0 || killedFor !== undefined) this.#agents.delete(agent);
      else if (this.#missing.delete(agent)) void this.facts(this.#wanted).then(this.#onFacts);
      return readMetadata(stdout);
    });
    this.#agents.set(agent, asked);
    return asked;
  }
}
