import type { ScoreCause } from "../model/reports/plan.ts";
import type { ResourceReport, StatusReport } from "../model/reports/status-report.ts";
import { stoppedList, stoppedWords } from "../model/text/status-words.ts";
import type { Problem } from "./problem.ts";
import { isGone } from "./report-facts.ts";

/** Why a resource is stopped although it should run; null if it runs, or is meant not to. */
export function stoppedText({ whyStopped, stoppedReason }: ResourceReport): string | null {
  return (whyStopped === undefined ? undefined : stoppedWords(whyStopped)) ?? stoppedReason;
}

/** `stoppedText` with its list. */
export function stoppedDetails({ whyStopped, stoppedReason }: ResourceReport): string | null {
  return (whyStopped && stoppedList(whyStopped)) ?? stoppedReason;
}

/** The causes of a resource's bans, for those that have a specific remedy. */
export function banCauses({ whyStopped }: ResourceReport): readonly ScoreCause[] {
  if (whyStopped === undefined || !("obstacles" in whyStopped)) return [];
  const bans = whyStopped.obstacles.flatMap((each) => each.bans ?? []);
  return bans.flatMap(({ cause }) => cause ?? []);
}

/** The remedy for a resource that waits for a ticket. */
export function missingTicket(resource: ResourceReport, report: StatusReport): string | undefined {
  const wanted = banCauses(resource).flatMap((cause) =>
    cause.code === "TICKET" ? [cause.ticket] : [],
  );
  const ticket = report.tickets?.find(
    ({ id }) => id === resource.awaitsTicket || wanted.includes(id),
  );
  if (ticket === undefined) return undefined;
  return ticket.granted
    ? `paceline ticket activate ${ticket.id}`
    : `once no other site has it: paceline ticket grant ${ticket.id}`;
}

/** Merges the problems that have the same cause into one, at the position of the first. */
export function mergeByCause(found: readonly Problem[], report: StatusReport): Problem[] {
  const groups = new Map<unknown, Problem[]>();
  for (const each of found) {
    const { code, severity, isExpected, textFor } = each;
    const key = textFor ? `${code} ${severity} ${isExpected} ${textFor([])}` : each;
    groups.set(key, [...(groups.get(key) ?? []), each]);
  }
  return [...groups.values()].map((alike) => {
    const { textFor, ...first } = alike[0]!;
    if (textFor === undefined || alike.length === 1) return first;
    const rows = alike.flatMap((each) => each.rows ?? []);
    const names = rows.map((row) => (isWhole(row, rows, report) ? row.clone! : row.id));
    return { ...first, rows, text: textFor([...new Set(names)]) };
  });
}

/** Whether `rows` includes every instance of the clone, so that the clone can be named instead. */
function isWhole({ clone }: ResourceReport, rows: readonly ResourceReport[], report: StatusReport) {
  if (clone === null) return false;
  const all = report.resources.filter((each) => each.clone === clone && !isGone(each));
  return all.every((each) => rows.includes(each));
}
