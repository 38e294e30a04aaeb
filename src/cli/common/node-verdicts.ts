import { manageCommand } from "../../health/report-facts.ts";
import { nodesAt } from "../../model/definition/node-sites.ts";
import type { ResourceReport, StatusReport } from "../../model/reports/status-report.ts";
import { isUnreachable } from "../../model/text/status-words.ts";
import { CliError } from "./cli-error.ts";
import type { Verify } from "./override-change.ts";

/** Verifies that nothing can be running on the node, so that it may be rebooted or switched off. */
export function verifyNodeEmpty(node: string): Verify {
  return (report) => {
    const rows = report.resources.filter(({ nodes }) => nodes.includes(node));
    return stillThere(report, node, rows) ?? mayBeThere(report, node) ?? `nothing runs on ${node}`;
  };
}

export function verifySiteEmpty(site: string): Verify {
  return (report) =>
    nodesAt(report.nodes, site)
      .map((node) => verifyNodeEmpty(node)(report))
      .find((verdict) => verdict instanceof CliError) ?? `nothing runs at site ${site}`;
}

/** Verifies that the resources which the cluster may move have left these nodes. */
export function verifyManagedGone(nodes: readonly string[]): Verify {
  return (report) => {
    const managedOn = (node: string): ResourceReport[] =>
      report.resources.filter((row) => row.managed && row.nodes.includes(node));
    return (
      nodes.map((node) => stillThere(report, node, managedOn(node))).find(Boolean) ??
      `no managed resource runs on ${nodes.join(" or ")}`
    );
  };
}

function stillThere(
  report: StatusReport,
  node: string,
  rows: readonly ResourceReport[],
): CliError | undefined {
  const [first] = rows;
  if (first === undefined) return undefined;
  const hint =
    first.blocked?.command ??
    (first.managed ? undefined : manageCommand(first, report)) ??
    `paceline explain ${first.resource}`;
  const names = rows.map(describe).join(", ");
  return new CliError("NOT_REACHED", `still on ${node}: ${names}`, hint);
}

function describe({ id, managed, blocked }: ResourceReport): string {
  if (blocked !== null) return `${id} (blocked)`;
  return managed ? id : `${id} (unmanaged or in maintenance)`;
}

/** Covers the copies that no row places on the node, and a node whose state is unknown. */
function mayBeThere({ nodes, resources }: StatusReport, name: string): CliError | undefined {
  const node = nodes.find((each) => each.name === name);
  const remnants = node?.mayStillRun ?? [];
  if (remnants.length > 0) {
    const { blocked } = resources.find(({ resource }) => remnants.includes(resource)) ?? {};
    const message = `${name} may still run ${remnants.join(", ")}`;
    return new CliError("NOT_REACHED", message, blocked?.command ?? "see: paceline status");
  }
  if (node?.role !== "full" || !(isUnreachable(node) || node.state === "pending")) return undefined;
  const message = `${name} has not reported its resources, so some may still run there`;
  const hint = `wait until it has joined; or, if it is off: paceline fence confirm ${name}`;
  return new CliError("NOT_REACHED", message, hint);
}
