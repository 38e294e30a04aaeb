import { countText } from "../../core/count-text.ts";
import { spanText } from "../../core/span-text.ts";
import { remainingText } from "../../core/time-text.ts";
import { isGone } from "../../health/report-facts.ts";
import { INFINITY_SCORE } from "../../model/definition/score.ts";
import type { ResourceReport, StatusReport } from "../../model/reports/status-report.ts";
import { listed } from "../../model/text/obstacles.ts";
import { isUnknown } from "../../model/text/status-words.ts";
import { columns } from "../format/columns.ts";
import { type Paint, plain, type Style } from "../format/paint.ts";
import { replicationNotes } from "./replication-text.ts";

/** Renders the resources as a tree of clones, groups and their members. */
export function resourceLines(report: StatusReport, paint: Paint): string[] {
  const lines: Line[] = [];
  const done = new Set<ResourceReport>();
  const shown = report.resources.filter((each) => !isGone(each));
  for (const resource of shown) {
    if (done.has(resource)) continue;
    const family = shown.filter((each) => sameFamily(each, resource));
    for (const each of family) done.add(each);
    lines.push(...familyLines(family, resource, report, paint));
  }
  return columns(
    lines.map((line) => [`${"  ".repeat(line.depth)}${line.cells[0]}`, ...line.cells.slice(1)]),
    "  ",
  );
}

interface Line {
  readonly depth: number;
  readonly cells: readonly string[];
}

function sameFamily(a: ResourceReport, b: ResourceReport): boolean {
  if (b.clone !== null) return a.clone === b.clone;
  if (b.group !== null) return a.clone === null && a.group === b.group;
  return a === b;
}

function familyLines(
  family: readonly ResourceReport[],
  first: ResourceReport,
  report: StatusReport,
  paint: Paint,
): Line[] {
  if (first.clone !== null) return cloneLines(family, first, report, paint);
  if (first.group === null) return [{ depth: 0, cells: resourceCells(first, report, paint) }];
  return groupLines(family, first.group, 0, report, paint);
}

function groupLines(
  members: readonly ResourceReport[],
  group: string,
  depth: number,
  report: StatusReport,
  paint: Paint,
): Line[] {
  const head = { depth, cells: [`${paint("bold", plain(group))} ${paint("dim", "group")}`] };
  const rows = members.map((member) => ({
    depth: depth + 1,
    cells: resourceCells(member, report, paint),
  }));
  return [head, ...rows];
}

/** Renders a clone's instances. Deliberately stopped instances share one line. */
function cloneLines(
  family: readonly ResourceReport[],
  first: ResourceReport,
  report: StatusReport,
  paint: Paint,
): Line[] {
  const kind = first.promotable ? "clone, promotable" : "clone";
  const lines: Line[] = [
    { depth: 0, cells: [`${paint("bold", plain(first.clone ?? ""))} ${paint("dim", kind)}`] },
  ];
  const groups = new Set(family.map((each) => each.group));
  for (const group of groups) {
    const rows = family.filter((each) => each.group === group);
    if (group !== null) lines.push(...groupLines(rows, group, 1, report, paint));
    else {
      for (const row of rows.filter((each) => !isStoppedOnPurpose(each))) {
        lines.push({ depth: 1, cells: resourceCells(row, report, paint) });
      }
      const quiet = rows.filter(isStoppedOnPurpose).length;
      const text = `${countText(quiet, "instance")} stopped`;
      if (quiet > 0) lines.push({ depth: 1, cells: [paint("dim", text)] });
    }
  }
  return lines;
}

export function isStoppedOnPurpose(resource: ResourceReport): boolean {
  const { role, failed, blocked, stoppedReason, pending, missingOn } = resource;
  if (missingOn !== undefined) return false;
  return role === "Stopped" && !failed && !blocked && stoppedReason === null && pending === null;
}

/** A starting resource counts as active for safety, but cannot serve clients yet. */
function isStarting({ role, pending }: ResourceReport): boolean {
  return role !== "Stopped" && pending?.operation === "start";
}

/** Whether the reported role is a guess, because a node has not reported or cannot be reached. */
export function isUnconfirmed(resource: ResourceReport): boolean {
  return isUnknown(resource) || resource.mayRunOn !== undefined;
}

/** The role to display. A report also says `Stopped` when the state is unknown. */
export function shownRole(resource: ResourceReport): string {
  return isUnconfirmed(resource) ? "Unknown" : resource.role;
}

function resourceCells(resource: ResourceReport, report: StatusReport, paint: Paint): string[] {
  const { nodes } = resource;
  return [
    plain(resource.id),
    paint(roleStyle(resource), isStarting(resource) ? "Starting" : shownRole(resource)),
    nodes.map(plain).join(", ") || "-",
    paint("dim", plain(resource.agent)),
    notes(resource, report).map(plain).join(", "),
  ];
}

function roleStyle(resource: ResourceReport): Style {
  if (resource.failed || resource.blocked !== null) return "red";
  if (isUnconfirmed(resource)) return "yellow";
  if (resource.role !== "Stopped") return resource.role === "Unpromoted" ? "cyan" : "green";
  return resource.targetRole === "Stopped" ? "dim" : "yellow";
}

/** The replication, the running operation, and absent nodes. */
export function activityNotes(resource: ResourceReport, report: StatusReport): string[] {
  const { pending } = resource;
  const found = replicationNotes(resource);
  if (pending !== null) {
    const span = spanText(report.at - pending.since);
    found.push(`${pending.operation} on ${pending.node} for ${span}`);
  }
  if (resource.mayRunOn !== undefined) found.push(`may run on ${resource.mayRunOn.join(" or ")}`);
  else if (resource.missingOn !== undefined) found.push(`${resource.missingOn} is offline`);
  return found;
}

function notes(resource: ResourceReport, report: StatusReport): string[] {
  const found = activityNotes(resource, report);
  if (resource.blocked !== null) found.push("BLOCKED");
  if (resource.failed) found.push("FAILED");
  if (resource.orphan) found.push(resource.clone === null ? "orphan" : "one too many");
  if (!resource.managed && resource.blocked === null) found.push("unmanaged");
  if (resource.targetRole === "Stopped") found.push("stopped on purpose");
  const { failback } = resource;
  if (failback !== undefined) {
    found.push(`goes back to ${failback.node} in ${remainingText(failback.at, report.at)}`);
  }
  const fatal = resource.failcounts.filter(({ count }) => count >= INFINITY_SCORE);
  if (fatal.length > 0) found.push(`failed on ${listed(fatal.map(({ node }) => node))}`);
  for (const { node, count } of resource.failcounts) {
    if (count > 0 && count < INFINITY_SCORE)
      found.push(`${countText(count, "failure")} on ${node}`);
  }
  return found;
}
