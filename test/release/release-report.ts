import { spanText } from "../../src/core/span-text.ts";
import { ALLOWED_SKIPS } from "./allowed-skips.ts";
import type { StepState } from "./release-state.ts";
import { type StepResult, sumCounts } from "./step-results.ts";

export interface PartState {
  readonly name: string;
  readonly platform: string;
  readonly steps: readonly StepState[];
}

export function isComplete(parts: readonly PartState[]): boolean {
  return parts.every(({ steps }) => steps.every(({ state }) => state === "passed"));
}

/** For example "3 of 5 passed, 1 failed". */
export function progressOf({ steps }: PartState): string {
  const count = (wanted: StepState["state"]): number =>
    steps.filter(({ state }) => state === wanted).length;
  const failed = count("failed") > 0 ? `, ${count("failed")} failed` : "";
  return `${count("passed")} of ${steps.length} passed${failed}`;
}

/** The page of the manual. It depends only on the results, so writing it again changes nothing. */
export function reportPage(parts: readonly PartState[]): string {
  const results = parts.flatMap(resultsOf);
  const days = distinct(results.map(({ endedAt }) => endedAt.slice(0, 10))).sort();
  const hosts = distinct(results.map(({ host }) => host));
  const verdict = isComplete(parts)
    ? "Every part has passed."
    : "**The run is not complete, so this commit is not a release.**";
  const period = distinct([days[0], days.at(-1)]).join(" to ");
  const blocks = [
    "# Test report of the release",
    `[\`npm run release\`](releasing.md) writes this page. ${verdict}`,
    ...(results.length === 0 ? [] : [`Date: ${period}. Host: ${hosts.join("; ")}.`]),
    "A step is a test file or a command. The time is the sum of the steps' times, of which two may run at once. A seed is the lowest that the part used on one commit.",
    table(["part", "steps", "commits", "platform", "counts", "seeds", "time"], parts.map(partRow)),
    ...failures(parts),
    ...skips(results),
  ];
  return `${blocks.join("\n\n")}\n`;
}

export function resultsOf({ steps }: PartState): StepResult[] {
  return steps.flatMap(({ result }) => result ?? []);
}

function partRow(part: PartState): string[] {
  const results = resultsOf(part);
  const counts = Object.entries(sumCounts(results));
  const seconds = results.reduce((sum, each) => sum + each.seconds, 0);
  return [
    part.name,
    progressOf(part),
    distinct(results.map(({ commit }) => commit.slice(0, 8))).join(", "),
    part.platform,
    counts.map(([unit, count]) => `${count.toLocaleString("en-US")} ${unit}`).join(", "),
    lowestSeeds(results).join(", "),
    results.length === 0 ? "" : spanText(seconds * 1_000),
  ];
}

function lowestSeeds(results: readonly StepResult[]): number[] {
  return distinct(results.map(({ commit }) => commit))
    .map((commit) => results.flatMap((each) => (each.commit === commit ? (each.seed ?? []) : [])))
    .filter((seeds) => seeds.length > 0)
    .map((seeds) => Math.min(...seeds));
}

function failures(parts: readonly PartState[]): string[] {
  const rows = parts.flatMap(({ name, steps }) =>
    steps.filter(({ state }) => state === "failed").map(({ step }) => [name, `\`${step}\``]),
  );
  return rows.length === 0 ? [] : ["## Failed steps", table(["part", "step"], rows)];
}

function skips(results: readonly StepResult[]): string[] {
  const byFile = new Map(results.flatMap((each) => each.skips).map((skip) => [skip.file, skip]));
  const rows = [...byFile.values()].map(({ file, tests, needs }) => [
    `\`${file}\``,
    String(tests),
    needs.join("; "),
    distinct(needs.map((need) => ALLOWED_SKIPS[need] ?? "**Not allowed.**")).join(" "),
  ]);
  const heads = ["file", "tests", "the host lacks", "reason"];
  return ["## Skipped tests", rows.length === 0 ? "None." : table(heads, rows)];
}

function table(heads: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string => `| ${cells.join(" | ")} |`;
  return [line(heads), `|${"---|".repeat(heads.length)}`, ...rows.map(line)].join("\n");
}

function distinct<Item>(items: readonly Item[]): Item[] {
  return [...new Set(items)];
}
