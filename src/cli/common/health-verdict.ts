import type { ResourceReport, StatusReport } from "../../model/reports/status-report.ts";
import { decides, type Problem } from "../../views/status/problem.ts";
import { findProblems } from "../../views/status/problems.ts";
import { CliError } from "./cli-error.ts";
import type { Verify } from "./override-change.ts";
import { rowsOf } from "./report-names.ts";

/**
 * Whether all that should run runs, and all that was removed is gone: by the same judgement as
 * `status`. With a target, only what it means counts. If not, the error says what came of it, each with
 * the command that helps.
 */
export function isWell(words: string, target?: string): Verify {
  return (report) => {
    const wrong = notWell(report, target);
    const [first, ...others] = wrong;
    if (first === undefined) return words;
    if (others.length === 0) return new CliError("NOT_REACHED", first.text, first.help);
    const error = new CliError("NOT_REACHED", `settled, with ${wrong.length} problems`);
    const details = wrong.map(({ text, help, rows = [] }) => ({
      severity: "error",
      message: text,
      hint: help,
      resources: rows.map((row) => row.id),
    }));
    return Object.assign(error, { details });
  };
}

/** As before, and what it means is well. */
export function andWell(target: string, verify: Verify): Verify {
  return (report) => {
    const verdict = verify(report);
    return typeof verdict === "string" ? isWell(verdict, target)(report) : verdict;
  };
}

function notWell(report: StatusReport, target: string | undefined): readonly Problem[] {
  const problems = findProblems(report);
  const errors = problems.filter(({ severity, isExpected }) => severity === "error" && !isExpected);
  // Where nobody decides, that is why nothing runs.
  if (!decides(report)) return errors.filter(({ rows }) => rows === undefined).slice(0, 1);
  const meant = new Set(target === undefined ? report.resources : rowsOf(report, target));
  const isAbout = ({ rows = [] }: Problem) => rows.some((row) => meant.has(row));
  // What is left running on purpose is no error in status, and yet it is not as defined.
  const isLeft = ({ rows = [], severity }: Problem) => severity === "warn" && rows.some(isLeftOver);
  return problems.filter((each) => isAbout(each) && (errors.includes(each) || isLeft(each)));
}

function isLeftOver({ orphan, clone, nodes, trouble }: ResourceReport): boolean {
  if (trouble?.code === "FORMER_DEFINITION") return true;
  return orphan && clone === null && nodes.length > 0;
}
