import { hostname, networkInterfaces } from "node:os";
import { canonical } from "../../messaging/peers/canonical-address.ts";
import type { Definition } from "../../model/definition/definition.ts";
import type { InterfaceState } from "../../model/network/network-state.ts";

export interface Host {
  readonly name: string;
  readonly addresses: readonly string[];
}

export function thisHost(): Host {
  const addresses = Object.values(networkInterfaces()).flatMap((each) => each ?? []);
  return {
    name: hostname(),
    addresses: addresses.filter(({ internal }) => !internal).map(({ address }) => address),
  };
}

/**
 * The interfaces that are up, with their addresses. getifaddrs(3) lists an IPv4 address under its
 * label, such as `lo:1`, which starts with the interface name.
 */
export function ownInterfaces(): Pick<InterfaceState, "name" | "addresses">[] {
  return Object.entries(networkInterfaces()).map(([label, addresses = []]) => ({
    name: label.replace(/:.*/, ""),
    addresses: addresses.flatMap(({ cidr }) => cidr ?? []),
  }));
}

/**
 * Finds this host's node in a definition: by exact name, then ignoring case, then ignoring the
 * domain, then by address. Returns undefined if there is no match or it is ambiguous.
 */
export function ownNode({ nodes }: Definition, { name, addresses }: Host): string | undefined {
  const own = new Set(addresses.map(canonical));
  const ways: readonly ((node: Definition["nodes"][number]) => boolean)[] = [
    (node) => node.name === name,
    (node) => node.name.toLowerCase() === name.toLowerCase(),
    (node) => isSameHost(node.name.toLowerCase(), name.toLowerCase()),
    (node) => node.addresses.some((address) => own.has(canonical(address))),
  ];
  for (const isOwn of ways) {
    const found = nodes.filter(isOwn);
    if (found.length > 0) return found.length === 1 ? found[0]?.name : undefined;
  }
  return undefined;
}

/** `web3` and `web3.example.net`; but not `web3.example.net` and `web3.example.org`. */
function isSameHost(one: string, other: string): boolean {
  return one.startsWith(`${other}.`) || other.startsWith(`${one}.`);
}
