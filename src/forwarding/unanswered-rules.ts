import {
  type ForwardedServer,
  type ForwardedService,
  hasClientAffinity,
} from "../model/network/forwarding.ts";
import { addressType, familyOf, nftName, SYN } from "./nft-names.ts";
import { dynamicSet, type NftParts } from "./nft-table.ts";
import { openServers } from "./server-choice.ts";

/** New connections avoid a server for this long after it failed to accept one. */
const AVOIDED_MS = 2_000;

/** With more servers, one failed server affects few connections. */
const SERVERS_MAX = 16;

/** Match a repeated SYN and a refusal. */
export const UNANSWERED = [
  `ct direction original ${SYN} ct state new ct status & confirmed != 0`,
  "ct direction reply tcp flags & (rst | ack) == (rst | ack) ct status & assured == 0",
];

/**
 * Whether the kernel sends new connections elsewhere when a server does not accept one. Clients that are bound to a
 * server stay there until a check fails.
 */
export function canAvoid(service: ForwardedService): boolean {
  const { length } = openServers(service);
  return (
    service.protocol === "tcp" && !hasClientAffinity(service) && length > 1 && length <= SERVERS_MAX
  );
}

/** Returns to the chain of the service. An established connection from another node keeps its server. */
export function avoidingRule(service: ForwardedService, server: ForwardedServer): string {
  const key = `${familyOf(service.address)} daddr . tcp dport`;
  return `${SYN} ${key} @${avoidedSet(service, server)} return`;
}

/** The chain that records which server did not answer. */
export function unansweredParts(service: ForwardedService): NftParts {
  if (!canAvoid(service)) return { chains: [], sets: [] };
  const open = openServers(service);
  const family = familyOf(service.address);
  const set = dynamicSet(`${addressType(family)} . inet_service`, 1024, AVOIDED_MS);
  const rules = open.map((server) => {
    const from = `ct reply ${family} saddr ${server.address} ct reply proto-src ${server.port}`;
    const key = `ct original ${family} daddr . ct original proto-dst`;
    return `meta l4proto tcp ${from} update @${avoidedSet(service, server)} { ${key} }`;
  });
  return {
    chains: [[nftName("unanswered", service.name), { rules }]],
    sets: open.map((server) => [avoidedSet(service, server), set]),
  };
}

/** Lists the services that avoid a server. They share the set, because every set slows down each call of nft. */
function avoidedSet(service: ForwardedService, { address, port }: ForwardedServer): string {
  return nftName("avoiding", address, port === service.port ? "same-port" : String(port));
}
