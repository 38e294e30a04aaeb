import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { scratchDirectory } from "../../src/tools/lab/at-end.ts";
import { isComplete, reportPage } from "./release-report.ts";
import { stateOf } from "./release-state.ts";
import {
  appendResult,
  readResults,
  type StepResult,
  withReported,
  writeReported,
} from "./step-results.ts";

function result(changes: Partial<StepResult> = {}): StepResult {
  return {
    ...{ part: "drills", step: "splits", commit: "b".repeat(40), host: "Debian" },
    ...{ endedAt: "2027-01-05T10:00:00Z", seconds: 90, hasPassed: true },
    ...{ counts: { rounds: 1_200 }, seed: 7, skips: [] },
    ...changes,
  };
}

const EARLIER = "a".repeat(40);

function state(results: StepResult[], accepted: string[] = []) {
  const accepts = (commit: string) => accepted.includes(commit);
  return stateOf("drills", "splits", { results, commit: "b".repeat(40), accepts });
}

const skipping = (need: string) =>
  result({ skips: [{ file: "test/a.test.ts", tests: 2, needs: [need] }] });

test("a step is pending until it has a result on this commit", () => {
  expect(state([result({ step: "other" }), result({ commit: EARLIER })]).state).toBe("pending");
  expect(state([result()]).state).toBe("passed");
});

test("a later pass on the same commit does not undo a failure", () => {
  expect(state([result({ hasPassed: false }), result()]).state).toBe("failed");
});

test("an accepted commit counts only if its latest result is a pass", () => {
  const [passed, failed] = [true, false].map((hasPassed) => result({ commit: EARLIER, hasPassed }));
  expect(state([passed!], [EARLIER])).toMatchObject({
    state: "passed",
    result: { commit: EARLIER },
  });
  expect(state([passed!, failed!], [EARLIER]).state).toBe("pending");
  const amended = { ...failed!, commit: "c".repeat(40) };
  expect(state([passed!, amended], [EARLIER]).state).toBe("pending");
});

test("a skipped test fails its step unless the list gives a reason", () => {
  expect(state([skipping("MySQL's programs in MYSQL_BIN")]).state).toBe("failed");
  expect(state([skipping("an unnamed prerequisite")]).state).toBe("failed");
  expect(state([skipping("a user other than root")]).state).toBe("passed");
});

test("the report has each part's commit, counts, seeds, time and skips", () => {
  const steps = [state([skipping("a user other than root")])];
  const parts = [{ name: "drills", platform: "namespaces", steps }];
  const page = reportPage(parts);
  expect(page).toContain(
    "| drills | 1 of 1 passed | bbbbbbbb | namespaces | 1,200 rounds | 7 | 1 min 30 s |",
  );
  expect(page).toContain(
    "| `test/a.test.ts` | 2 | a user other than root | The release runs as root.",
  );
  expect(page).toContain("Every part has passed.");
});

test("the report gives one seed for each commit of a part", () => {
  const earlier = result({ commit: EARLIER, seed: 30 });
  const steps = [[result({ seed: 9 })], [result()], [earlier]].map((each) =>
    state(each, [EARLIER]),
  );
  expect(reportPage([{ name: "drills", platform: "namespaces", steps }])).toContain("| 7, 30 |");
});

test("a pending step keeps the report from calling the commit a release", () => {
  const parts = [{ name: "drills", platform: "namespaces", steps: [state([result()]), state([])] }];
  expect(isComplete(parts)).toBe(false);
  expect(reportPage(parts)).toContain("is not a release");
});

test("results survive a line that an interruption has cut short", () => {
  const scratch = scratchDirectory("paceline-results");
  onTestFinished(scratch.remove);
  const path = join(scratch.path, "results.jsonl");
  appendResult(path, result({ step: "first" }));
  appendFileSync(path, '{"part":"dri');
  appendResult(path, result({ step: "second" }));
  expect(readResults(path).map(({ step }) => step)).toEqual(["first", "second"]);
});

test("a run continues from the reported results of its own version, in the order of time", () => {
  const scratch = scratchDirectory("paceline-results");
  onTestFinished(scratch.remove);
  const path = join(scratch.path, "reported.jsonl");
  writeReported(path, "0.5.0", [result({ commit: EARLIER })]);
  const stateWith = (local: StepResult[], version = "0.5.0") =>
    state(withReported(local, path, version), [EARLIER]).state;
  const failure = (endedAt: string) => result({ commit: EARLIER, hasPassed: false, endedAt });
  expect(stateWith([])).toBe("passed");
  expect(stateWith([], "0.6.0")).toBe("pending");
  expect(stateWith([failure("2027-01-05T09:00:00Z")])).toBe("passed");
  expect(stateWith([failure("2027-01-05T11:00:00Z")])).toBe("pending");
});
