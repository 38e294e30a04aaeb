import { withList } from "../core/listed-text.ts";
import { spanText } from "../core/span-text.ts";
import { clockText } from "../core/time-text.ts";
import { describeExitCode, OCF } from "../model/agents/exit-code.ts";
import { INFINITY_SCORE } from "../model/definition/score.ts";
import { isServing } from "../model/reports/serving-instances.ts";
import type {
  FailcountReport,
  FailureReport,
  ResourceReport,
  StatusReport,
} from "../model/reports/status-report.ts";
import { listed } from "../model/text/obstacles.ts";
import { failureResult } from "../model/text/operation-words.ts";
import { blockedWords, isUnknown } from "../model/text/status-words.ts";
import { entryOf } from "./catalogue/catalogue.ts";
import type { Problem } from "./problem.ts";
import { problem } from "./problem.ts";
import {
  canManageResources,
  isGone,
  isPrimary,
  isTransitionRecent,
  manageCommand,
  TRANSIENT_MAX_MS,
} from "./report-facts.ts";
import {
  banCauses,
  mergeByCause,
  missingTicket,
  stoppedDetails,
  stoppedText,
} from "./stopped-problems.ts";

/**
 * Lists the resources' problems. `status`, `status --check` and `--wait` all use this list, so they
 * agree.
 */
export function resourceProblems(report: StatusReport): Problem[] {
  const found = report.resources
    .filter((row) => !isGone(row))
    .flatMap((row) => problemsOf(row, report).map((each): Problem => ({ ...each, rows: [row] })));
  return [
    ...mergeByCause(found, report),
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
    const values = { names: rows.map(({ id }) => id), reason: reason ?? "" };
    return problem("STATE_UNKNOWN", values, { rows });
  });
}

function problemsOf(resource: ResourceReport, report: StatusReport): Problem[] {
  if (resource.blocked?.why?.code === "NEVER_RAN") {
    const first = resource.orphan ? "" : "correct the definition if you have not yet, ";
    const check = `check that nothing of it runs on ${listed(resource.blocked.why.nodes)}`;
    const advice = `${first}${check}, then: ${resource.blocked.command}`;
    return [problem("BLOCKED", { description: blockedText(resource)!, advice })];
  }
  const found: Problem[] = [];
  const failure = lastFailure(resource, report);
  if (resource.nodes.length > 1) found.push(problem("ACTIVE_TWICE", resource));
  const state = stateProblem(resource, report, failure);
  if (state !== undefined) found.push(state);
  if (resource.orphan && resource.clone === null) found.push(orphanProblem(resource, report));
  return [...found, ...countProblems(resource, found.length > 0, report)];
}

/** The first problem that applies to the resource's state. */
function stateProblem(
  resource: ResourceReport,
  report: StatusReport,
  failure: FailureReport | undefined,
): Problem | undefined {
  const { id, blocked, failed } = resource;
  const cause = failureText(failure);
  // One warning covers everything that a node left running.
  if (blocked?.why?.code === "LEFT_ACTIVE") return undefined;
  if (blocked !== null) {
    const description = blockedDetails(resource, failure);
    const advice = resource.nextTry === undefined ? blocked.command : cleanupHelp(resource, report);
    const isExpected = blocked.why?.code === "TICKET_FROZEN";
    return problem("BLOCKED", { description, advice }, { isExpected });
  }
  const observed = observedProblem(resource, report);
  if (observed !== undefined) return { ...observed, text: withList(observed.text, [cause]) };
  if (failed) {
    const isRecovering =
      resource.managed && !resource.failcounts.some(isBarred) && isTransitionRecent(report);
    return isRecovering
      ? problem("FAILED", { id, cause, isRecovering }, transient(resource, report))
      : problem("FAILED", { id, cause, advice: cleanupHelp(resource, report) });
  }
  if (!canManageResources(report)) return undefined;
  if (resource.mayRunOn !== undefined && !resource.failcounts.some(isBarred)) {
    const { severity } = transient(resource, report);
    const nodes = resource.mayRunOn;
    const problemOf = (names: readonly string[]): Problem =>
      problem("UNREACHABLE", { names, nodes }, { severity });
    return { ...problemOf([id]), textFor: (names) => problemOf(names).text };
  }
  const stopped = stoppedDetails(resource);
  if (stopped === null || resource.role !== "Stopped") return pendingProblem(resource, report);
  return isUnknown(resource) ? undefined : stoppedProblem(resource, stopped, failure, report);
}

/** The problem that the DC reports in the row. A newer DC may send an unknown code. */
function observedProblem(row: ResourceReport, report: StatusReport): Problem | undefined {
  const { id, resource, nodes, trouble } = row;
  if (trouble === undefined) return undefined;
  const values = {
    id,
    resource,
    nodes,
    at: report.at,
    manage: manageCommand(row, report),
    ...trouble,
  };
  const code = entryOf(trouble.code) === undefined ? "UNRECOGNIZED" : trouble.code;
  return problem(code, values, "node" in trouble ? { node: trouble.node } : {});
}

