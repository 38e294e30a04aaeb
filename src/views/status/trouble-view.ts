import { spanText } from "../../core/span-text.ts";
import type { ResourceTrouble } from "../../model/reports/status-codes.ts";
import type { ResourceReport, StatusReport } from "../../model/reports/status-report.ts";
import { agoText } from "../format/time-text.ts";
import { manageCommand, type Problem, problem } from "./problem.ts";

type Told<T> = (
  trouble: T,
  resource: ResourceReport,
  report: StatusReport,
) => { readonly text: string; readonly help: string; readonly severity?: "warn" };

/** The message and remedy for each trouble code. */
const TROUBLES: {
  readonly [C in ResourceTrouble["code"]]: Told<Extract<ResourceTrouble, { readonly code: C }>>;
} = {
  STRAY_ADDRESS: ({ node, address, interface: name }, { id, nodes }) => ({
    text: `${address} of ${id} is up on ${node}${nodes.length === 0 ? "" : ` as well as on ${nodes.join(", ")}`}, and the cluster does not run it there`,
    help: `see who set it, then on ${node}: ip address delete ${address} dev ${name}`,
  }),
  ADDRESS_CONFLICT: ({ node, address = "an address", mac }, { id }) => ({
    text: `another host${mac === undefined ? "" : ` (${mac})`} answers for ${address} of ${id}, so clients may not reach ${node}`,
    help: `remove the address from that host; if it is an ARP proxy, set duplicate_check: off on ${id}`,
  }),
  FORMER_DEFINITION: (_, row, report) => ({
    // Only a warning, because the resource is unmanaged on purpose.
    severity: "warn",
    text: `${row.id} still runs on ${row.nodes.join(", ")} as it was defined before: it is unmanaged`,
    help: `to have it restarted: ${manageCommand(row, report) ?? "let the definition manage it"}`,
  }),
  FAILING: ({ node, operation }, { id, resource }) => ({
    text: `the ${operation} of ${id} on ${node} fails, and nothing is done about it`,
    help: `see why, and whether it is managed: paceline explain ${resource}`,
  }),
  SLOW: ({ node, operation, since, longestMs }, { id, resource }, { at }) => {
    const usual =
      longestMs === undefined ? "" : `, and never took longer than ${spanText(longestMs)}`;
    return {
      text: `${operation} of ${id} on ${node} has run for ${spanText(at - since)}${usual}`,
      help: `look at ${resource} on ${node}; the operation is killed at its timeout`,
    };
  },
  FLAPPING: ({ times, since, last }, { id, resource }, { at }) => ({
    text: `${id} keeps failing: ${times} times in ${spanText(Math.max(last - since, 1_000))}, last ${agoText(last, at)}`,
    help: `see its own log, and: paceline explain ${resource}`,
  }),
};

export function troubleProblem(
  resource: ResourceReport,
  report: StatusReport,
  cause: string,
): Problem | undefined {
  const { trouble } = resource;
  if (trouble === undefined) return undefined;
  const known: Readonly<Record<string, Told<never> | undefined>> = TROUBLES;
  const told = known[trouble.code]?.(trouble as never, resource, report);
  // A newer DC may send an unknown code, which must still be reported.
  const {
    text,
    help,
    severity = "error",
  } = told ?? {
    text: `${resource.id} has a problem (${trouble.code})`,
    help: `paceline explain ${resource.resource}`,
  };
  return problem(severity, `${text}${cause && `; ${cause}`}`, help);
}
