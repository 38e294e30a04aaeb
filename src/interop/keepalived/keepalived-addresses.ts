import type { VirtualAddress, VrrpInstance } from "./keepalived-model.ts";
import { isAddress, isSameFamily } from "./keepalived-places.ts";
import type { KeepalivedRemarks } from "./keepalived-remarks.ts";
import { type KeepalivedBlock, linesOf } from "./keepalived-text.ts";

type Plain = Record<string, unknown>;

/**
 * Converts the addresses, routes and rules of an instance to one vip per interface and label.
 * `same` holds each host's version of the instance, since interface names may differ.
 */
export function vipsOf(
  same: ReadonlyMap<string, VrrpInstance>,
): readonly { readonly suffix: string; readonly params: unknown }[] {
  const [first] = [...same.values()] as [VrrpInstance];
  const groups = new Map<string, number[]>();
  first.addresses.forEach(({ nic, label }, at) => {
    const key = `${nic} ${label}`;
    groups.set(key, [...(groups.get(key) ?? []), at]);
  });
  return [...groups.values()].map((places, i) => {
    const ways = i === 0 ? { routes: first.routes, rules: first.rules } : {};
    const suffix = groups.size === 1 ? "" : `-${i + 1}`;
    return { suffix, params: paramsOf(same, places, ways) };
  });
}

function paramsOf(
  same: ReadonlyMap<string, VrrpInstance>,
  places: readonly number[],
  ways: { readonly routes?: readonly string[]; readonly rules?: readonly string[] },
): unknown {
  const [first] = [...same.values()] as [VrrpInstance];
  const [at = 0] = places;
  const { nic, label } = first.addresses[at]!;
  const nics = [...same].map(([host, { addresses }]) => [host, addresses[at]?.nic ?? nic] as const);
  const isSame = nics.every(([, each]) => each === nic);
  const refresh = [...same.values()].find((each) => each.refresh)?.refresh ?? first.refresh;
  const common: Plain = {
    ip: oneOrList(places.map((place) => withLength(first.addresses[place]!))),
    ...(isSame && nic !== undefined ? { nic } : {}),
    ...(label === undefined ? {} : { label }),
    ...(refresh === undefined ? {} : { announce_interval: `${refresh}s` }),
    ...(ways.routes?.length ? { routes: oneOrList(ways.routes) } : {}),
    ...(ways.rules?.length ? { rules: oneOrList(ways.rules) } : {}),
  };
  if (isSame) return common;
  const own = nics.map(([host, each]) => ({ rule: `#uname eq ${host}`, values: { nic: each } }));
  return [{ values: common }, ...own];
}

function oneOrList(items: readonly string[]): unknown {
  return items.length === 1 ? items[0] : items;
}

/** Without a prefix length, keepalived uses /32 or /128. */
function withLength({ ip }: VirtualAddress): string {
  return ip.includes("/") ? ip : `${ip}/${ip.includes(":") ? 128 : 32}`;
}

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
const FLAGS = /^(home|-?nodad|mngtmpaddr|noprefixroute|autojoin|no_track|use_vmac)$/;

const ADDRESS_ADVICE: Readonly<Record<string, string>> = {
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
    remarks.leaveOut(line, "it is not an address", ip);
    return [];
  }
  const found: Record<string, string> = {};
  for (let i = 0; i < words.length; i++) {
    const word = words[i]!;
    if (FLAGS.test(word)) continue;
    const value = VALUED.test(word) ? words[++i] : undefined;
    const advice = ADDRESS_ADVICE[word];
    if (advice !== undefined) remarks.leaveOut(line, advice, `${word} ${value}`);
    else if (value !== undefined) found[word] = value;
    else remarks.leaveOut(line, "keepalived takes one address from a line, and ignores this", word);
  }
  const label = found["label"]?.replace(/^[^:]*:/, "");
  return [{ ip, nic: found["dev"], label }];
}
