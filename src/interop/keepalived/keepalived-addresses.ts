import type { VirtualAddress } from "./keepalived-model.ts";
import { isAddress, isSameFamily } from "./keepalived-places.ts";
import type { KeepalivedRemarks } from "./keepalived-remarks.ts";
import { type KeepalivedBlock, linesOf } from "./keepalived-text.ts";

const TYPES = /^(unicast|local|broadcast|multicast|throw|unreachable|prohibit|blackhole)$/;

/**
 * Converts a line of `virtual_routes` to ip(8) syntax, destination first. Returns undefined if it
 * has several gateways or no destination.
 */
export function routeText(words: readonly string[]): string | undefined {
  // ip(8) accepts only `via`.
  const rest = withoutTracking(words).map((word) => (word === "gw" ? "via" : word));
  const type = TYPES.test(rest[0] ?? "") ? [rest.shift()!] : [];
  // `src ADDRESS` may precede the destination.
  const source = rest[0] === "src" ? rest.splice(0, 2) : [];
  const at = rest.indexOf("to");
  const destination = at < 0 ? rest.shift() : rest.splice(at, 2)[1];
  const isPlain = destination !== undefined && /^(default$|[\da-f.:]+(\/\d+)?$)/i.test(destination);
  const isSingle = !rest.includes("or") && !rest.includes("nexthop");
  return isPlain && isSingle ? [...type, destination, ...source, ...rest].join(" ") : undefined;
}

/** A line of `virtual_rules`. */
export function ruleText(words: readonly string[]): string {
  return withoutTracking(words).join(" ");
}

/** Removes keepalived's tracking options, which ip(8) does not accept. */
function withoutTracking(words: readonly string[]): string[] {
  const rest = words.filter((word) => word !== "no_track");
  const at = rest.indexOf("track_group");
  if (at >= 0) rest.splice(at, 2);
  return rest;
}

/** Words of a virtual address that are followed by a value (vrrp_ipaddress.c, alloc_ipaddress). */
const VALUED = /^(dev|label|scope|brd|broadcast|peer|preferred_lft|track_group)$/;
const FLAGS = /^(home|-nodad|mngtmpaddr|noprefixroute|autojoin|no_track|use_vmac)$/;
const WITHOUT_EFFECT = /^(nodad|scope global)$/;

const ADDRESS_ADVICE: Readonly<Record<string, string>> = {
  use_vmac: "set virtual_mac for this address",
  peer: "add a route to the peer: routes: [PEER dev INTERFACE]",
  preferred_lft: "set the source address of outgoing connections in a route: src ADDRESS",
};

const MIXED =
  "is imported; keepalived 2 ignores it, because the first address is of another family";

/** Reads the virtual addresses, one per line: `10.0.0.1/24 dev eth0 label eth0:1`. */
export function addressesIn(
  inner: readonly KeepalivedBlock[],
  remarks: KeepalivedRemarks,
): VirtualAddress[] {
  const lists = ["virtual_ipaddress", "virtual_ipaddress_excluded"];
  const found = lists
    .flatMap((list) => linesOf(inner, list))
    .flatMap((line) => addressesOf(line, remarks));
  const [first, ...others] = linesOf(inner, "virtual_ipaddress");
  for (const line of others) {
    const [ip = ""] = line.words;
    if (isAddress(ip) && !isSameFamily(ip, first?.words[0] ?? "")) remarks.say(line, MIXED, ip);
  }
  const ips = found.map(({ ip }) => ip.split("/")[0]);
  // Remove duplicates, which occur even in keepalived's own samples.
  return found.filter((_, at) => ips.indexOf(ips[at]) === at);
}

function addressesOf(line: KeepalivedBlock, remarks: KeepalivedRemarks): VirtualAddress[] {
  const [ip = "", ...words] = line.words;
  if (!isAddress(ip)) {
    remarks.lose(line, "it is not an address", ip);
    return [];
  }
  const found: Record<string, string> = {};
  for (let i = 0; i < words.length; i++) {
    const word = words[i]!;
    const value = VALUED.test(word) ? words[++i] : undefined;
    const option = value === undefined ? word : `${word} ${value}`;
    if (WITHOUT_EFFECT.test(option)) continue;
    if (value !== undefined && /^(dev|label)$/.test(word)) found[word] = value;
    else if (value !== undefined || FLAGS.test(word)) {
      remarks.leaveOut(line, ADDRESS_ADVICE[word] ?? "vip has no such parameter", option);
    } else
      remarks.leaveOut(line, "keepalived takes one address from a line, and ignores this", word);
  }
  const label = found["label"]?.replace(/^[^:]*:/, "");
  return [{ ip, nic: found["dev"], label }];
}
