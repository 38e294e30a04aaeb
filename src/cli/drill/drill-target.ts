import { stoppedBy } from "../../health/expected-outcome.ts";
import { findProblems } from "../../health/problems.ts";
import { findUnreadyMove } from "../../health/unready-moves.ts";
import { nodesAt, sitesOf, siteTarget } from "../../model/definition/node-sites.ts";
import type { SummaryRow } from "../../model/reports/plan.ts";
import type { ResourceReport, StatusReport } from "../../model/reports/status-report.ts";
import { CliError } from "../common/cli-error.ts";
import { verifyHealthy } from "../common/health-verdict.ts";
import { verifyManagedGone, verifyNodeEmpty, verifySiteEmpty } from "../common/node-verdicts.ts";
import type { OverrideSpec, Verify } from "../common/override-change.ts";
import { activeNodes, knownRows, rowsOf } from "../common/report-names.ts";
import { verifyOffNode } from "../common/resource-verdicts.ts";

/** A resource's placement before the drill, which is restored afterwards. */
export interface Placed {
  readonly target: string;
  readonly node: string;
  readonly role?: "Promoted";
}

export interface Drill {
  /** The node, site or top-level resource being drilled. */
  readonly name: string;
  /** The node that the resources move away from; for a site, its nodes joined by " and ". */
  readonly node: string;
  readonly site?: string;
  /** The override that causes the move. */
  readonly spec: OverrideSpec;
  readonly placed: readonly Placed[];
  /** The instances that were replicating, and must do so again afterwards. */
  readonly following: readonly Placed[];
  readonly verify: Verify;
}

/** Plans the drill of a node, a resource or a site, in this order of precedence. Throws if the cluster is unhealthy or busy. */
export function drillOf(report: StatusReport, name: string): Drill {
  const isNode = report.nodes.some((each) => each.name === name);
  const isSite =
    !isNode && rowsOf(report, name).length === 0 && sitesOf(report.nodes).includes(name);
  const rows = isNode || isSite ? [] : knownRows(report, name);
  refuseTrouble(report);
  if (isSite) return drillOfSite(report, name);
  return isNode ? drillOfNode(report, name) : drillOfResource(report, name, rows);
}

function refuseTrouble(report: StatusReport): void {
  const [worst] = findProblems(report);
  if (worst?.severity === "error") {
    const message = `cannot start a drill while the cluster has a problem: ${worst.text}`;
    throw new CliError("NOT_WELL", message, worst.help);
  }
  if (report.transition.state === "idle") return;
  throw new CliError("BUSY", "cannot start a drill while changes are in progress", "paceline wait");
}

function drillOfNode(report: StatusReport, node: string): Drill {
  const state = report.nodes.find((each) => each.name === node)?.state;
  if (state !== "online") {
    throw new CliError("NOT_ONLINE", `${node} is ${state}: there is nothing to drill`);
  }
  const rows = report.resources.filter((row) => row.managed && row.nodes.includes(node));
  if (rows.length === 0) {
    throw new CliError(
      "NOT_ACTIVE",
      `no managed resource runs on ${node}: there is nothing to drill`,
    );
  }
  return { name: node, node, ...standbyDrill(report, node, [node], verifyNodeEmpty(node)) };
}

function drillOfSite(report: StatusReport, site: string): Drill {
  // The drill would end an operator's standby, and that of a node would hide a gap.
  const absent = report.nodes.find((each) => each.site === site && each.state !== "online");
  if (absent !== undefined) {
    const message = `cannot start a drill of site ${site} while ${absent.name} is ${absent.state}`;
    throw new CliError("NOT_ONLINE", message, "paceline status");
  }
  const nodes = nodesAt(report.nodes, site);
  if (
    !report.resources.some((row) => row.managed && row.nodes.some((each) => nodes.includes(each)))
  )
    throw new CliError(
      "NOT_ACTIVE",
      `no managed resource runs at site ${site}: there is nothing to drill`,
    );
  const standby = standbyDrill(report, siteTarget(site), nodes, verifySiteEmpty(site));
  return { name: site, site, node: nodes.join(" and "), ...standby };
}

function standbyDrill(
  report: StatusReport,
  target: string,
  nodes: readonly string[],
  verifyEmpty: Verify,
): Omit<Drill, "name" | "node"> {
  return {
    spec: { kind: "standby", target },
    placed: placedIn(report),
    following: followingIn(report),
    verify(after) {
      const empty = verifyEmpty(after);
      // A drill does not move unmanaged resources.
      const verdict = typeof empty === "string" ? empty : verifyManagedGone(nodes)(after);
      return typeof verdict === "string" ? verifyHealthy(verdict)(after) : verdict;
    },
  };
}

/** A member of a group or clone selects the whole, which is the unit of failover. */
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
  const spec = { kind: "ban", target, node, ...role } as const;
  const verify = verifyOffNode(target, node, role.role);
  return {
    name: target,
    node,
    spec,
    placed: placedIn(report),
    following: followingIn(report),
    verify,
  };
}

/**
 * The placement of every resource that is active on exactly one node, since a drill may also
 * displace other resources. Clone instances return automatically, except for the promoted role.
 */
function placedIn({ resources, overrides }: StatusReport): Placed[] {
  const managed = resources.filter((row) => row.managed);
  // A manually moved resource returns because of its own override.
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

function followingIn({ resources }: StatusReport): Placed[] {
  return resources
    .filter(({ replication }) => ["primary", "following"].includes(replication?.state ?? ""))
    .flatMap((row) => row.nodes.map((node) => ({ target: wholeOf(row), node })));
}

function wholeOf({ clone, group, resource }: ResourceReport): string {
  return clone ?? group ?? resource;
}

/** Refuses a drill that would leave a resource stopped, move it to an unready node, or move nothing. */
export function refuseOutage(
  report: StatusReport,
  { name, node }: Drill,
  changes: readonly SummaryRow[],
): void {
  if (changes.length === 0) {
    const message = `${name} would stay on ${node}: there is nothing to drill`;
    throw new CliError("NOT_MOVED", message, `paceline explain ${name}`);
  }
  const unready = findUnreadyMove(report, changes);
  if (unready !== undefined)
    throw new CliError("NO_SUCCESSOR", `nothing was done: ${unready.message}`, unready.hint);
  const blocked = changes.flatMap(({ resource, blocked }) => (blocked ? (resource ?? []) : []));
  const stopped = stoppedBy(report, changes).map(({ clone, id }) => clone ?? id);
  const [first, ...others] = new Set([...stopped, ...blocked]);
  if (first === undefined) return;
  const names = [first, ...others].join(", ");
  const message = `no node can take over ${names}: nothing was done`;
  throw new CliError("NO_SUCCESSOR", message, `paceline explain ${first}`);
}
