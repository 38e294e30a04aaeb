import type { ServerReport, ServiceReport } from "../model/reports/service-report.ts";
import { hasQuorum, quorumText } from "../model/reports/service-report.ts";
import type { StatusReport, StatusWarning } from "../model/reports/status-report.ts";
import type { Problem } from "./problem.ts";
import { problem } from "./problem.ts";

/** Services that do not work, servers that are down, and nodes that reach fewer than others. */
export function serviceProblems({ services = [], at, warnings }: StatusReport): Problem[] {
  return [
    ...services.flatMap((service) => [
      ...quorumProblem(service),
      ...forwardingProblems(service, warnings),
      ...service.servers.flatMap((server) => serverProblem(service, server, at)),
    ]),
    ...blindProblems(services),
  ];
}

/**
 * Reports nodes that cannot reach servers that the forwarding node reaches. The servers usually
 * share one cause, so they form one problem.
 */
function blindProblems(services: readonly ServiceReport[]): Problem[] {
  const groups = new Map<string, { readonly found: string[]; readonly of: Set<string> }>();
  for (const { name: service, node, servers } of services) {
    for (const { name, state, otherwise = [] } of servers) {
      const blind = state === "up" ? otherwise.filter((each) => each.state === "down") : [];
      if (blind.length === 0) continue;
      const nodes = blind.map((each) => each.node).join(", ");
      const key = JSON.stringify([nodes, node ?? "another node"]);
      const group = groups.get(key) ?? { found: [], of: new Set() };
      groups.set(key, group);
      group.found.push(`${name} of ${service}`);
      group.of.add(service);
    }
  }
  return [...groups].map(([key, { found, of }]) => {
    const [nodes, other] = JSON.parse(key) as [string, string];
    return problem("SERVER_UNREACHED", { servers: found, services: [...of], nodes, other });
  });
}

type Fault = NonNullable<ServiceReport["faults"]>[number];

/** A node reports a fault both with the service and as a warning. */
export function isSameFault({ code, node, hint }: StatusWarning, fault: Fault): boolean {
  return code === "FORWARDING" && node === fault.node && hint === fault.hint;
}

function forwardingProblems(
  { name, faults = [], node: holder }: ServiceReport,
  warnings: readonly StatusWarning[],
): Problem[] {
  return faults.map((fault) => {
    const { node } = fault;
    const isFatal = warnings.some((each) => each.severity === "error" && isSameFault(each, fault));
    const severity = isFatal || node === holder ? "error" : "warn";
    const impact = isFatal && node === holder ? "outage" : "at-risk";
    return problem("FORWARDING", fault, { severity, impact, node, resource: name });
  });
}

function quorumProblem(service: ServiceReport): Problem[] {
  const { name, working, quorum, quorumWeight, servers, isSorry = false, seenBy } = service;
  if (hasQuorum(service) || seenBy === null) return [];
  const shortage = quorumText(working, servers.length, quorum, quorumWeight?.working);
  return [problem("NO_SERVERS", { service: name, shortage, isSorry }, { resource: name })];
}

function serverProblem(
  { name: service }: ServiceReport,
  { name: server, state, since, detail }: ServerReport,
  at: number,
): Problem[] {
  const values = { server, service, detail, forMs: since === null ? null : at - since };
  if (state === "down") return [problem("SERVER_DOWN", values, { resource: service })];
  return state === "suspected" ? [problem("SERVER_SUSPECTED", values, { resource: service })] : [];
}
