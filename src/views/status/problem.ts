import type { Millis } from "../../core/units.ts";
import type { ResourceReport, StatusReport } from "../../model/reports/status-report.ts";
import { overrideRemoval } from "./failures-and-overrides.ts";

/** One thing that is wrong or worth knowing, with the command or the advice that would help. */
export interface Problem {
  readonly severity: "error" | "warn" | "info";
  readonly text: string;
  readonly help?: string;
  /** The cluster is working on it, or the definition asks for it. `--wait` does not fail for it. */
  readonly isExpected?: boolean;
  /** The resources that it is about. */
  readonly rows?: readonly ResourceReport[];
  /** What does not run, and why: told once where it is the same for several. */
  readonly stopped?: { readonly row: ResourceReport; readonly reason: string };
}

export function problem(
  severity: Problem["severity"],
  text: string,
  help?: string | null,
): Problem {
  return help === undefined || help === null ? { severity, text } : { severity, text, help };
}

/** The command by which the cluster manages a resource again that somebody told it to leave alone. */
export function managedAgain(row: ResourceReport, report: StatusReport): string | undefined {
  const names = [row.id, row.resource, row.group, row.clone, ...row.nodes];
  const found = report.overrides.find(
    ({ kind, target }) => ["unmanage", "maintenance"].includes(kind) && names.includes(target),
  );
  return found === undefined ? undefined : overrideRemoval(found, report);
}

/** Left over from earlier and not active: nobody need know. */
export function isGone(resource: ResourceReport): boolean {
  const { orphan, nodes, failed, blocked, pending } = resource;
  return orphan && nodes.length === 0 && !failed && blocked === null && pending === null;
}

/** Work that takes longer than this is no passing state any more. */
export const PATIENCE_MS: Millis = 30_000;

/** Whether the cluster is about to mend it: it is at work, and has not been for long. */
export function isYoung({ transition, at }: StatusReport): boolean {
  if (transition.state !== "running") return false;
  // What an earlier plan has begun continues in this one.
  const began = [transition.startedAt ?? at, ...transition.running.map((each) => each.since)];
  return at - Math.min(...began) < PATIENCE_MS;
}

/** Where nobody decides, that is the problem, not each resource that therefore does not run. */
export function decides(report: StatusReport): boolean {
  return report.dc !== null || (report.acting !== null && report.quorum.policy === "ignore");
}
