import { spanText } from "../../core/span-text.ts";
import {
  hasQuorum,
  quorumText,
  type ServerReport,
  type ServiceReport,
} from "../../model/reports/service-report.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import { listed } from "../../model/text/obstacles.ts";
import { type Problem, problem } from "./problem.ts";

const HELP = "paceline server list";

/** Services that do not work, servers that are down, and nodes that reach fewer than others. */
export function serviceProblems({ services = [], at, node }: StatusReport): Problem[] {
  return [
    ...services.flatMap((service) => [
      ...quorumProblem(service),
      ...forwardingProblems(service, node),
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
    const text =
      found.length === 1
        ? `server ${found[0]} does not answer ${nodes}, but answers ${other}`
        : `${found.length} servers do not answer ${nodes}, but answer ${other}: ${listed(found)}`;
    const help = `check the network of ${nodes} before the address of ${listed([...of])} moves there`;
    return problem("warn", text, help);
  });
}

/** The faults of the node that answers are already among its warnings. */
function forwardingProblems({ faults = [], node: holder }: ServiceReport, self: string): Problem[] {
  return faults
    .filter(({ node }) => node !== self)
    .map(({ node, message, hint }) =>
      problem(node === holder ? "error" : "warn", `${node}: ${message}`, hint),
    );
}

function quorumProblem(service: ServiceReport): Problem[] {
  const { name, working, quorum, quorumWeight, servers, isSorry, seenBy } = service;
  if (hasQuorum(service) || seenBy === null) return [];
  const rest = isSorry === true ? "; the sorry server takes its connections" : "";
  const what = quorumText(working, servers.length, quorum, quorumWeight?.working);
  const text = `service ${name} does not work: ${what}${rest}`;
  return [problem("error", text, HELP)];
}

function serverProblem(
  { name: service }: ServiceReport,
  { name, state, since, detail }: ServerReport,
  at: number,
): Problem[] {
  const why = detail === null ? "" : `: ${detail}`;
  const when = since === null ? "" : ` for ${spanText(at - since)}`;
  if (state === "down")
    return [problem("warn", `server ${name} of ${service} has been down${when}${why}`)];
  if (state === "suspected") {
    return [problem("info", `server ${name} of ${service} fails intermittently${why}`)];
  }
  return [];
}
