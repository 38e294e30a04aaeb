import { hostname, networkInterfaces } from "node:os";
import { canonical } from "../../messaging/identity/origin-watch.ts";
import type { Definition } from "../../model/definition/definition.ts";
import type { InterfaceState } from "../../model/network/network-state.ts";

/** What a host knows of itself. */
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
 * Interfaces that are up, with their addresses. getifaddrs(3) gives an IPv4 address by its label, as `lo:1`:
 * before the colon is the interface.
 */
export function ownInterfaces(): Pick<InterfaceState, "name" | "addresses">[] {
  return Object.entries(networkInterfaces()).map(([label, addresses = []]) => ({
    name: label.replace(/:.*/, ""),
    addresses: addresses.flatMap(({ cidr }) => cidr ?? []),
  }));
}

/**
 * Which node of a definition a host is: that of its name, as written, in other letters or with or
 * without its domain; else that with an address of this host. Undefined where none is, or several are.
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
