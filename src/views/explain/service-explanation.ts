import { spanText } from "../../core/span-text.ts";
import {
  hasQuorum,
  quorumText,
  type ServerReport,
  type ServiceReport,
} from "../../model/reports/service-report.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import { type Paint, plain } from "../format/paint.ts";
import { listenText, serverWords } from "../status/service-view.ts";

/** Finds a service by its name or by the name of one of its servers. */
export function findService(
  { services = [] }: StatusReport,
  name: string,
): ServiceReport | undefined {
  const [of, server] = name.split("/");
  return (
    services.find((each) => each.name === name) ??
    services.find((each) =>
      server === undefined || each.name === of ? has(each, server ?? name) : false,
    )
  );
}

function has({ servers }: ServiceReport, name: string): boolean {
  return servers.some((each) => each.name === name);
}

/** Explains which node forwards a service, and each server's share of the connections. */
export function serviceExplanation(
  service: ServiceReport,
  { at }: Pick<StatusReport, "at">,
  paint: Paint,
): string[] {
  const { name, node, working, quorum, quorumWeight, servers, resource, isSorry } = service;
  const who = node === null ? "no node forwards it" : `${plain(node)} forwards it`;
  const sum = servers.reduce((total, { weight }) => total + weight, 0);
  const lack = quorumText(working, servers.length, quorum, quorumWeight?.working);
  return [
    `${paint("bold", plain(name))} listens on ${listenText(service)}: ${who} (${service.mode}, ${service.scheduler})`,
    `  ${hasQuorum(service) ? `${working} of ${servers.length} servers work` : lack}`,
    ...(isSorry ? ["  the sorry server gets all new connections"] : []),
    ...servers.map((server) => `  ${serverSentence(server, sum, at, isSorry)}`),
    `  its address is held by ${plain(resource)}:`,
  ];
}

function serverSentence(server: ServerReport, sum: number, at: number, isSorry = false): string {
  const { name, state, weight, fullWeight, since, detail } = server;
  const when = since === null ? "" : ` for ${spanText(at - since)}`;
  const why = detail === null ? "" : `: ${detail}`;
  const been = `it has been ${serverWords(server)}${when}${why}`;
  if (weight > 0) {
    const isSlow = state === "up" && weight < fullWeight;
    const rest = isSlow ? " (slow start)" : state === "suspected" ? ` (suspected${why})` : "";
    return plain(`${name} gets ${shareText(weight, sum)} new connections${rest}`);
  }
  const isUp = state === "up";
  if (isUp && fullWeight === 0) return plain(`${name} gets no new connections: its weight is 0`);
  if (isUp && isSorry) return plain(`${name} is up, but gets none of them`);
  return plain(`${name} gets no new connections: ${been}`);
}

/** Weights are fractional during a slow start. */
function shareText(weight: number, sum: number): string {
  const isWhole = Number.isInteger(weight) && Number.isInteger(sum);
  return isWhole ? `${weight} of ${sum}` : `${Math.round((100 * weight) / sum)} % of the`;
}
