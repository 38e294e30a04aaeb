import { oneLine } from "../core/listed-text.ts";
import type { StatusWarning } from "../model/reports/status-report.ts";
import type { ProblemCode, ValuesOf } from "./catalogue/catalogue.ts";
import { entryOf } from "./catalogue/catalogue.ts";
import { problem } from "./problem.ts";

/** Builds a problem for a daemon's status report. It includes the text, which older releases display. */
export function warning<Code extends ProblemCode>(
  code: Code,
  values: ValuesOf<Code>,
  about: Partial<Pick<StatusWarning, "node" | "resource" | "severity">> = {},
): StatusWarning {
  const { severity, text, help = null } = problem(code, values);
  return { code, severity, message: oneLine(text), hint: help, ...about, values };
}

/** Returns this release's text for a warning, or the sender's text if the code is unknown. */
export function warningText({
  code,
  message,
  hint,
  values,
}: StatusWarning): Pick<StatusWarning, "message" | "hint"> {
  const known = entryOf(code);
  if (known === undefined || values === undefined) return { message, hint };
  return { message: known.message(values), hint: known.remedy?.(values) ?? null };
}
