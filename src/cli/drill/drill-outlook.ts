import type { SummaryRow } from "../../model/reports/plan.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import { CliError } from "../common/cli-error.ts";
import type { Drill } from "./drill-target.ts";

/** Refuses a drill after which something would not run any more, or that would move nothing. */
export function refuseOutage(
  report: StatusReport,
  { name, node }: Drill,
  changes: readonly SummaryRow[],
): void {
  if (changes.length === 0) {
    const message = `${name} would stay on ${node}: there is nothing to drill`;
    throw new CliError("NOT_MOVED", message, `paceline explain ${name}`);
  }
  const [first, ...others] = lostBy(report, changes);
  if (first === undefined) return;
  const names = [first, ...others].join(", ");
  const message = `no node can take over ${names}: nothing was done`;
  throw new CliError("NO_SUCCESSOR", message, `paceline explain ${first}`);
}

/**
 * What would stop and start nowhere else. A clone loses an instance on purpose, as it has others; but
 * where one is demoted another has to be promoted.
 */
function lostBy({ resources }: StatusReport, changes: readonly SummaryRow[]): string[] {
  const lost = new Set<string>();
  const promoted = new Map<string, number>();
  for (const { resource, action, blocked, fromRole, toRole } of changes) {
    if (resource === undefined) continue;
    const clone = resources.find(({ id }) => id === resource)?.clone;
    if (clone == null) {
      if (action === "stop" || blocked === true) lost.add(resource);
      continue;
    }
    const gained = Number(toRole === "Promoted" && blocked !== true);
    const given = Number(fromRole === "Promoted");
    promoted.set(clone, (promoted.get(clone) ?? 0) + gained - given);
  }
  for (const [clone, balance] of promoted) if (balance < 0) lost.add(clone);
  return [...lost];
}
