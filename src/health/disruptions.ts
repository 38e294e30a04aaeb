import { oneLine } from "../core/listed-text.ts";
import { hasQuorum } from "../model/reports/service-report.ts";
import type { ResourceReport, StatusReport } from "../model/reports/status-report.ts";
import type { Undone } from "../model/reports/timeline-fact.ts";
import type { Problem } from "./problem.ts";
import { resourcesOf } from "./problem.ts";
import { findProblems } from "./problems.ts";
import { unserved } from "./report-facts.ts";
import { missingTicket } from "./stopped-problems.ts";

/** A problem that keeps an incident open, for one resource or service. */
export interface Disruption {
  /** As in `RecordedOutage`. */
  readonly name: string;
  readonly problem: Problem;
  /** Its form in the timeline. */
  readonly undone: Undone;
}

/** Keeps five messages below the limit for a timeline entry. */
const TEXT_MAX = 500;

/** Lists the outages, followed by the resources that serve their clients but are blocked or flapping. */
export function findDisruptions(report: StatusReport): Disruption[] {
  const errors = findProblems(report).filter(
    (each) => each.severity === "error" && !isExcused(each, report),
  );
  const all = [
    ...errors
      .filter(({ impact }) => impact === "outage")
      .flatMap((each) => disruptionsOf(each, each.down)),
    ...errors
      .filter(({ code }) => code === "BLOCKED" || code === "FLAPPING")
      .flatMap((each) => disruptionsOf(each, resourcesOf(each))),
  ];
  const names = new Set<string>();
  return all.filter(({ name }) => !names.has(name) && names.add(name));
}

/** Whether the resource is not meant to run here, or the service has not been checked yet. */
function isExcused({ code, rows, resource }: Problem, report: StatusReport): boolean {
  if (code === "NO_SERVERS") {
    const service = report.services?.find(({ name }) => name === resource);
    return !service?.node || service.servers.some(({ state }) => state === "unknown");
  }
  const isMeant = (row: ResourceReport): boolean =>
    row.orphan ||
    (code === "NOT_RUNNING" && !row.managed) ||
    (!row.failed && missingTicket(row, report) !== undefined);
  return rows?.every(isMeant) === true;
}

/** Neither maintenance nor an unchecked server ends an outage. Returns undefined if clients are served, or need not be. */
export function stillDown(name: string, report: StatusReport): Undone | undefined {
  const service = report.services?.find((each) => `service ${each.name}` === name);
  if (service?.node && !hasQuorum(service)) return { code: "NO_SERVERS", service: service.name };
  const rows = report.resources.filter(({ resource }) => resource === name);
  const unmanaged = rows.filter(({ managed }) => !managed);
  if (unserved(unmanaged, report).length > 0) return { code: "NOT_RUNNING", resource: name };
  if (!lacksReplica(rows)) return undefined;
  const text = `commits of ${name} wait, because no replica is running`;
  return {
    code: "PROBLEM",
    problem: "AGENT_MESSAGE",
    reason: "COMMITS_WAIT",
    text,
    resource: name,
  };
}

/** A new primary reports only after some seconds that its commits wait. */
function lacksReplica(rows: readonly ResourceReport[]): boolean {
  const active = rows.filter(({ nodes }) => nodes.length > 0);
  return active.length === 1 && active[0]!.replication?.commits !== undefined;
}

function disruptionsOf(problem: Problem, resources: readonly string[] | undefined): Disruption[] {
  const { code, reason, resource: service } = problem;
  const text = oneLine(problem.text).slice(0, TEXT_MAX);
  const general = { code: "PROBLEM", problem: code, ...(reason && { reason }), text } as const;
  if (resources === undefined) {
    if (service === undefined) return [{ name: "the cluster", problem, undone: general }];
    return [
      {
        name: `service ${service}`,
        problem,
        undone: code === "NO_SERVERS" ? { code, service } : general,
      },
    ];
  }
  const undoneOf = (resource: string): Undone => {
    if (code === "NOT_RUNNING" || code === "BLOCKED") return { code, resource };
    if (code === "NO_QUORUM")
      return { code: "WAITING", resource, action: "start", reason: "no quorum" };
    return { ...general, resource };
  };
  return resources.map((name) => ({ name, problem, undone: undoneOf(name) }));
}
