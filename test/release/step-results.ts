/* The results of a release's steps. They are appended to one file, so that a run can resume after an interruption. */
import { appendFileSync, existsSync, readFileSync, writeFileSync } from "node:fs";

export interface StepResult {
  readonly part: string;
  /** A test file, or the name of a command. */
  readonly step: string;
  readonly commit: string;
  readonly host: string;
  /** In the form of ISO 8601. */
  readonly endedAt: string;
  readonly seconds: number;
  readonly hasPassed: boolean;
  /** By unit, such as tests or rounds. */
  readonly counts: Readonly<Record<string, number>>;
  readonly seed?: number;
  readonly skips: readonly Skip[];
}

export interface Skip {
  readonly file: string;
  readonly tests: number;
  /** The prerequisites that the file lacks. */
  readonly needs: readonly string[];
}

/** The fields that all results of a part's run share. */
export type ResultContext = Pick<StepResult, "part" | "commit" | "host" | "seed">;

export function appendResult(path: string, result: StepResult): void {
  // The first newline ends a line that a power failure has cut short.
  appendFileSync(path, `\n${JSON.stringify(result)}\n`, { flush: true });
}

/** Oldest first. */
export function readResults(path: string): StepResult[] {
  if (!existsSync(path)) return [];
  return readFileSync(path, "utf8")
    .split("\n")
    .flatMap((line) => {
      try {
        return JSON.parse(line) as StepResult;
      } catch {
        return [];
      }
    });
}

export function writeReported(path: string, version: string, results: readonly StepResult[]): void {
  writeFileSync(path, results.map((each) => `${JSON.stringify({ ...each, version })}\n`).join(""));
}

/** Adds the results of this version that a report has kept to the local ones. Oldest first. */
export function withReported(
  local: readonly StepResult[],
  path: string,
  version: string,
): StepResult[] {
  const reported = readResults(path).filter(
    (each) => "version" in each && each.version === version,
  );
  return [...reported, ...local].sort((a, b) => Date.parse(a.endedAt) - Date.parse(b.endedAt));
}

export function sumCounts(results: readonly Pick<StepResult, "counts">[]): Record<string, number> {
  const sums: Record<string, number> = {};
  for (const [unit, count] of results.flatMap(({ counts }) => Object.entries(counts)))
    sums[unit] = (sums[unit] ?? 0) + count;
  return sums;
}
