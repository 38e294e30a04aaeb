/* Runs the steps of a part, and records their results. */

import { spawn } from "node:child_process";
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { VERSION } from "../../src/core/version.ts";
import { ROOT } from "../../src/tools/build/checkout.ts";
import { atEnd } from "../../src/tools/lab/at-end.ts";
import { treeOf, tryKill } from "../../src/tools/lab/process-tree.ts";
import { RECORDING, type Recording } from "./file-recorder.ts";
import type { CommandPart, CommandStep, Part, TestPart } from "./release-parts.ts";
import { appendResult, readResults } from "./step-results.ts";
import { isCheckedOut } from "./tested-commit.ts";

export interface RunContext {
  /** Holds the results and the logs. */
  readonly directory: string;
  readonly commit: string;
  readonly host: string;
  /** The variables that name the programs which only a release needs. */
  readonly programs: Readonly<Record<string, string>>;
}

/** How vitest, the drills and the simulator report a failure before they continue. */
const FAILURE = /^ *(×|FAIL) |(^|: +|^ +)FAILED /m;

/** With these, a test would use another package, or fewer seeds. */
const TEST_VARIABLES = /^PACELINE_(?!ROOTS$|SLOW$)|_SEEDS?$/;

export function resultsFile(directory: string): string {
  return join(directory, `results-${VERSION}.jsonl`);
}

export function logFile(directory: string, commit: string, part: string): string {
  return join(directory, commit.slice(0, 8), `${part}.log`);
}

/** A step that gets no result, for example because its set-up fails, stays pending. */
export async function runSteps(
  part: Part,
  names: readonly string[],
  context: RunContext,
): Promise<void> {
  if ("files" in part) return await runFiles(part, names, context);
  const waiting = part.steps.filter(({ name }) => names.includes(name));
  const work = async (): Promise<void> => {
    for (let step = waiting.shift(); step !== undefined; step = waiting.shift())
      await runCommand(part, step, context);
  };
  await Promise.all(Array.from({ length: part.jobs ?? 1 }, work));
}

async function runFiles(part: TestPart, files: readonly string[], context: RunContext) {
  const { directory, commit, host, programs } = context;
  const seed = part.seed === undefined ? {} : { seed: part.seed };
  const recording = { path: resultsFile(directory), part: part.name, commit, host, ...seed };
  const env = {
    ...programs,
    ...recordingOf(recording),
    PACELINE_TIER: part.tier,
    ...(part.seed !== undefined && { PACELINE_SEED: String(part.seed) }),
  };
  const line = `node node_modules/vitest/vitest.mjs run ${files.join(" ")}`;
  await execute(line, env, logFile(directory, commit, part.name));
}

async function runCommand(part: CommandPart, step: CommandStep, context: RunContext) {
  const { directory, commit, host, programs } = context;
  const log = logFile(directory, commit, `${part.name}-${step.name.replace(/\W/g, "")}`);
  // The command may run test files, whose skips count.
  const files = `${log}.files`;
  // An interruption does not erase a failure that the command had already reported.
  const hasFailed = existsSync(log) && FAILURE.test(readFileSync(log, "utf8"));
  if (!hasFailed) for (const path of [log, files]) rmSync(path, { force: true });
  const shared = { part: part.name, commit, host };
  const env = {
    ...(!part.isPlain && { ...programs, PACELINE_SHARED: directory }),
    ...recordingOf({ path: files, ...shared }),
  };
  const startedAt = performance.now();
  const code = hasFailed ? 1 : await execute(step.line, env, log);
  if (code === undefined || !isCheckedOut(commit)) return;
  const output = readFileSync(log, "utf8");
  const counts = Object.entries(step.counts).map(([unit, pattern]) => {
    const numbers = [...output.matchAll(pattern)].map(([, digits]) => Number(digits));
    return [unit, numbers.reduce((sum, each) => sum + each, 0)] as const;
  });
  appendResult(resultsFile(directory), {
    ...shared,
    step: step.name,
    endedAt: new Date().toISOString(),
    seconds: (performance.now() - startedAt) / 1_000,
    // A command that has tested nothing has not passed.
    hasPassed: code === 0 && counts.every(([, count]) => count > 0),
    counts: Object.fromEntries(counts),
    ...(step.seed !== undefined && { seed: step.seed }),
    skips: readResults(files).flatMap(({ skips }) => skips),
  });
}

function recordingOf(recording: Recording): Record<string, string> {
  return { [RECORDING]: JSON.stringify(recording) };
}

/** Appends the output to the log. Returns undefined if the operator has interrupted the command. */
async function execute(
  line: string,
  variables: Readonly<Record<string, string>>,
  log: string,
): Promise<number | undefined> {
  mkdirSync(dirname(log), { recursive: true });
  const file = openSync(log, "a");
  const inherited = Object.entries(process.env).filter(([name]) => !TEST_VARIABLES.test(name));
  const env = { ...Object.fromEntries(inherited), NO_COLOR: "1", ...variables };
  const child = spawn("sh", ["-c", `exec env ${line}`], {
    cwd: ROOT,
    env,
    stdio: ["ignore", file, file],
  });
  closeSync(file);
  // After SIGKILL, the tests could not remove their namespaces and servers.
  const forget = atEnd(() => {
    for (const pid of child.pid === undefined ? [] : treeOf(child.pid)) tryKill(pid, "SIGTERM");
  });
  child.once("exit", forget);
  const [code, signal] = await new Promise<[number | null, string | null]>((done) =>
    child.once("close", (...end) => done(end)),
  );
  return signal === "SIGINT" || signal === "SIGTERM" ? undefined : (code ?? 1);
}
