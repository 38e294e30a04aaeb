import { isLoopback, isWithin, parseIp } from "../../model/network/ip-literal.ts";
import type { InterfaceState } from "../../model/network/network-state.ts";

/** A local address that makes the kernel treat other nodes' addresses as local. */
export interface TakenForOwn {
  /** Includes the prefix length. */
  readonly address: string;
  readonly interface: string;
  /**
   * The affected nodes. Packets to them are delivered locally, and packets from them are dropped.
   */
  readonly nodes: readonly string[];
}

/**
 * Finds local addresses that cut this host off from other nodes. The kernel treats the address of
 * any interface as local, and on the loopback interface the address's whole IPv4 network
 * (net/ipv4/fib_frontend.c, fib_add_ifaddr: RTN_LOCAL with IFF_LOOPBACK). Packets from such a
 * source are dropped as martians (fib_validate_source). `others` has the addresses of the other
 * nodes.
 */
export function takenForOwn(
  interfaces: readonly Pick<InterfaceState, "name" | "addresses">[],
  others: ReadonlyMap<string, readonly string[]>,
): TakenForOwn[] {
  return interfaces.flatMap(({ name, addresses }) =>
    addresses.flatMap((address) => {
      const [text = "", length = ""] = address.split("/");
      const ip = parseIp(text);
      // A test cluster on a single host uses loopback addresses deliberately.
      if (ip === undefined || isLoopback(ip)) return [];
      const whole = ip.family === 4 ? 32 : 128;
      const prefix = name === "lo" && ip.family === 4 ? Number(length) : whole;
      const nodes = [...others].flatMap(([node, all]) => {
        const isHere = all.some((each) => isWithin(parseIp(each)?.bytes, ip.bytes, prefix));
        return isHere ? [node] : [];
      });
      return nodes.length === 0 ? [] : [{ address, interface: name, nodes }];
    }),
  );
}

export function takenForOwnWords({ address, interface: name, nodes }: TakenForOwn): {
  readonly message: string;
  readonly hint: string;
} {
  const [text = "", length = ""] = address.split("/");
  const names = nodes.join(", ");
  const remove = `ip address del ${address} dev ${name}`;
  if (name !== "lo" || length === "32" || length === "128") {
    return {
      message: `${address} on ${name} is an address of ${names}, so this host receives nothing from ${names} there`,
      hint: `each host needs addresses of its own: ${remove}; or correct nodes: in cluster.yaml`,
    };
  }
  return {
    message: `${address} on lo makes this host treat the whole network as its own, so it receives nothing from ${names} there`,
    hint: `on lo an address needs the prefix length 32: ${remove} && ip address add ${text}/32 dev lo`,
  };
}
