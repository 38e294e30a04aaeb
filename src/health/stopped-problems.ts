import type { ScoreCause } from "../model/reports/plan.ts";
import type { ResourceReport, StatusReport } from "../model/reports/status-report.ts";
import { stoppedWords } from "../model/text/status-words.ts";
import type { Problem } from "./problem.ts";
import { problem } from "./problem.ts";
import { isGone } from "./report-facts.ts";

/** Why a resource is stopped although it should run; null if it runs, or is meant not to. */
export function stoppedText({ whyStopped, stoppedReason }: ResourceReport): string | null {
  return (whyStopped === undefined ? undefined : stoppedWords(whyStopped)) ?? stoppedReason;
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

/**
 * Merges resources that are stopped for the same reason into one problem, at the position of the
 * first.
 */
export function mergeByReason(found: readonly Problem[], report: StatusReport): Problem[] {
  const keyOf = ({ severity, isExpected, stopped }: Problem) =>
    `${severity} ${isExpected} ${stopped?.reason}`;
  const alike = new Map<string, ResourceReport[]>();
  for (const each of found) {
    if (each.stopped === undefined) continue;
    alike.set(keyOf(each), [...(alike.get(keyOf(each)) ?? []), each.stopped.row]);
  }
  const merged: Problem[] = [];
  const told = new Set<string>();
  for (const each of found) {
    const rows = each.stopped === undefined ? [] : (alike.get(keyOf(each)) ?? []);
    if (rows.length < 2) merged.push(each);
    else if (!told.has(keyOf(each))) {
      told.add(keyOf(each));
      merged.push({ ...each, rows, text: theyDoNotRun(rows, each.stopped?.reason ?? "", report) });
    }
  }
  return merged;
}

function theyDoNotRun(rows: readonly ResourceReport[], reason: string, report: StatusReport) {
  const names = [...new Set(rows.map((row) => (isWhole(row, rows, report) ? row.clone : row.id)))];
  return problem("NOT_RUNNING", { names: names.map(String), reason, advice: "" }).text;
}

/** Whether `rows` includes every instance of the clone, so that the clone can be named instead. */
function isWhole({ clone }: ResourceReport, rows: readonly ResourceReport[], report: StatusReport) {
  if (clone === null) return false;
  const all = report.resources.filter((each) => each.clone === clone && !isGone(each));
  return all.every((each) => rows.includes(each));
}
