import type { ForwardedServer, ForwardedService } from "../model/network/forwarding.ts";
import type { HostPaths } from "./host-paths.ts";
import { localServerHooks, natHooks } from "./nat-hooks.ts";
import { addressType, familyOf, nftName, socketAddress } from "./nft-names.ts";
import {
  dynamicSet,
  type Named,
  type NftChain,
  type NftParts,
  type NftSet,
  staticSet,
} from "./nft-table.ts";
import {
  type Choice,
  CLEAR_SCRATCH,
  choiceOf,
  openServers,
  rememberClient,
  serverChain,
} from "./server-choice.ts";
import { avoidingRule, canAvoid, unansweredParts } from "./unanswered-rules.ts";

/** The table for the modes nat and masquerade. */
export const NAT_TABLE = "inet paceline";

/** Longer than a takeover. */
const HELD_MS = 10_000;

/**
 * Returns the chains of one service, and its elements in the sets that `nat-hooks` looks up.
 *
 * 1. Only the first packet of a connection meets the rules that choose a server. Connection tracking handles the
 *    rest, so a server without weight keeps its connections.
 * 2. The rules act only while the address is local, so every node can have them ready.
 * 3. Every node chooses the same server. The kernel therefore continues a connection that another node has forwarded
 *    until now (nf_conntrack_tcp_loose in Documentation/networking/nf_conntrack-sysctl.rst).
 * 4. A server that does not accept a connection gets no others for a moment: `unanswered-rules`.
 */
export function natRules(service: ForwardedService, paths: HostPaths): NftParts {
  const { name, address, mode } = service;
  const family = familyOf(address);
  const choice = choiceOf(service);
  const unanswered = unansweredParts(service);
  const hasLocal =
    mode === "masquerade" && paths.servers.some((each) => each.isLocal && each.isNear);
  const isAvoiding = canAvoid(service);
  const snat = `meta l4proto tcp snat ${family} to ${socketAddress(service)}`;
  const servers = openServers(service).map((server): Named<NftChain> => {
    const first = isAvoiding ? [avoidingRule(service, server)] : rememberClient(service, server);
    return [serverChain(service, server), { rules: [...first, translation(service, server)] }];
  });
  return {
    chains: [
      ...natHooks(family),
      ...(hasLocal ? localServerHooks(family) : []),
      [nftName("service", name), { rules: [...choice.rules, ...fallbacks(service, choice)] }],
      ...servers,
      ...(mode === "nat" ? [[nftName("source", name), { rules: [snat] }] as const] : []),
      ...unanswered.chains,
    ],
    sets: [...sharedSets(service, paths), ...choice.sets, ...unanswered.sets],
  };
}

function translation({ protocol, address }: ForwardedService, server: ForwardedServer): string {
  return `meta l4proto ${protocol} ${CLEAR_SCRATCH} counter dnat ${familyOf(address)} to ${socketAddress(server)}`;
}

/** For a connection whose server is avoided: a second choice, then two fixed servers, then any server. */
function fallbacks(service: ForwardedService, { again }: Choice): string[] {
  if (!canAvoid(service)) return [];
  const open = openServers(service);
  return [
    ...again,
    ...open.slice(0, 2).map((server) => `jump ${serverChain(service, server)}`),
    ...open.map(
      (server, index) =>
        `numgen random mod ${open.length - index} == 0 ${translation(service, server)}`,
    ),
  ];
}

function sharedSets(service: ForwardedService, paths: HostPaths): Named<NftSet>[] {
  const { name, address, protocol, port, mode, servers } = service;
  const family = familyOf(address);
  const host = addressType(family);
  const socket = `${host} . inet_proto . inet_service`;
  const listen = `${address} . ${protocol} . ${port}`;
  const at = (server: ForwardedServer) => `${server.address} . ${protocol} . ${server.port}`;
  const routed = mode === "nat" ? servers : [];
  const near = servers.filter((_, index) => mode === "masquerade" && paths.servers[index]?.isNear);
  const toChain = (key: string, kind: string) => `${key} : goto ${nftName(kind, name)}`;
  const sets = {
    held: dynamicSet(host, 4096, HELD_MS),
    listening: staticSet(socket, [listen]),
    masqueraded: staticSet(socket, mode === "masquerade" ? [listen] : []),
    services: staticSet(`${socket} : verdict`, [toChain(listen, "service")]),
    unanswered: staticSet(
      `${socket} : verdict`,
      canAvoid(service) ? [toChain(listen, "unanswered")] : [],
    ),
    servers: staticSet(
      `${socket} . ${host} . inet_service`,
      servers.map((server) => `${listen} . ${server.address} . ${server.port}`),
    ),
    near: staticSet(
      `${host} . ${socket}`,
      near.map((server) => `${address} . ${at(server)}`),
    ),
    routed: staticSet(
      host,
      routed.map((server) => server.address),
    ),
    sources: staticSet(
      `${socket} : verdict`,
      routed.map((server) => toChain(at(server), "source")),
    ),
  };
  return Object.entries(sets).map(([set, value]) => [`${set}-${family}`, value]);
}
