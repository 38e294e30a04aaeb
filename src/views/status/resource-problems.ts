import { spanText } from "../../core/span-text.ts";
import { INFINITY_SCORE } from "../../model/definition/score.ts";
import { isServing } from "../../model/reports/serving-instances.ts";
import type {
  FailcountReport,
  ResourceReport,
  StatusReport,
} from "../../model/reports/status-report.ts";
import { listed } from "../../model/text/obstacles.ts";
import { blockedWords, isUnknown } from "../../model/text/status-words.ts";
import { clockText } from "../format/time-text.ts";
import { failureResult } from "./failures-and-overrides.ts";
import {
  canManageResources,
  isGone,
  isTransitionRecent,
  manageCommand,
  type Problem,
  problem,
  TRANSIENT_MAX_MS,
} from "./problem.ts";
import { banCauses, mergeByReason, missingTicket, stoppedText } from "./stopped-problems.ts";
import { troubleProblem } from "./trouble-view.ts";

/**
 * Lists the resources' problems. `status`, `status --check` and `--wait` all use this list, so they
 * agree.
 */
export function resourceProblems(report: StatusReport): Problem[] {
  const found = report.resources
    .filter((row) => !isGone(row))
    .flatMap((row) => problemsOf(row, report).map((each): Problem => ({ ...each, rows: [row] })));
  return [
    ...mergeByReason(found, report),
    ...unpromotedProblems(report),
    ...unknownProblems(report),
  ];
}

/** An error, not a warning: a check must not pass for a resource that may be down. */
function unknownProblems(report: StatusReport): Problem[] {
  if (!canManageResources(report)) return [];
  const unknown = report.resources.filter((row) => isUnknown(row) && !isGone(row));
  return [...new Set(unknown.map(stoppedText))].map((reason) => {
    const rows = unknown.filter((row) => stoppedText(row) === reason);
    const text = `nothing is known of ${listed(rows.map(({ id }) => id))}: ${reason}`;
    return { ...problem("error", text, "ask again, or ask on that node"), rows };
  });
}

function problemsOf(resource: ResourceReport, report: StatusReport): Problem[] {
  const { id, nodes } = resource;
  if (resource.blocked?.why?.code === "NEVER_RAN") {
    const first = resource.orphan ? "" : "correct the definition if you have not yet, ";
    const check = `check that nothing of it runs on ${listed(resource.blocked.why.nodes)}`;
    const help = `${first}${check}, then: ${resource.blocked.command}`;
    return [problem("error", blockedText(resource)!, help)];
  }
  const found: Problem[] = [];
  const cause = causeOf(resource, report);
  if (nodes.length > 1) {
    const help = `make sure that only one instance is active, then: paceline resource cleanup ${resource.resource}`;
    found.push(problem("error", `${id} is active on ${nodes.join(" and ")} at once`, help));
  }
  const state = stateProblem(resource, report, cause);
  if (state !== undefined) found.push(state);
  if (resource.orphan && resource.clone === null) found.push(orphanProblem(resource, report));
  return [...found, ...countProblems(resource, found.length > 0, report)];
}

