import type { ServerSettings, ServiceSettings } from "../model/definition/service-definition.ts";
import {
  type ForwardedServer,
  type ForwardedService,
  hasClientAffinity,
} from "../model/network/forwarding.ts";
import type { ServerState } from "../model/network/service-health.ts";

/** The inputs to a server's share. */
export interface BalancedServer {
  readonly settings: ServerSettings;
  readonly state: ServerState;
  /** An operator drained it, so its connections may finish. */
  readonly isDraining: boolean;
  /** It refused the last connection. */
  readonly isRefused: boolean;
  /** The fraction of its share that it gets; less than 1 during a slow start. */
  readonly part: number;
}

/** The reserved name of the sorry server in forwarding tables. */
const SORRY = "sorry";

/** Weights are whole numbers: during a slow start, all weights are multiplied by this. */
const STEPS = 10;

/** The servers that count towards quorum: they work and have a weight. */
export function workingServers(servers: readonly BalancedServer[]): ServerSettings[] {
  return servers
    .filter((each) => works(each) && each.settings.weight > 0)
    .map(({ settings }) => settings);
}

/** With hysteresis, the result depends on the previous one (`update_quorum_state` in keepalived's ipwrapper.c). */
export function hasQuorum(
  { quorum, quorumWeight: { hysteresis } = { hysteresis: 0 } }: ServiceSettings,
  strength: number,
  hadQuorum: boolean,
): boolean {
  return strength > 0 && strength >= quorum + (hadQuorum ? -hysteresis : hysteresis);
}

function works({ state }: BalancedServer): boolean {
  return state === "up" || state === "suspected";
}

/**
 * Builds the forwarding entry of a service.
 *
 * 1. Servers that are down, disabled or unchecked get no traffic.
 * 2. A drained server keeps its connections, and gets no new ones.
 * 3. So does a suspected server, provided that the others have at least half of the total weight;
 *    otherwise they would be overloaded and fail in turn. A server that refuses connections gets
 *    them only if all servers do. Clients with affinity stay with a suspected server, which has
 *    their sessions.
 * 4. Below quorum (`isSorry`), the sorry server gets all new connections.
 */
export function forwardedService(
  { sorry, ...service }: ServiceSettings,
  servers: readonly BalancedServer[],
  isSorry: boolean,
): ForwardedService {
  const { name, protocol, address, port, mode, scheduler, persistence } = service;
  const weights = isSorry ? servers.map(() => 0) : sharesOf(service, servers);
  const forwarded = servers.flatMap(({ settings, state, isDraining }, index): ForwardedServer[] => {
    const isIn = state === "up" || state === "suspected" || isDraining;
    if (!isIn) return [];
    const { name: server, address: to, port: at } = settings;
    return [{ name: server, address: to, port: at, weight: weights[index]! }];
  });
  const last = isSorry && sorry !== undefined ? [{ name: SORRY, ...sorry, weight: 1 }] : [];
  const head = { name, protocol, address, port, mode, scheduler, persistence };
  return { ...head, servers: [...forwarded, ...last] };
}

/** Keeps the connections of all servers, and makes new ones wait. */
export function pausedService(service: ServiceSettings): ForwardedService {
  const servers = service.servers.map(({ name, address, port }) => ({
    name,
    address,
    port,
    weight: 0,
  }));
  return { ...forwardedService(service, [], false), servers, isPaused: true };
}

/** The current weights for display, on the scale of the definition. */
export function shownShares(
  service: Pick<ForwardedService, "persistence" | "scheduler">,
  servers: readonly BalancedServer[],
): number[] {
  const scale = scaleOf(servers);
  return sharesOf(service, servers).map((share) => share / scale);
}

function scaleOf(servers: readonly BalancedServer[]): number {
  return servers.some(({ state, part }) => state === "up" && part < 1) ? STEPS : 1;
}

/** The current weights, as integers. */
function sharesOf(
  service: Pick<ForwardedService, "persistence" | "scheduler">,
  servers: readonly BalancedServer[],
): number[] {
  const sum = (isCounted: (server: BalancedServer) => boolean) =>
    servers.filter(isCounted).reduce((total, { settings }) => total + settings.weight, 0);
  const up = sum(({ state }) => state === "up");
  const isEnough =
    !hasClientAffinity(service) && up > 0 && up >= sum(({ state }) => state === "suspected");
  const isRefusing = ({ state, isRefused }: BalancedServer) => state === "suspected" && isRefused;
  const hasOthers = sum((each) => works(each) && !isRefusing(each)) > 0;
  const scale = scaleOf(servers);
  return servers.map((server) => {
    const { settings, state, part } = server;
    if (state !== "up" && (state !== "suspected" || isEnough)) return 0;
    if (hasOthers && isRefusing(server)) return 0;
    const share = settings.weight * (scale === 1 ? 1 : scale * part);
    return settings.weight === 0 ? 0 : Math.max(1, Math.round(share));
  });
}
