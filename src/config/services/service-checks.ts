import { formatDuration } from "../../core/written-duration.ts";
import type { ServiceSettings } from "../../model/definition/service-definition.ts";
import { quorumStrength } from "../../model/definition/service-definition.ts";
import type { LoadContext } from "../values/load-context.ts";
import type { Span } from "../yaml/source-text.ts";

/** A service with the source positions for its diagnostics. */
export interface ServiceSource extends ServiceSettings {
  readonly span: Span;
  readonly listenSpan: Span;
  readonly serverSpans: ReadonlyMap<string, Span>;
}

/** Reports unworkable or misleading settings in the services that were read successfully. */
export function checkServices(
  context: LoadContext,
  services: readonly ServiceSource[],
  nodeAddresses: readonly string[],
): void {
  const listening = new Map<string, string>();
  for (const service of services) {
    const { name, protocol, address, port, listenSpan } = service;
    const key = `${protocol} ${address} ${port}`;
    const other = listening.get(key);
    listening.set(key, name);
    if (other !== undefined) {
      const message = `services ${name} and ${other} listen on the same address and port: ${address}, port ${port}`;
      const hint = "give one of them another address or port, or merge the two services";
      context.report.error("DUPLICATE_ADDRESS", listenSpan, message, hint);
    }
    checkServers(context, service);
    checkQuorum(context, service);
    checkScheduler(context, service);
    checkNodeServers(context, service, nodeAddresses);
  }
}

function checkServers(context: LoadContext, service: ServiceSource): void {
  const { name, mode, port, address, servers, serverSpans } = service;
  const known = new Map<string, string>();
  for (const server of servers) {
    const span = serverSpans.get(server.name);
    const place = `${server.address}, port ${server.port}`;
    const other = known.get(place);
    known.set(place, server.name);
    if (other !== undefined) {
      const message = `${server.name} and ${other} of service ${name} are the same: ${place}`;
      context.report.warning(
        "DUPLICATE_ADDRESS",
        span,
        message,
        "keep one of them, with a higher weight",
      );
    }
    if (server.address === address && server.port === port) {
      const message = `server ${server.name} has the same address as its service ${name}`;
      context.report.error(
        "DUPLICATE_ADDRESS",
        span,
        message,
        "write the address of the server itself",
      );
    }
  }
  if (mode !== "direct" && mode !== "tunnel") return;
  const last = service.sorry === undefined ? [] : [{ ...service.sorry, name: "sorry" }];
  for (const server of [...servers, ...last].filter((each) => each.port !== port)) {
    const message = `${server.name} of service ${name} has port ${server.port}, but mode ${mode} keeps the port of the service, which is ${port}`;
    const hint = "write the port of the service, or mode: masquerade";
    const span = serverSpans.get(server.name) ?? service.span;
    context.report.error("BAD_ADDRESS", span, message, hint);
  }
}

/** A node cannot use the cluster's own address as its gateway, which mode nat requires of a server. */
function checkNodeServers(
  context: LoadContext,
  { name, mode, servers, serverSpans }: ServiceSource,
  nodeAddresses: readonly string[],
): void {
  const server = servers.find(({ address }) => nodeAddresses.includes(address));
  if (mode !== "nat" || server === undefined || nodeAddresses.length < 2) return;
  const message = `server ${server.name} of service ${name} is a node: in mode nat its clients fail while another node holds the address, because its replies bypass that node`;
  context.report.warning(
    "NODE_AS_SERVER",
    serverSpans.get(server.name),
    message,
    "write mode: masquerade, or mode: direct",
  );
}

/** Only IPVS counts connections, and it does not rewrite client addresses. */
function checkScheduler(
  context: LoadContext,
  { name, mode, scheduler, span }: ServiceSource,
): void {
  if (scheduler !== "least-connections" || mode !== "masquerade") return;
  const message = `service ${name} falls back to scheduler: round-robin, because mode masquerade cannot count the connections of each server`;
  const hint = "write scheduler: round-robin, or mode: nat";
  context.report.warning("SCHEDULER_UNUSED", span, message, hint);
}

function checkQuorum(context: LoadContext, service: ServiceSource): void {
  const { name, quorum, quorumWeight, servers, span, sorry, belowQuorum, slowStartMs } = service;
  const usable = servers.filter(({ weight }) => weight > 0);
  if (servers.length > 0 && usable.length === 0) {
    const message = `service ${name} has no server for its connections: all have weight 0`;
    context.report.warning("NO_SERVER", span, message, "weight: 1");
  }
  const all = quorumStrength(service, usable);
  const needed = quorum + (quorumWeight?.hysteresis ?? 0);
  if (needed > all && usable.length > 0) {
    const noun = quorumWeight === undefined ? "servers (quorum)" : "as the weight of its servers";
    const message = `service ${name} can never work: it needs ${needed} ${noun} and has only ${all}`;
    const hint = quorumWeight === undefined ? "quorum" : "quorum: weight and hysteresis together";
    context.report.error("NO_SERVER", span, message, `${hint}: ${all} or less`);
  }
  if (sorry !== undefined && belowQuorum === "withdraw") {
    const message = `the sorry server of service ${name} is never used: below the quorum, no node holds the address`;
    context.report.warning(
      "SORRY_UNUSED",
      span,
      message,
      "write below-quorum: move, or remove sorry",
    );
  }
  const unchecked = servers.filter(({ check }) => check === undefined);
  if (slowStartMs > 0 && unchecked.length === servers.length && servers.length > 0) {
    const message = `slow-start: ${formatDuration(slowStartMs)} of service ${name} has no effect: its servers are not checked`;
    context.report.warning(
      "SLOW_START_UNUSED",
      span,
      message,
      "write check: tcp, or remove slow-start",
    );
  }
}