/** The first problem that applies to the resource's state. */
function stateProblem(
  resource: ResourceReport,
  report: StatusReport,
  cause: string,
): Problem | undefined {
  const { id, blocked, failed } = resource;
  // One warning covers everything that a node left running.
  if (blocked?.why?.code === "LEFT_ACTIVE") return undefined;
  if (blocked !== null) {
    const text = `${blockedText(resource)}${cause && `; ${cause}`}`;
    const isTriedAgain = resource.nextTry !== undefined;
    const help = isTriedAgain ? cleanupHelp(resource, report) : blocked.command;
    return { ...problem("error", text, help), isExpected: blocked.why?.code === "TICKET_FROZEN" };
  }
  const trouble = troubleProblem(resource, report, cause);
  if (trouble !== undefined) return trouble;
  if (failed) {
    const text = `${id} has failed${cause && `: ${cause}`}`;
    const isRecovered =
      resource.managed && !resource.failcounts.some(isBarred) && isTransitionRecent(report);
    return isRecovered
      ? transient(resource, report, `${text}; it is being recovered`)
      : problem("error", text, cleanupHelp(resource, report));
  }
  if (!canManageResources(report)) return undefined;
  if (resource.mayRunOn !== undefined && !resource.failcounts.some(isBarred)) {
    const text = `the state of ${id} is unknown: ${listed(resource.mayRunOn)} cannot be reached`;
    return { ...transient(resource, report, text), isExpected: false };
  }
  const stopped = stoppedText(resource);
  if (stopped === null || resource.role !== "Stopped") return pendingProblem(resource, report);
  return isUnknown(resource) ? undefined : stoppedProblem(resource, stopped, cause, report);
}

/** An outage is an error even during recovery. A clone has no outage while another instance serves. */
function transient(
  row: ResourceReport,
  report: StatusReport,
  text: string,
  help?: string,
): Problem {
  const isCovered = report.resources.some(
    (each) => each.resource === row.resource && isServing(each),
  );
  return { ...problem(isCovered ? "warn" : "error", text, help), isExpected: true };
}

function pendingProblem(row: ResourceReport, report: StatusReport): Problem | undefined {
  const { id, pending, orphan, targetRole } = row;
  if (pending === null || orphan || targetRole === "Stopped" || isServing(row)) return undefined;
  const text = `${id} is unavailable: its ${pending.operation} on ${pending.node} is in progress`;
  return transient(row, report, text);
}

function cleanupHelp({ resource, nextTry }: ResourceReport, { at }: StatusReport): string {
  const command = `paceline resource cleanup ${resource}`;
  if (nextTry === undefined) return `when the cause is gone: ${command}`;
  const when = nextTry - at < 1_000 ? "now" : `in ${spanText(nextTry - at)}`;
  return `it is tried again ${when}; to retry now: ${command}`;
}

function stoppedProblem(
  resource: ResourceReport,
  stopped: string,
  cause: string,
  report: StatusReport,
): Problem {
  const isBanned = banCauses(resource).some(({ code }) => code === "FAILED");
  const barred = isBanned || resource.failcounts.some(isBarred);
  const ticketHelp = barred ? undefined : missingTicket(resource, report);
  const help = barred
    ? cleanupHelp(resource, report)
    : (ticketHelp ?? `paceline explain ${resource.resource}`);
  // During a transition, most stopped resources are only waiting to be started.
  const waits = isTransitionRecent(report) && !barred;
  const reason = `${stopped}${barred && cause !== "" ? `; ${cause}` : ""}`;
  const text = `${resource.id} does not run: ${reason}`;
  return {
    ...(waits ? transient(resource, report, text, help) : problem("error", text, help)),
    isExpected: waits || ticketHelp !== undefined,
    stopped: { row: resource, reason },
  };
}

/** Describes why a resource is blocked; null if it is not. */
export function blockedText({ id, blocked }: ResourceReport): string | null {
  if (blocked === null) return null;
  const words = blocked.why === undefined ? undefined : blockedWords(blocked.why);
  if (words !== undefined) return `${id} is blocked: ${words}`;
  // A DC without reason codes sends the policy engine's message, which already names the resource.
  return blocked.code === "blocked" ? blocked.reason : `${id} is blocked: ${blocked.reason}`;
}

function orphanProblem(resource: ResourceReport, report: StatusReport): Problem {
  const { id, nodes, managed, blocked } = resource;
  const cleanup = `paceline resource cleanup ${resource.resource}`;
  const help = (managed ? undefined : manageCommand(resource, report)) ?? cleanup;
  if (nodes.length === 0) {
    return problem("warn", `${id} is no longer defined, and still known to a node`, help);
  }
  const text = `${id} is no longer defined, and still active on ${nodes.join(", ")}`;
  // With stop-orphan-resources: false it is left alone on purpose.
  const isMeant = !managed && blocked === null;
  return problem(isMeant || isTransitionRecent(report) ? "warn" : "error", text, help);
}