/** An outage is an error even during recovery. A clone has no outage while another instance serves. */
function transient(
  row: ResourceReport,
  report: StatusReport,
): Pick<Problem, "severity" | "isExpected"> {
  const isCovered = report.resources.some(
    (each) => each.resource === row.resource && isServing(each),
  );
  return { severity: isCovered ? "warn" : "error", isExpected: true };
}

function pendingProblem(row: ResourceReport, report: StatusReport): Problem | undefined {
  const { id, pending, orphan, targetRole } = row;
  if (pending === null || orphan || targetRole === "Stopped" || isServing(row)) return undefined;
  return problem("UNAVAILABLE", { id, ...pending }, transient(row, report));
}

function cleanupHelp({ resource, nextTry }: ResourceReport, { at }: StatusReport): string {
  const command = `paceline resource cleanup ${resource}`;
  if (nextTry === undefined) return `when the cause is gone: ${command}`;
  if (nextTry - at < 1_000)
    return `it is about to be tried again; for a further attempt: ${command}`;
  return `it is tried again in ${spanText(nextTry - at)}; to retry now: ${command}`;
}

function stoppedProblem(
  resource: ResourceReport,
  reason: string,
  failure: FailureReport | undefined,
  report: StatusReport,
): Problem {
  const isBanned = banCauses(resource).some(({ code }) => code === "FAILED");
  const barred = isBanned || resource.failcounts.some(isBarred);
  const ticketHelp = barred ? undefined : missingTicket(resource, report);
  const advice = barred
    ? cleanupHelp(resource, report)
    : (ticketHelp ?? `paceline explain ${resource.resource}`);
  // During a transition, most stopped resources are only waiting to be started.
  const waits = isTransitionRecent(report) && !barred;
  const failed = barred && failure && { operation: failure.operation, cause: failureText(failure) };
  const isUnplaced = resource.whyStopped?.code === "NO_NODE";
  const problemOf = (names: readonly string[]): Problem =>
    problem("NOT_RUNNING", { names, reason, advice, isUnplaced, ...(failed && { failed }) });
  return {
    ...problemOf([resource.id]),
    ...(waits && transient(resource, report)),
    isExpected: waits || ticketHelp !== undefined,
    textFor: (names) => problemOf(names).text,
  };
}

/** Begins with the failure, if that is what blocks the resource. */
function blockedDetails(row: ResourceReport, failure: FailureReport | undefined): string {
  const cause = failureText(failure);
  if (row.blocked?.why?.code !== "FAILED" || failure === undefined)
    return withList(blockedText(row)!, [cause]);
  const { operation, node } = failure;
  const [what, effect] =
    operation === "stop"
      ? ["failed to stop", "it may still be active there, so it is not started elsewhere"]
      : ["has failed", "it is neither restarted nor moved"];
  return withList(`${row.id} ${what} on ${node}, so it is blocked`, [cause, effect]);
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
  const { nodes, managed, blocked } = resource;
  const manage = managed ? undefined : manageCommand(resource, report);
  // With stop-orphan-resources: false it is left alone on purpose.
  const isMeant = !managed && blocked === null;
  const severity = nodes.length === 0 || isMeant || isTransitionRecent(report) ? "warn" : "error";
  return problem("ORPHANED", { ...resource, manage }, { severity });
}

/** Promotable clones that run without a promoted instance. */
export function unpromotedProblems(report: StatusReport): Problem[] {
  if (!canManageResources(report)) return [];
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
      const advice = missingTicket(rows[0]!, report);
      const isExpected = isNew || isTransitionRecent(report) || advice !== undefined;
      return problem("NO_PRIMARY", { resource: id, advice }, { resource: id, rows, isExpected });
    });
}

function lastFailure(
  { id, resource, nodes }: ResourceReport,
  report: StatusReport,
): FailureReport | undefined {
  return report.failures.find(
    (each) =>
      each.resource === id ||
      // Nodes record instances of anonymous clones without their number.
      (each.resource === resource && (nodes.length === 0 || nodes.includes(each.node))),
  );
}

export function isBarred(count: FailcountReport): boolean {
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
  const nodes = barred.map((count) => count.node);
  const ends = barred.map((count) => count.clearsAt).filter((at) => at !== null);
  const isForGood = ends.length < barred.length;
  // The preceding problem already gives the remedy.
  if (said && isForGood) return [];
  const until = isForGood ? "it is cleaned up" : clockText(Math.min(...ends), report.at);
  const failures =
    first.count === 1 || barred.some((count) => count.count >= INFINITY_SCORE)
      ? "a failure"
      : `${first.count} failures`;
  const severity = said ? "info" : "warn";
  return [problem("KEPT_OFF", { ...resource, nodes, failures, until }, { severity })];
}

/** Empty without a failure. The generic exit code adds nothing to the agent's own reason. */
function failureText(failure: FailureReport | undefined): string {
  if (failure === undefined) return "";
  const { operation, node, rc, exitReason } = failure;
  const result = failureResult(failure);
  if (exitReason === null) return `${operation} on ${node}: ${result}`;
  const isGeneric = rc === OCF.genericError && result === describeExitCode(rc);
  return `${operation} on ${node}: ${isGeneric ? exitReason : `${result} (${exitReason})`}`;
}
