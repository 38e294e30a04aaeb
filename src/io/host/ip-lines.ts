import type { InterfaceState } from "../../model/network/network-state.ts";

/** A parsed line of `ip -o link`, `ip -o address` or `ip -o monitor link address`. */
export type IpLine =
  | { readonly kind: "link"; readonly index: number; readonly link: LinkLine }
  | { readonly kind: "link-gone"; readonly index: number }
  | {
      readonly kind: "address";
      readonly index: number;
      readonly address: string;
      readonly rank: Rank;
    }
  | { readonly kind: "address-gone"; readonly index: number; readonly address: string };

type LinkLine = Omit<InterfaceState, "addresses" | "sources">;

/** A global IPv4 address is primary if it is the first of its subnet on the interface, and otherwise secondary. */
type Rank = "primary" | "secondary" | "other";

/**
 * Reads a line; undefined for one that says neither. Examples (iproute2 6.1; the same since 2.6):
 *
 *     2: eth0@if7: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 … state UP group default \    link/ether …
 *     Deleted 5: bond0: <BROADCAST,MULTICAST> mtu 1500 …
 *     2: eth0    inet 10.0.0.100/24 brd 10.0.0.255 scope global secondary eth0:pcl\       valid_lft …
 *     Deleted 2: eth0    inet6 fd00::100/64 scope global nodad \       valid_lft …
 *
 * ip prints NO-CARRIER where the interface is up and not IFF_RUNNING (ip/ipaddress.c,
 * print_link_flags), which is the flag by which programs are to decide whether an interface can be
 * used (Documentation/networking/operstates.rst, section 2). LOWER_UP alone doesn't say so: a link
 * whose other end is down still shows it for a moment.
 */
export function readIpLine(line: string): IpLine | undefined {
  const parts = /^(Deleted )?(\d+): ([^\s:@]+)(?:@[^\s:]+)?(?::\s+<([^>]*)>|\s+inet6? (\S+))/.exec(
    line,
  );
  if (parts === null) return undefined;
  const [, deleted, number, name, flags, shown] = parts;
  const index = Number(number);
  if (flags !== undefined) {
    if (deleted !== undefined) return { kind: "link-gone", index };
    const words = flags.split(",");
    const isUp = words.includes("UP");
    const hasCarrier = isUp && !words.includes("NO-CARRIER");
    const isLocal =
      words.includes("LOOPBACK") || (words.includes("NOARP") && !words.includes("POINTOPOINT"));
    const link = { name: name!, isUp, hasCarrier, ...(isLocal ? { isLocal } : {}) };
    return { kind: "link", index, link };
  }
  const address = withPrefix(shown!);
  if (deleted !== undefined) return { kind: "address-gone", index, address };
  return { kind: "address", index, address, rank: rankOf(line) };
}

function rankOf(line: string): Rank {
  if (!/ inet .* scope global /.test(line)) return "other";
  return line.includes(" scope global secondary ") ? "secondary" : "primary";
}

/** ip leaves out the prefix length of a host address with a peer, and prints the peer's instead. */
function withPrefix(shown: string): string {
  if (shown.includes("/")) return shown;
  return `${shown}/${shown.includes(":") ? 128 : 32}`;
}

/** The interfaces with their addresses, kept up to date line by line. */
export class InterfaceTable {
  #links = new Map<number, LinkLine>();
  #addresses = new Map<number, Map<string, Rank>>();

  /** Replaces the table with a complete listing. */
  replace(lines: readonly IpLine[]): void {
    this.#links = new Map();
    this.#addresses = new Map();
    for (const line of lines) this.apply(line);
  }

  apply(line: IpLine): void {
    const { index } = line;
    const addresses = this.#addresses.get(index) ?? new Map<string, Rank>();
    this.#addresses.set(index, addresses);
    switch (line.kind) {
      case "link":
        this.#links.set(index, line.link);
        break;
      case "link-gone":
        this.#links.delete(index);
        this.#addresses.delete(index);
        break;
      case "address":
        // A promoted address becomes the last primary one (__inet_del_ifa in Linux's net/ipv4/devinet.c).
        if (addresses.get(line.address) !== line.rank) addresses.delete(line.address);
        addresses.set(line.address, line.rank);
        break;
      case "address-gone":
        addresses.delete(line.address);
        break;
    }
  }

  /** `answersForAll`: this host answers ARP requests for its addresses on every interface. */
  interfaces(answersForAll: boolean): InterfaceState[] {
    return [...this.#links]
      .sort(([a], [b]) => a - b)
      .map(([index, { isLocal = false, ...link }]) => ({
        ...link,
        ...(isLocal && !answersForAll ? { isLocal } : {}),
        addresses: [...this.#addresses.get(index)!.keys()].sort(),
        ...sourcesOf(this.#addresses.get(index)!),
      }));
  }
}

function sourcesOf(addresses: ReadonlyMap<string, Rank>): Pick<InterfaceState, "sources"> {
  const sources = ["primary", "secondary"].flatMap((rank) =>
    [...addresses.keys()].filter((address) => addresses.get(address) === rank),
  );
  return sources.length < 2 ? {} : { sources };
}