/** Promotable clones that run without a promoted instance. */
export function unpromotedProblems(report: StatusReport): Problem[] {
  if (!canManageResources(report) || !report.quorum.quorate) return [];
  const clones = new Map<string, ResourceReport[]>();
  for (const row of report.resources) {
    if (row.clone === null || !row.promotable || isGone(row)) continue;
    clones.set(row.clone, [...(clones.get(row.clone) ?? []), row]);
  }
  return [...clones]
    .filter(([, rows]) => {
      const isWanted = rows.every(
        ({ targetRole }) => targetRole !== "Stopped" && targetRole !== "Unpromoted",
      );
      const runs = rows.some(({ role, managed }) => role !== "Stopped" && managed);
      return isWanted && runs && !rows.some((row) => isPrimary(row) || isUnknown(row));
    })
    .map(([id, rows]) => {
      // An instance that has just started may not have set its promotion score yet.
      const isNew = rows.some(
        ({ since }) => since !== null && report.at - since < TRANSIENT_MAX_MS,
      );
      const text = `no instance of ${id} is promoted`;
      const ticketHelp = missingTicket(rows[0]!, report);
      const isExpected = isNew || isTransitionRecent(report) || ticketHelp !== undefined;
      return {
        ...problem("error", text, ticketHelp ?? `paceline explain ${id}`),
        rows,
        isExpected,
      };
    });
}

function isPrimary(row: ResourceReport): boolean {
  const isChanging = ["promote", "demote"].includes(row.pending?.operation ?? "");
  return row.role === "Promoted" && !isChanging && isServing(row);
}

/** Describes the resource's last failure; empty if there is none. */
function causeOf({ id, resource, nodes }: ResourceReport, report: StatusReport): string {
  const failure = report.failures.find(
    (each) =>
      each.resource === id ||
      // Nodes record instances of anonymous clones without their number.
      (each.resource === resource && (nodes.length === 0 || nodes.includes(each.node))),
  );
  if (failure === undefined) return "";
  return `${failure.operation} on ${failure.node}: ${failureText(failure)}`;
}

function isBarred(count: FailcountReport): boolean {
  return count.count >= Math.min(count.threshold ?? INFINITY_SCORE, INFINITY_SCORE);
}

/**
 * Reports the nodes that failcounts ban a resource from. A recovered failure needs no action, and
 * is only listed.
 */
function countProblems(resource: ResourceReport, said: boolean, report: StatusReport): Problem[] {
  const barred = resource.failcounts.filter(isBarred);
  const [first] = barred;
  if (first === undefined) return [];
  const nodes = barred.map((count) => count.node).join(", ");
  const ends = barred.map((count) => count.clearsAt).filter((at) => at !== null);
  const isForGood = ends.length < barred.length;
  // The preceding problem already gives the remedy.
  if (said && isForGood) return [];
  const until = isForGood
    ? "until it is cleaned up"
    : `until ${clockText(Math.min(...ends), report.at)}`;
  const times = barred.some((count) => count.count >= INFINITY_SCORE)
    ? "a fatal failure"
    : `${first.count} failures`;
  const where = barred.length === 1 ? ` --node ${first.node}` : "";
  return [
    problem(
      said ? "info" : "warn",
      `${resource.id} is kept off ${nodes} after ${times}, ${until}`,
      `to allow it there again now: paceline resource cleanup ${resource.resource}${where}`,
    ),
  ];
}

function failureText(failure: StatusReport["failures"][number]): string {
  const result = failureResult(failure);
  return failure.exitReason === null ? result : `${result} (${failure.exitReason})`;
}
