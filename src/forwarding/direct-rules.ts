import type { ForwardedServer, ForwardedService } from "../model/network/forwarding.ts";
import type { HostPaths } from "./host-paths.ts";
import { addressType, familyOf, isQuotable, nftName, SYN } from "./nft-names.ts";
import {
  baseChain,
  dynamicSet,
  type Named,
  type NftChain,
  type NftParts,
  staticSet,
} from "./nft-table.ts";
import {
  CLEAR_SCRATCH,
  choiceOf,
  openServers,
  rememberClient,
  SCRATCH,
  SCRATCH_TYPE,
  serverChain,
  takesTurns,
} from "./server-choice.ts";

/** The table for mode direct. */
export const DIRECT_TABLE = "netdev paceline";

/** The idle timeouts of IPVS. */
const FLOW_MS = { tcp: 900_000, udp: 300_000 };
/** Covers the retransmission of a last packet. */
const ENDED_TIMEOUT = "10s";
const FRAGMENTS_MS = 2_000;

/**
 * A node that is also a server has the address on `lo`, and must not balance a packet a second time. Packets for it get
 * a hop limit that no client's packet has: systems start at 64, 128 or 255. Forwarding subtracts one.
 */
const BALANCED = { sent: 170, received: "160-169" };

const HEADERS = {
  ip: {
    hops: "ip ttl",
    firstFragment: "ip frag-off & 0x3fff == 0x2000",
    laterFragment: "ip frag-off & 0x1fff != 0",
    datagram: "ip saddr . ip daddr . ip id",
  },
  ip6: {
    hops: "ip6 hoplimit",
    firstFragment: "frag frag-off 0",
    laterFragment: "frag frag-off != 0",
    datagram: "ip6 saddr . ip6 daddr . frag id",
  },
};

/**
 * Returns the rules that pass the packets of a service to a server with only a new hardware address. The server has the
 * service's address too, and replies directly to the client.
 *
 * The rules act before connection tracking, which would see only half of each connection. Each server has a set of its
 * connections instead. A connection from another node is in no set, and reaches its server by the hash.
 */
export function directRules(service: ForwardedService, paths: HostPaths): NftParts {
  const { name, address, protocol, port, servers } = service;
  const ip = familyOf(address);
  const choice = choiceOf(service);
  const chain = nftName("service", name);
  const flows = dynamicSet(`${addressType(ip)} . inet_service`, 262_144, FLOW_MS[protocol]);
  const mayReturn = paths.hasLoopbackAddress || paths.servers.some(({ isNode }) => isNode);
  const guard = mayReturn ? [`${HEADERS[ip].hops} ${BALANCED.received} accept`] : [];
  const fragments = fragmentParts(service, paths);
  const listen = `${address} . ${protocol} . ${port} : goto ${chain}`;
  const dispatch = `${ip} daddr . meta l4proto . th dport vmap @services-${ip}`;
  return {
    chains: [
      ...ingressChains(`ingress-${ip}`, paths, [`fib daddr type local ${dispatch}`]),
      // Without an open server, the packet reaches this host, which refuses it.
      [chain, { rules: [...guard, ...knownFlows(service), ...choice.rules] }],
      ...openServers(service).map((server): Named<NftChain> => {
        const next = `counter goto ${nftName("to", name, server.name)}`;
        return [
          serverChain(service, server),
          { rules: [...rememberClient(service, server), next] },
        ];
      }),
      ...servers.map((server, index): Named<NftChain> => {
        const rules = [...rememberFlow(service, server), delivery(service, paths, index)];
        return [nftName("to", name, server.name), { rules }];
      }),
      ...fragments.chains,
    ],
    sets: [
      [
        `services-${ip}`,
        staticSet(`${addressType(ip)} . inet_proto . inet_service : verdict`, [listen]),
      ],
      ...servers.map((server) => [nftName("flows", name, server.name), flows] as const),
      ...choice.sets,
      ...fragments.sets,
    ],
  };
}

function ingressChains(
  kind: string,
  { interfaces }: HostPaths,
  rules: readonly string[],
): Named<NftChain>[] {
  return interfaces
    .filter(isQuotable)
    .map((name) => [
      nftName(kind, name),
      baseChain("filter", `ingress device "${name}"`, 0, rules),
    ]);
}

/**
 * A SYN starts a new connection even if its port is remembered. Only where a repeated SYN would get a different
 * server does it follow the first one, unless that server is drained.
 */
function knownFlows(service: ForwardedService): string[] {
  const flow = flowOf(service);
  const isRepeatable = !takesTurns(service) || service.persistence !== null;
  return service.servers.flatMap(({ name, weight }) => {
    const set = `@${nftName("flows", service.name, name)}`;
    const follow = `${flow} ${set} goto ${nftName("to", service.name, name)}`;
    if (service.protocol === "udp" || (weight > 0 && !isRepeatable)) return [follow];
    return [`${SYN} delete ${set} { ${flow} }`, `tcp flags & (syn | ack) != syn ${follow}`];
  });
}

function rememberFlow(service: ForwardedService, server: ForwardedServer): string[] {
  const update = `update @${nftName("flows", service.name, server.name)}`;
  const fragments = nftName("fragments", service.name, server.name);
  const { firstFragment } = HEADERS[familyOf(service.address)];
  return [
    `${update} { ${flowOf(service)} }`,
    service.protocol === "tcp"
      ? `tcp flags & (fin | rst) != 0 ${update} { ${flowOf(service)} timeout ${ENDED_TIMEOUT} }`
      : `${firstFragment} ${hashDatagram(service)} update @${fragments} { ${SCRATCH} }`,
  ];
}

/** Only the first fragment of a datagram has ports. The others follow it by their identification. */
function fragmentParts(service: ForwardedService, paths: HostPaths): NftParts {
  if (service.protocol !== "udp") return { chains: [], sets: [] };
  const { name, address, servers } = service;
  const ip = familyOf(address);
  const chain = nftName("fragments", name);
  const sets = servers.map((server) => nftName("fragments", name, server.name));
  const rules = sets.map((set, index) => `${SCRATCH} @${set} ${delivery(service, paths, index)}`);
  const match = `${HEADERS[ip].laterFragment} ${ip} daddr ${address} goto ${chain}`;
  return {
    chains: [
      ...ingressChains(`fragments-${name}`, paths, [match]),
      [chain, { rules: [hashDatagram(service), ...rules, CLEAR_SCRATCH] }],
    ],
    sets: sets.map((set) => [set, dynamicSet(SCRATCH_TYPE, 65_536, FRAGMENTS_MS)]),
  };
}

function hashDatagram({ address }: ForwardedService): string {
  return `${SCRATCH} set jhash ${HEADERS[familyOf(address)].datagram} mod 2147483647 seed 0x1`;
}

function delivery({ address, servers }: ForwardedService, paths: HostPaths, index: number): string {
  const ip = familyOf(address);
  const { interface: device, isNode } = paths.servers[index] ?? {};
  if (device === undefined || !isQuotable(device)) return `${CLEAR_SCRATCH} accept`;
  const mark =
    isNode || paths.hasLoopbackAddress ? ` ${HEADERS[ip].hops} set ${BALANCED.sent}` : "";
  return `${CLEAR_SCRATCH}${mark} fwd ${ip} to ${servers[index]!.address} device "${device}"`;
}

/** The client's address and port identify a connection within a service. */
function flowOf({ address, protocol }: ForwardedService): string {
  return `${familyOf(address)} saddr . ${protocol} sport`;
}
