import type { Millis } from "../core/units.ts";
import { probeWithReasons } from "../io/probes/check-probe.ts";
import { runCheckCommand } from "../io/probes/command-probe.ts";
import type { CheckSetup, ResourceCheck, SetupProblem } from "../model/agents/resource-check.ts";
import { maskByForm } from "../model/definition/secret-mask.ts";

type Result = Pick<ResourceCheck, "problems" | "unchecked">;

/** The shell's exit codes for "not executable" and "not found" (POSIX, XCU 2.8.2). */
const CANNOT_EXECUTE: readonly (number | null)[] = [126, 127];
const MAY_BE_SYNTAX_ERROR = 2;

/** The same as for resources, which are checked at the same time. */
const LIMIT_MS: Millis = 10_000;
const AT_ONCE = 8;

/** Runs the checks of a definition that is not committed yet once, as the daemon would afterwards. */
export async function tryChecks(
  node: string,
  setups: readonly CheckSetup[],
  limitMs: Millis = LIMIT_MS,
): Promise<ResourceCheck[]> {
  const deadline = performance.now() + limitMs;
  const results: ResourceCheck[] = [];
  const queue = setups.entries();
  const work = async (): Promise<void> => {
    for (const [index, setup] of queue) {
      const result = await tryCheck(setup, node, Math.floor(deadline - performance.now()));
      results[index] = {
        resource: setup.name,
        kind: setup.kind,
        node,
        validation: "not-run",
        ...result,
      };
    }
  };
  await Promise.all(Array.from({ length: AT_ONCE }, work));
  return results;
}

async function tryCheck(setup: CheckSetup, node: string, remainingMs: Millis): Promise<Result> {
  const cutShort: Result = { problems: [], unchecked: "time-limit" };
  if (remainingMs <= 0) return cutShort;
  const timeoutMs = Math.min(setup.probe.timeoutMs, remainingMs);
  // Timers may fire a little early.
  const endsAt = performance.now() + timeoutMs - 5;
  const problem = await problemOf({ ...setup, probe: { ...setup.probe, timeoutMs } }, node);
  if (problem === undefined) return { problems: [] };
  if (problem.code === "CHECK_NOT_EXECUTABLE") return { problems: [problem] };
  // Servers are often added before they work.
  if (setup.kind === "server-check") return { problems: [] };
  return timeoutMs < setup.probe.timeoutMs && performance.now() >= endsAt
    ? cutShort
    : { problems: [problem] };
}

async function problemOf(
  { probe, env }: CheckSetup,
  node: string,
): Promise<SetupProblem | undefined> {
  if (probe.kind === "command") {
    return await commandProblem(probe.command, env ?? { PACELINE_NODE: node }, probe.timeoutMs);
  }
  const { passed, complaint, reasons = {} } = await probeWithReasons(probe);
  if (passed.length > 0) return undefined;
  if (probe.kind === "ping") {
    const problem = await commandProblem("ping -V", {}, probe.timeoutMs);
    if (problem?.code === "CHECK_NOT_EXECUTABLE") return problem;
  }
  const targets = "targets" in probe ? probe.targets : [];
  const answers = targets.map((each) => `${maskByForm(each)}: ${reasons[each] ?? "no answer"}`);
  return fails(complaint ?? answers.join(", "));
}

export async function commandProblem(
  command: string,
  env: Readonly<Record<string, string>>,
  timeoutMs: Millis,
): Promise<SetupProblem | undefined> {
  const { code, complaint } = await runCheckCommand(command, env, timeoutMs);
  if (complaint === undefined) return undefined;
  const isBroken =
    code === MAY_BE_SYNTAX_ERROR
      ? await hasSyntaxError(command, timeoutMs)
      : CANNOT_EXECUTE.includes(code);
  if (!isBroken) return fails(complaint);
  return {
    code: "CHECK_NOT_EXECUTABLE",
    message: `the check cannot be executed: ${complaint}`,
    hint: "correct the command, or install its program on every node and make it executable",
  };
}

/** With `set -n`, the shell only parses the lines that follow. */
async function hasSyntaxError(command: string, timeoutMs: Millis): Promise<boolean> {
  const { code } = await runCheckCommand(`set -n\n${command}`, {}, timeoutMs);
  return code === MAY_BE_SYNTAX_ERROR;
}

function fails(reason: string): SetupProblem {
  return {
    code: "CHECK_FAILS",
    message: `it fails at present: ${reason}`,
    hint: "resources that require this check cannot run there until it passes",
  };
}
