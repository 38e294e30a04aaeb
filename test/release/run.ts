/* `npm run release`: runs every test on the current commit, writes the report, and builds the packages. */
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { availableParallelism, release } from "node:os";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { spanText } from "../../src/core/span-text.ts";
import { VERSION } from "../../src/core/version.ts";
import { git, ROOT } from "../../src/tools/build/checkout.ts";
import { type Part, releaseParts, stepsOf } from "./release-parts.ts";
import { isComplete, type PartState, progressOf, reportPage, resultsOf } from "./release-report.ts";
import { type StepState, stateOf, unexcusedNeeds } from "./release-state.ts";
import { readResults, withReported, writeReported } from "./step-results.ts";
import { resultsFile, runSteps } from "./step-runner.ts";
import {
  isCheckedOut,
  REPORT_FILES,
  REPORT_PAGE,
  REPORTED_RESULTS,
  testedCommit,
} from "./tested-commit.ts";

const USAGE = `usage: npm run release -- [--keep-earlier] [--results DIRECTORY] [--status | --report] [NAME...]

Runs the steps that have no result on this commit yet. If all have passed, commits the report and builds the packages.
NAME            runs only that part, or the steps whose names contain it
--keep-earlier  counts a pass on an earlier commit of this branch
--results       where the results and logs are kept (dist-release)
--status        shows the state of each part, and runs nothing
--report        also writes the report of the results so far`;

const PROGRESS_MS = 5_000;
/** The seeds below this are those of the tests and of replays by hand. */
const FIRST_FRESH_SEED = 20_000_000;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    "keep-earlier": { type: "boolean" },
    results: { type: "string", default: join(ROOT, "dist-release") },
    status: { type: "boolean" },
    report: { type: "boolean" },
    help: { type: "boolean" },
  },
});

const directory = resolve(values.results);
const commit = testedCommit() ?? fail("this is not a git checkout");
const ancestors = new Set(values["keep-earlier"] ? git("rev-list", "HEAD")?.split("\n") : []);
const parts = releaseParts(FIRST_FRESH_SEED + Number.parseInt(commit.slice(0, 7), 16));

function fail(message: string): never {
  console.error(`error: ${message}`);
  process.exit(1);
}

function requireUnchanged(): void {
  if (!isCheckedOut(commit))
    fail("the checkout has changed; commit the changes, and run this command again");
}

function stateOfPart(part: Part): PartState {
  const local = readResults(resultsFile(directory));
  const results = withReported(local, join(ROOT, REPORTED_RESULTS), VERSION);
  const evidence = { results, commit, accepts: (each: string) => ancestors.has(each) };
  return { ...part, steps: stepsOf(part).map((step) => stateOf(part.name, step, evidence)) };
}

function isSelected({ name }: Part, step: string): boolean {
  const matches = (word: string): boolean =>
    parts.some((part) => part.name === word) ? word === name : step.includes(word);
  return positionals.length === 0 || positionals.some(matches);
}

function stepLine({ step, state, result }: StepState): string {
  const needs = result?.skips.flatMap(unexcusedNeeds) ?? [];
  const skipped = needs.length > 0 ? `: tests were skipped for lack of ${needs.join("; ")}` : "";
  return `  ${state} ${step} (${spanText((result?.seconds ?? 0) * 1_000)})${skipped}`;
}

async function runPart(part: Part): Promise<void> {
  const isDue = ({ step, state }: StepState) => state === "pending" && isSelected(part, step);
  const waiting = new Set(
    stateOfPart(part)
      .steps.filter(isDue)
      .map(({ step }) => step),
  );
  if (waiting.size === 0) return;
  requireUnchanged();
  console.log(`${new Date().toTimeString().slice(0, 5)} ${part.name}: ${waiting.size} to run`);
  execFileSync(join(ROOT, "src/tools/build.sh"), ["--tests"], { stdio: "inherit" });
  const showProgress = (): void => {
    for (const each of stateOfPart(part).steps) {
      if (each.state !== "pending" && waiting.delete(each.step))
        console.log(`${stepLine(each)}; ${waiting.size} left`);
    }
  };
  const timer = setInterval(showProgress, PROGRESS_MS);
  await runSteps(part, [...waiting], { directory, commit, host: hostText(), programs: programs() });
  clearInterval(timer);
  showProgress();
  if (waiting.size > 0) console.log(`  ${waiting.size} without a result: see the log`);
}

function hostText(): string {
  const system = /^PRETTY_NAME="?([^"\n]+)/m.exec(readFileSync("/etc/os-release", "utf8"))?.[1];
  const kernel = /^\d+\.\d+/.exec(release())?.[0];
  return `${system}, Linux ${kernel}, ${process.arch}, ${availableParallelism()} cores, Node.js ${process.versions.node}`;
}

/** As run.sh has installed them. */
function programs(): Record<string, string> {
  const home = process.env["PACELINE_PROGRAMS"];
  return {
    MYSQL_BIN: `${home}/mysql/bin`,
    POSTGRESQL_BIN: `${home}/postgresql/bin`,
    PATH: `${process.env["PATH"]}:${home}/bin`,
  };
}

function showSummary(states: readonly PartState[]): void {
  console.log(
    `\nCommit ${commit.slice(0, 8)}; the logs are in ${join(directory, commit.slice(0, 8))}`,
  );
  for (const part of states) {
    console.log(`${part.name}: ${progressOf(part)}`);
    for (const each of part.steps) if (each.state === "failed") console.log(stepLine(each));
  }
}

function writeReport(states: readonly PartState[]): void {
  writeFileSync(join(ROOT, REPORT_PAGE), reportPage(states));
  writeReported(join(ROOT, REPORTED_RESULTS), VERSION, states.flatMap(resultsOf));
}

function buildRelease(): void {
  requireUnchanged();
  const run = (program: string, ...args: string[]) =>
    execFileSync(program, args, { cwd: ROOT, stdio: "inherit" });
  // The packages contain the report, and must be reproducible from the tag.
  if (git("status", "--porcelain", ...REPORT_FILES) !== "")
    run("git", "commit", "--message", `Record the tests of release ${VERSION}`, ...REPORT_FILES);
  run("npm", "run", "package", "--", "--all", "--tagged");
  console.log(`\nTo publish this release, compare the checksums of Node.js (see paceline help releasing), and run:
  git tag --sign --message "paceline ${VERSION}" v${VERSION} ${git("rev-parse", "HEAD")}
  gpg --armor --detach-sign dist-package/SHA256SUMS`);
}

async function main(): Promise<number> {
  const names = parts.flatMap((part) => [part.name, ...stepsOf(part)]);
  const unknown = positionals.find((word) => !names.some((name) => name.includes(word)));
  if (values.help || unknown !== undefined) {
    console.log(`${USAGE}\nparts: ${parts.map(({ name }) => name).join(" ")}`);
    return values.help ? 0 : 2;
  }
  const isRunning = !values.status && !values.report;
  if (isRunning) {
    mkdirSync(directory, { recursive: true });
    for (const part of parts) await runPart(part);
  }
  const states = parts.map(stateOfPart);
  showSummary(states);
  const isReleased = isRunning && isComplete(states);
  if (values.report || isReleased) writeReport(states);
  if (isReleased) buildRelease();
  else if (!isComplete(states)) console.log("\nThe release is not complete.");
  return isComplete(states) ? 0 : 1;
}

process.exitCode = await main();
