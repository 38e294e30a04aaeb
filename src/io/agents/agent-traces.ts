import {
  closeSync,
  fstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { EXIT_REASON } from "../../lrm/ocf-outcome.ts";
import { describeExitCode, isActiveCode } from "../../model/agents/exit-code.ts";
import type { AgentCommand, AgentOutcome } from "../../model/agents/operation.ts";
import { traceFolder } from "../../model/cluster/agent-trace.ts";
import { isSecretName, maskSecrets } from "../../model/definition/secret-mask.ts";
import { maskHostSecrets } from "./environment-file.ts";

/** The number of traces kept per resource and action, counted separately for successes and failures. */
const KEPT = 20;
/** The number of bytes kept from the end of a shell trace. */
const STEPS_MAX = 256 * 1024;
/** The approximate size limit of the temporary file: a looping agent writes megabytes per second. */
const RAW_MAX = 8 * 1024 * 1024;
const RAW_CHECK_MS = 500;
/** The prefix of the temporary files that receive shell traces. */
const STEPS = ".steps-";

export function traceDirectory(stateDir: string): string {
  return join(stateDir, "trace");
}

/** Finishes the trace, and returns the outcome that an untraced run would have had. */
type Ended = (outcome: AgentOutcome) => AgentOutcome;

/**
 * Writes one file per traced run: its environment, output and result and, for agents that use the
 * shell library of resource-agents, every command. Secrets are masked, and only root can read the
 * files.
 */
export class AgentTraces {
  readonly #directory: string;

  constructor(directory: string) {
    this.#directory = directory;
    try {
      // Remove the temporary files that a previous daemon left behind.
      const left = readdirSync(directory).filter((name) => name.startsWith(STEPS));
      for (const name of left) rmSync(join(directory, name), { force: true });
    } catch {
      // Nothing was ever traced here.
    }
  }

  /** Returns the environment that enables tracing, and a function to call with the outcome. */
  begin(
    command: AgentCommand,
    env: Readonly<Record<string, string>>,
  ): { readonly env: Readonly<Record<string, string>>; readonly ended: Ended } {
    const startedAt = new Date();
    const raw = join(this.#directory, `${STEPS}${process.pid}-${command.runId}`);
    try {
      mkdirSync(this.#directory, { recursive: true, mode: 0o700 });
      writeFileSync(raw, "", { mode: 0o600 });
    } catch {
      return { env, ended: (outcome) => outcome };
    }
    const guard = setInterval(() => bound(raw), RAW_CHECK_MS);
    guard.unref();
    // ocf_start_trace in resource-agents' ocf-shellfuncs: `set -x` into that file.
    const traced = { ...env, OCF_TRACE_RA: "1", OCF_TRACE_FILE: raw };
    const ended = (outcome: AgentOutcome): AgentOutcome => {
      clearInterval(guard);
      const steps = tailOf(raw);
      rmSync(raw, { force: true });
      const whole = withReason(outcome, steps, command);
      this.#write(command, whole, { env, steps, startedAt });
      return whole;
    };
    return { env: traced, ended };
  }

  /** Traces an operation that the address helper performed instead of the agent. */
  recordHelperRun(command: AgentCommand, outcome: AgentOutcome): void {
    const startedAt = new Date(Date.now() - outcome.durationMs);
    const steps = "The daemon's address helper performed this operation; the agent did not run.";
    this.#write(command, outcome, { env: command.env, steps, startedAt });
  }

  /** A write error loses the trace but does not affect the resource. */
  #write(command: AgentCommand, outcome: AgentOutcome, more: Details): void {
    const directory = join(this.#directory, traceFolder(command.resource));
    const kind = `${command.action}${hasFailed(command, outcome) ? "-failed" : ""}.txt`;
    const stamp = more.startedAt.toISOString().replaceAll(":", "-");
    try {
      mkdirSync(directory, { recursive: true, mode: 0o700 });
      const text = maskSecrets(maskHostSecrets(textOf(command, outcome, more)), command.params);
      writeFileSync(join(directory, `${stamp}_${kind}`), text, { mode: 0o600 });
      const same = readdirSync(directory).filter((name) => name.endsWith(`_${kind}`));
      for (const old of same.sort().slice(0, -KEPT)) rmSync(join(directory, old), { force: true });
    } catch {
      // The result of the operation is still reported.
    }
  }
}

interface Details {
  readonly env: Readonly<Record<string, string>>;
  readonly steps: string;
  readonly startedAt: Date;
}

function hasFailed(command: AgentCommand, { rc, reason }: AgentOutcome): boolean {
  const { expectedRc = 0, action } = command;
  if (reason !== "exited" || rc === undefined) return true;
  return rc !== expectedRc && !(action === "monitor" && isActiveCode(rc));
}

function textOf(command: AgentCommand, outcome: AgentOutcome, details: Details): string {
  const { resource, action, agent, expectedRc = 0 } = command;
  const { rc, reason, durationMs, message, stdout, stderr } = outcome;
  const name = [agent.class, agent.provider, agent.type].filter(Boolean).join(":");
  const code = rc === undefined ? reason : `exit code ${rc} (${describeExitCode(rc)})`;
  const wanted = rc === expectedRc ? "" : `, expected ${expectedRc}`;
  const variables = Object.entries(details.env)
    .map(([key, value]) => `${key}=${isSecretName(key) ? "******" : value}`)
    .sort();
  const parts: readonly (readonly [string, string])[] = [
    ["environment", variables.join("\n")],
    ["standard output", stdout],
    ["standard error", stderr],
    ["shell trace", details.steps],
  ];
  return [
    `${action} of ${resource} (${name}), begun at ${details.startedAt.toISOString()}`,
    `${code}${wanted}, after ${Math.round(durationMs)} ms${message === undefined ? "" : `: ${message}`}`,
    ...parts.flatMap(([title, text]) => (text === "" ? [] : ["", `== ${title}`, text.trimEnd()])),
    "",
  ].join("\n");
}

/**
 * Shells other than bash trace to stderr, so stderr is redirected to the trace file. This recovers
 * the agent's exit reason from there.
 */
function withReason(outcome: AgentOutcome, steps: string, { params }: AgentCommand): AgentOutcome {
  const reasons = steps.split("\n").filter((line) => line.startsWith(EXIT_REASON));
  if (reasons.length === 0 || outcome.stderr.includes(EXIT_REASON)) return outcome;
  const stderr = [outcome.stderr, ...reasons].filter((each) => each !== "").join("\n");
  return { ...outcome, stderr: maskSecrets(maskHostSecrets(stderr), params) };
}

/**
 * Truncates an oversized file. The shell continues at its offset, which leaves a hole that takes no
 * space.
 */
function bound(raw: string): void {
  try {
    const { blocks } = statSync(raw);
    if (blocks * 512 > RAW_MAX) truncateSync(raw);
  } catch {
    // The run has ended.
  }
}

function tailOf(raw: string): string {
  try {
    const file = openSync(raw, "r");
    try {
      const { size } = fstatSync(file);
      const end = Buffer.alloc(Math.min(size, STEPS_MAX));
      readSync(file, end, 0, end.length, size - end.length);
      const text = end.toString("utf8").replaceAll("\0", "");
      return size > end.length ? `… ${size - end.length} bytes before\n${text}` : text;
    } finally {
      closeSync(file);
    }
  } catch {
    return "";
  }
}
