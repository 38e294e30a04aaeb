import type { SummaryRow } from "../../model/reports/plan.ts";
import type { ResourceReport, StatusReport } from "../../model/reports/status-report.ts";
import { findProblems } from "../../views/status/problems.ts";
import { CliError } from "../common/cli-error.ts";
import { isWell } from "../common/health-verdict.ts";
import type { Verify, Wish } from "../common/override-change.ts";
import { activeNodes, knownRows, rowsOf } from "../common/report-names.ts";
import { isEmpty, isOff } from "../common/resource-verdicts.ts";

/** Something that runs on one node, and is to be there again after the drill. */
export interface Placed {
  readonly target: string;
  readonly node: string;
  readonly role?: "Promoted";
}

export interface Drill {
  /** As it was named. */
  readonly name: string;
  /** The node that is left. */
  readonly node: string;
  /** What makes the cluster leave it. */
  readonly wish: Wish;
  readonly placed: readonly Placed[];
  readonly verify: Verify;
}

/** What a drill of that resource or node does; refused where the cluster is not as it should be. */
export function drillOf(report: StatusReport, name: string): Drill {
  const isNode = report.nodes.some((each) => each.name === name);
  const rows = isNode ? [] : knownRows(report, name);
  refuseTrouble(report);
  return isNode ? drillOfNode(report, name) : drillOfResource(report, name, rows);
}

function refuseTrouble(report: StatusReport): void {
  const [worst] = findProblems(report);
  if (worst?.severity === "error") {
    const message = `no drill while something is wrong: ${worst.text}`;
    throw new CliError("NOT_WELL", message, worst.help);
  }
  if (report.transition.state === "idle") return;
  throw new CliError("BUSY", "no drill while the cluster is at work", "paceline wait");
}

function drillOfNode(report: StatusReport, node: string): Drill {
  const state = report.nodes.find((each) => each.name === node)?.state;
  if (state !== "online") {
    throw new CliError("NOT_ONLINE", `${node} is ${state}: there is nothing to drill`);
  }
  const rows = report.resources.filter((row) => row.managed && row.nodes.includes(node));
  if (rows.length === 0) {
    throw new CliError("NOT_ACTIVE", `nothing runs on ${node}: there is nothing to drill`);
  }
  const verify: Verify = (after) => {
    const verdict = isEmpty(node)(after);
    return typeof verdict === "string" ? isWell(verdict)(after) : verdict;
  };
  const wish = { kind: "standby", target: node } as const;
  return { name: node, node, wish, placed: placedIn(report), verify };
}

/** A part of a group or clone stands for all of it: that is what would fail over. */
function drillOfResource(
  report: StatusReport,
  name: string,
  [row]: readonly ResourceReport[],
): Drill {
  const target = row === undefined ? name : wholeOf(row);
  const rows = rowsOf(report, target);
  const role: Pick<Placed, "role"> = row?.promotable === true ? { role: "Promoted" } : {};
  const [node, another] = activeNodes(rows, role.role);
  if (node === undefined) {
    const help = `paceline explain ${target}`;
    throw new CliError("NOT_ACTIVE", `${target} does not run: there is nothing to drill`, help);
  }
  if (another !== undefined) {
    const message = `${target} runs on several nodes at once`;
    throw new CliError("SEVERAL", message, `drill one of them: paceline drill ${node}`);
  }
  const wish = { kind: "ban", target, node, ...role } as const;
  const verify = isOff(target, node, role.role);
  return { name: target, node, wish, placed: placedIn(report), verify };
}

/**
 * What is active on one node, in all of the cluster: a drill may also move what makes room for others.
 * Instances of clones come back by themselves, but for a promoted one.
 */
function placedIn({ resources, overrides }: StatusReport): Placed[] {
  const managed = resources.filter((row) => row.managed);
  // What somebody has moved by hand returns for that reason.
  const moved = overrides.flatMap(({ kind, target }) => (kind === "migrate" ? [target] : []));
  const targets = new Set(managed.map(wholeOf));
  return [...targets].flatMap((target) => {
    const rows = managed.filter((row) => wholeOf(row) === target);
    const role: Pick<Placed, "role"> = rows[0]?.clone == null ? {} : { role: "Promoted" };
    const [node, another] = activeNodes(rows, role.role);
    const isPlaced = another === undefined && !moved.includes(target);
    return node !== undefined && isPlaced ? [{ target, node, ...role }] : [];
  });
}

function wholeOf({ clone, group, resource }: ResourceReport): string {
  return clone ?? group ?? resource;
}

/** Refuses a drill after which something would not run any more, or that would move nothing. */
export function refuseOutage(
  report: StatusReport,
  { name, node }: Drill,
  changes: readonly SummaryRow[],
): void {
  if (changes.length === 0) {
    const message = `${name} would stay on ${node}: there is nothing to drill`;
    throw new CliError("NOT_MOVED", message, `paceline explain ${name}`);
  }
  const [first, ...others] = lostBy(report, changes);
  if (first === undefined) return;
  const names = [first, ...others].join(", ");
  const message = `no node can take over ${names}: nothing was done`;
  throw new CliError("NO_SUCCESSOR", message, `paceline explain ${first}`);
}

/**
 * What would stop and start nowhere else. A clone loses an instance on purpose, as it has others; but
 * where one is demoted another has to be promoted.
 */
function lostBy({ resources }: StatusReport, changes: readonly SummaryRow[]): string[] {
  const lost = new Set<string>();
  const promoted = new Map<string, number>();
  for (const { resource, action, blocked, fromRole, toRole } of changes) {
    if (resource === undefined) continue;
    const clone = resources.find(({ id }) => id === resource)?.clone;
    if (clone == null) {
      if (action === "stop" || blocked === true) lost.add(resource);
      continue;
    }
    const gained = Number(toRole === "Promoted" && blocked !== true);
    const given = Number(fromRole === "Promoted");
    promoted.set(clone, (promoted.get(clone) ?? 0) + gained - given);
  }
  for (const [clone, balance] of promoted) if (balance < 0) lost.add(clone);
  return [...lost];
}
