import type { Millis } from "../core/units.ts";
import { isServing } from "../model/reports/serving-instances.ts";
import type { ResourceReport, StatusReport } from "../model/reports/status-report.ts";
import { overrideRemoval } from "../model/text/override-words.ts";

/** The command that removes the unmanage or maintenance override affecting a resource. */
export function manageCommand(row: ResourceReport, report: StatusReport): string | undefined {
  const names = [row.id, row.resource, row.group, row.clone, ...row.nodes];
  const found = report.overrides.find(
    ({ kind, target }) => ["unmanage", "maintenance"].includes(kind) && names.includes(target),
  );
  return found === undefined ? undefined : overrideRemoval(found, report);
}

/** Whether the resource is an inactive orphan, which is not shown. */
export function isGone(resource: ResourceReport): boolean {
  const { orphan, nodes, failed, blocked, pending } = resource;
  return orphan && nodes.length === 0 && !failed && blocked === null && pending === null;
}

/** A state that lasts longer than this no longer counts as transient. */
export const TRANSIENT_MAX_MS: Millis = 30_000;

/** Whether a transition is running and began recently, so that it may still resolve a problem. */
export function isTransitionRecent({ transition, at }: StatusReport): boolean {
  if (transition.state !== "running") return false;
  // Actions started by an earlier transition continue in this one.
  const began = [transition.startedAt ?? at, ...transition.running.map((each) => each.since)];
  return at - Math.min(...began) < TRANSIENT_MAX_MS;
}

/**
 * Whether this partition manages resources. If not, status reports that instead of each stopped
 * resource.
 */
export function canManageResources(report: StatusReport): boolean {
  return report.dc !== null || (report.acting !== null && report.quorum.policy === "ignore");
}

export function isPrimary(row: ResourceReport): boolean {
  const isChanging = ["promote", "demote"].includes(row.pending?.operation ?? "");
  return row.role === "Promoted" && !isChanging && isServing(row);
}

const served = new WeakMap<StatusReport, ReadonlySet<string>>();

/** The primitives of `rows` that no instance serves. A promotable one needs a promoted instance. */
export function unserved(rows: readonly ResourceReport[], report: StatusReport): string[] {
  const ids =
    served.get(report) ??
    new Set(report.resources.filter(servesClients).map(({ resource }) => resource));
  served.set(report, ids);
  const wanted = rows.filter(({ orphan, targetRole }) => !orphan && targetRole !== "Stopped");
  return [...new Set(wanted.map(({ resource }) => resource))].filter((id) => !ids.has(id));
}

function servesClients(row: ResourceReport): boolean {
  if (row.replication?.commits === "blocked") return false;
  if (["ADDRESS_CONFLICT", "STRAY_ADDRESS", "FAILING"].includes(row.trouble?.code ?? ""))
    return false;
  return row.promotable && row.targetRole !== "Unpromoted" ? isPrimary(row) : isServing(row);
}
