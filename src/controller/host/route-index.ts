import { networkKey, parseIp } from "../../model/network/ip-literal.ts";
import type { NetworkState } from "../../model/network/network-state.ts";

/** A subnet of an interface, or a route. */
export interface RouteEntry {
  readonly to: string;
  readonly interface: string;
  /** An address that no other host reaches. */
  readonly isLocal?: boolean;
  readonly hasGateway?: boolean;
}

/** Indexes a host's routes by network, since a thousand addresses may be looked up in as many routes. */
export class RouteIndex {
  readonly #routes = new Map<string, RouteEntry[]>();
  /** Longest first. */
  readonly #prefixes: readonly number[];

  /** An interface that is down has no routes, and keeps its IPv4 addresses: their subnets count, too. */
  constructor({ interfaces, routes = [] }: NetworkState) {
    const subnets = interfaces.flatMap(({ name, isLocal = false, addresses }) =>
      addresses.map((to) => ({ to, interface: name, isLocal })),
    );
    const prefixes = new Set<number>();
    for (const way of [...subnets, ...routes]) {
      const [network = "", length = ""] = way.to.split("/");
      const bytes = parseIp(network)?.bytes;
      if (bytes === undefined) continue;
      prefixes.add(Number(length));
      const key = networkKey(bytes, Number(length));
      const known = this.#routes.get(key);
      if (known === undefined) this.#routes.set(key, [way]);
      else known.push(way);
    }
    this.#prefixes = [...prefixes].sort((a, b) => b - a);
  }

  /** Finds the longest matching prefix. In a tie, subnets take precedence over routes. */
  narrowest(address: string, isUsable: (way: RouteEntry) => boolean): RouteEntry | undefined {
    const bytes = parseIp(address)?.bytes;
    if (bytes === undefined) return undefined;
    for (const prefix of this.#prefixes) {
      const way = this.#routes.get(networkKey(bytes, prefix))?.find(isUsable);
      if (way !== undefined) return way;
    }
    return undefined;
  }
}
