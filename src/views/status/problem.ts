import type { Millis } from "../../core/units.ts";
import type { ResourceReport, StatusReport } from "../../model/reports/status-report.ts";
import { overrideRemoval } from "./failures-and-overrides.ts";

/** An error, warning or notice in the status, with its remedy. */
export interface Problem {
  readonly severity: "error" | "warn" | "info";
  readonly text: string;
  readonly help?: string;
  /** The cluster is working on it, or the definition asks for it. `--wait` does not fail for it. */
  readonly isExpected?: boolean;
  /** The affected resources. */
  readonly rows?: readonly ResourceReport[];
  /** The stopped resource and the reason. Problems with the same reason are merged. */
  readonly stopped?: { readonly row: ResourceReport; readonly reason: string };
}

export function problem(
  severity: Problem["severity"],
  text: string,
  help?: string | null,
): Problem {
  return help === undefined || help === null ? { severity, text } : { severity, text, help };
}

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
