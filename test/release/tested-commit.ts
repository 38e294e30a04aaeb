import { git } from "../../src/tools/build/checkout.ts";

export const REPORT_PAGE = "src/manual/release-report.md";
const WITHOUT_REPORT = ["--", ".", `:!${REPORT_PAGE}`];

/** The last commit that changed more than the report, so that committing the report does not void its results. */
export function testedCommit(): string | undefined {
  return git("log", "-1", "--format=%H", ...WITHOUT_REPORT);
}

export function isCheckedOut(commit: string): boolean {
  return git("status", "--porcelain", ...WITHOUT_REPORT) === "" && testedCommit() === commit;
}
