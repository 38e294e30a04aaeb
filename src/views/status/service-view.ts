import { agoText } from "../../core/time-text.ts";
import type { ServerState } from "../../model/network/service-health.ts";
import {
  hasQuorum,
  type ServerReport,
  type ServiceReport,
} from "../../model/reports/service-report.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import { type Paint, plain, type Style } from "../format/paint.ts";

const STYLES: Readonly<Record<ServerState, Style>> = {
  unknown: "dim",
  up: "green",
  suspected: "yellow",
  down: "red",
  maintenance: "yellow",
};

/**
 * One row per service, and one per server that is not up on every node. `all` lists every server.
 */
export function serviceRows(
  { services = [], at }: Pick<StatusReport, "services" | "at">,
  paint: Paint,
  all = false,
): string[][] {
  return services.flatMap((service) => {
    const shown = service.servers.filter((each) => all || each.state !== "up" || each.otherwise);
    return [headRow(service, paint), ...shown.map((each) => serverRow(each, at, paint))];
  });
}

function headRow(service: ServiceReport, paint: Paint): string[] {
  const { name, node, working, servers, isSorry } = service;
  const count = `${working} of ${servers.length} servers`;
  return [
    paint("bold", plain(name)),
    listenText(service),
    node === null ? paint("red", "nowhere") : `on ${plain(node)}`,
    hasQuorum(service) ? count : paint("red", count),
    isSorry ? paint("red", "the sorry server takes its connections") : "",
  ];
}

/** `10.0.0.100:80`, followed by the protocol unless it is TCP. */
export function listenText({ address, port, protocol }: ServiceReport): string {
  return `${placeText(address, port)}${protocol === "tcp" ? "" : `/${protocol}`}`;
}

function placeText(address: string, port: number): string {
  return plain(address.includes(":") ? `[${address}]:${port}` : `${address}:${port}`);
}

function serverRow(server: ServerReport, at: number, paint: Paint): string[] {
  const { name, address, port, state, since, weight, fullWeight } = server;
  const isSlow = state === "up" && weight > 0 && weight < fullWeight;
  const share = weight === fullWeight ? "" : ` of ${fullWeight}`;
  return [
    `  ${plain(name)}`,
    placeText(address, port),
    paint(STYLES[state], serverWords(server)),
    since === null ? "" : agoText(since, at).replace(/ ago$/, ""),
    `weight ${weight}${share}`,
    [plain(server.detail ?? ""), isSlow ? "slow start" : "", ...otherwiseWords(server)]
      .filter((each) => each !== "")
      .join("; "),
  ];
}

/** A server's state, or `drained` or `disabled` if an operator took it out. */
export function serverWords({ state, takenOut }: ServerReport): string {
  if (takenOut === undefined) return state === "unknown" ? "not checked yet" : state;
  return takenOut === "drain" ? "drained" : "disabled";
}

function otherwiseWords({ otherwise = [] }: ServerReport): string[] {
  return otherwise.map(({ node, state }) => `${state} as ${plain(node)} sees it`);
}
