import { isFields } from "../core/json-fields.ts";
import { reportAttribute } from "../model/agents/agent-report.ts";
import type { StatusReport, StatusWarning } from "../model/reports/status-report.ts";

/**
 * Each node publishes its local problems in this transient attribute. The planner never sees a report
 * attribute, and a DC of any release passes it on in its status.
 */
export const HOST_WARNINGS = reportAttribute("peer", "#problems");

/** Below the limit for the value of an attribute. */
const LENGTH_MAX = 16_000;

/** Returns the attribute's value, with as many warnings as fit, errors first; undefined if there are none. */
export function writeHostWarnings(warnings: readonly StatusWarning[]): string | undefined {
  const rank = ({ severity }: StatusWarning): number => (severity === "error" ? 0 : 1);
  const texts: string[] = [];
  let length = 0;
  for (const each of warnings.toSorted((a, b) => rank(a) - rank(b))) {
    // The text suffices, and cannot be misread by another release.
    const text = JSON.stringify({ ...each, values: undefined });
    if (length + text.length > LENGTH_MAX) continue;
    length += text.length + 1;
    texts.push(text);
  }
  return texts.length === 0 ? undefined : `[${texts.join()}]`;
}

/** Moves the members' local problems from their attributes to the warnings. */
export function withHostWarnings(report: StatusReport): StatusReport {
  const found: StatusWarning[] = [];
  const nodes = report.nodes.map((row) => {
    const { [HOST_WARNINGS]: text, ...attributes } = row.attributes;
    if (text === undefined) return row;
    if (row.state !== "offline" && row.state !== "unclean") found.push(...read(text, row.name));
    return { ...row, attributes };
  });
  return { ...report, nodes, warnings: overlay(found, report.warnings) };
}

/** Puts `first` before `others`, and drops those of the others with the same code and node. */
export function overlay(
  first: readonly StatusWarning[],
  others: readonly StatusWarning[],
): StatusWarning[] {
  const isNew = ({ code, node }: StatusWarning): boolean =>
    !first.some((each) => each.code === code && each.node === node);
  return [...first, ...others.filter(isNew)];
}

/** Agents and operators can write any attribute, so the value is validated. */
function read(text: string, node: string): StatusWarning[] {
  let parsed: unknown;
  try {
    parsed = JSON.parse(text);
  } catch {
    return [];
  }
  return (Array.isArray(parsed) ? parsed : [])
    .filter(isFields)
    .map(({ code, severity, message, hint }) => ({
      code: String(code),
      severity: severity === "error" ? "error" : "warn",
      message: String(message),
      hint: typeof hint === "string" ? hint : null,
      node,
    }));
}
