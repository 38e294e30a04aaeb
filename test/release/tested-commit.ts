import { git } from "../../src/tools/build/checkout.ts";

export const REPORT_PAGE = "src/manual/release-report.md";
/** The results that the page sums up. With them, a run can continue on another machine. */
export const REPORTED_RESULTS = "test/release/reported-results.jsonl";
export const REPORT_FILES = [REPORT_PAGE, REPORTED_RESULTS];
const WITHOUT_REPORT = ["--", ".", ...REPORT_FILES.map((path) => `:!${path}`)];

/** The last commit that changed more than the report, so that committing the report does not void its results. */
export function testedCommit(): string | undefined {
  return git("log", "-1", "--format=%H", ...WITHOUT_REPORT);
}

export function isCheckedOut(commit: string): boolean {
  return git("status", "--porcelain", ...WITHOUT_REPORT) === "" && testedCommit() === commit;
}
