import type { Override } from "../model/cluster/cib.ts";
import { resourceIdOf } from "../model/definition/instance-id.ts";
import type { SummaryRow } from "../model/reports/plan.ts";
import type { ResourceReport, StatusReport } from "../model/reports/status-report.ts";
import { listed } from "../model/text/obstacles.ts";
import { unserved } from "./report-facts.ts";

/** An active instance of a primitive. */
interface Instance {
  readonly resource: string;
  readonly node: string;
  readonly isPromoted: boolean;
}

/** The instances that would be active once the changes are made. */
function instancesAfter(report: StatusReport, changes: readonly SummaryRow[]): Instance[] {
  const active = new Map<string, Instance>();
  const add = (resource: string, node: string, isPromoted: boolean): void => {
    active.set(`${resource} ${node}`, { resource, node, isPromoted });
  };
  for (const { resource, nodes, role } of report.resources)
    for (const node of nodes) add(resource, node, role === "Promoted");
  // A change that is blocked leaves its instance as it is.
  const made = changes.flatMap((row) =>
    row.resource === undefined || row.blocked ? [] : { ...row, id: resourceIdOf(row.resource) },
  );
  for (const { id, from } of made) active.delete(`${id} ${from}`);
  for (const { id, action, from, to = from, toRole } of made) {
    if (action === "stop" || to === undefined) continue;
    add(id, to, toRole === "Promoted" && mayLead(report, id, to));
  }
  return [...active.values()];
}

/** A move outweighs the promotion score, so a plan may promote a replica that lacks data. */
function mayLead({ resources }: StatusReport, primitive: string, node: string): boolean {
  const { replication } =
    resources.find(({ resource, nodes }) => resource === primitive && nodes.includes(node)) ?? {};
  return (
    replication === undefined ||
    replication.canTakeOver ||
    ["primary", "following"].includes(replication.state)
  );
}

/** One row for each primitive that serves clients now. */
export function servingRows(report: StatusReport): ResourceReport[] {
  const down = unserved(report.resources, report);
  return wantedRows(report).filter(({ resource }) => !down.includes(resource));
}

function wantedRows({ resources }: StatusReport): ResourceReport[] {
  const rows = resources.filter(({ orphan, targetRole }) => !orphan && targetRole !== "Stopped");
  return [...new Map(rows.map((row) => [row.resource, row])).values()];
}

/** One row for each wanted primitive that would be active after the changes, in the role that serves clients. */
export function servingAfter(
  report: StatusReport,
  changes: readonly SummaryRow[],
): ResourceReport[] {
  const after = instancesAfter(report, changes);
  const running = new Set(after.map(({ resource }) => resource));
  const promoted = new Set(
    after.flatMap(({ resource, isPromoted }) => (isPromoted ? resource : [])),
  );
  return wantedRows(report).filter(({ resource, promotable, targetRole }) =>
    (promotable && targetRole !== "Unpromoted" ? promoted : running).has(resource),
  );
}

/** Those of `serving` that would run nowhere after the changes, or lose their promoted instance. */
export function stoppedBy(
  report: StatusReport,
  changes: readonly SummaryRow[],
  serving = servingRows(report),
): ResourceReport[] {
  const kept = new Set(servingAfter(report, changes).map(({ resource }) => resource));
  return serving.filter(({ resource }) => !kept.has(resource));
}

/** `web would run nowhere`, or `db would have no primary`. */
export function outageWords(stopped: readonly ResourceReport[]): string {
  const clause = (promotable: boolean, effect: string): string[] => {
    const names = stopped.filter((row) => row.promotable === promotable).map((row) => row.resource);
    return names.length === 0 ? [] : [`${listed(names)} would ${effect}`];
  };
  return [...clause(true, "have no primary"), ...clause(false, "run nowhere")].join(", and ");
}

/** Whether a move leaves its resource active where it asks. One that is meant to be stopped moves when it starts. */
export function isPlacedAsAsked(
  report: StatusReport,
  changes: readonly SummaryRow[],
  { kind, target, node, role }: Pick<Override, "kind" | "target" | "node" | "role">,
): boolean {
  const wanted = report.resources.filter(
    (row) => [row.resource, row.group, row.clone].includes(target) && row.targetRole !== "Stopped",
  );
  // A group has moved even if its last members cannot start.
  const active = instancesAfter(report, changes).filter(
    (each) =>
      wanted.some(({ resource }) => resource === each.resource) &&
      (role === undefined || each.isPromoted === (role === "Promoted")),
  );
  const isThere = active.some((each) => each.node === node);
  return wanted.length === 0 || (active.length > 0 && isThere === (kind === "migrate"));
}
