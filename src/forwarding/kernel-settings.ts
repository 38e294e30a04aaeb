import type { ForwardedService } from "../model/network/forwarding.ts";
import type { DividedTable } from "./forwarding-backends.ts";
import type { HostPaths } from "./host-paths.ts";
import { familyOf } from "./nft-names.ts";

/** A file below /proc/sys and its required value. */
export interface KernelSetting {
  readonly file: string;
  readonly value: string;
  /** A setting whose change also changes this one. */
  readonly follows?: string;
}

const IP_FORWARD = { file: "net/ipv4/ip_forward", value: "1" };
const IP6_FORWARD = { file: "net/ipv6/conf/all/forwarding", value: "1" };

/**
 * When a connection returns from another node, its sequence numbers have advanced, and the kernel
 * would treat it as invalid (Documentation/networking/nf_conntrack-sysctl.rst).
 */
const RETURNING = { file: "net/netfilter/nf_conntrack_tcp_be_liberal", value: "1" };

/**
 * The kernel remembers a connection that its server has reset, and sends the next one from the same port to that server,
 * which may be dead. By default it does so for 10 s, in which a proxy with one address uses its ports again.
 */
const RESET = { file: "net/netfilter/nf_conntrack_tcp_timeout_close", value: "1" };

/** Interface names as they appear below /proc/sys/net. */
export interface HostInterfaces {
  readonly all: readonly string[];
  /** The interfaces that accept router advertisements only while forwarding is off. */
  readonly learning: readonly string[];
}

/**
 * The required kernel settings, in the order in which to apply them. Translated packets need
 * forwarding, and a forwarding host learns IPv6 routes only with accept_ra=2
 * (Documentation/networking/ip-sysctl.rst).
 */
export function neededSettings(
  { nat, ipvs }: Pick<DividedTable, "nat" | "ipvs">,
  interfaces: HostInterfaces,
  pathsOf: (service: ForwardedService) => HostPaths,
): KernelSetting[] {
  const byIpvs = ipvs.services.filter(({ mode }) => mode === "nat");
  const families = new Set([...nat.services, ...byIpvs].map(({ address }) => familyOf(address)));
  const learn = interfaces.learning.map((name) => ({
    file: `net/ipv6/conf/${name}/accept_ra`,
    value: "2",
  }));
  // IPv4 forwarding can be turned off for a single interface.
  const used = nat.services
    .filter(({ address }) => familyOf(address) === "ip")
    .map(pathsOf)
    .flatMap(({ front, servers }) => [front, ...servers.map((server) => server.interface)]);
  const perInterface = interfaces.all
    .filter((name) => used.includes(name))
    .map((name) => ({
      file: `net/ipv4/conf/${name}/forwarding`,
      value: "1",
      follows: IP_FORWARD.file,
    }));
  return [
    ...(families.has("ip") ? [IP_FORWARD, ...perInterface] : []),
    ...(families.has("ip6") ? [...learn, IP6_FORWARD] : []),
    ...(nat.services.some(({ protocol }) => protocol === "tcp") ? [RETURNING, RESET] : []),
    ...(byIpvs.length > 0 ? withoutRedirects(interfaces) : []),
    ...(ipvs.services.length > 0 ? IPVS_SETTINGS : []),
  ];
}

/**
 * An ICMP redirect would make a server in the client's network reply directly, from an address that
 * the client does not expect. With nftables the kernel suppresses such redirects
 * (nf_nat_icmp_reply_translation in net/netfilter/nf_nat_proto.c).
 */
function withoutRedirects({ all }: HostInterfaces): KernelSetting[] {
  return ["all", ...all].map((name) => ({
    file: `net/ipv4/conf/${name}/send_redirects`,
    value: "0",
  }));
}

/**
 * With these settings, connections and persistent clients of a removed or drained server are
 * rescheduled, and a connection from another node is picked up midstream by its hash
 * (Documentation/networking/ipvs-sysctl.rst).
 */
const IPVS_SETTINGS: readonly KernelSetting[] = [
  { file: "net/ipv4/vs/sloppy_tcp", value: "1" },
  { file: "net/ipv4/vs/expire_nodest_conn", value: "1" },
  { file: "net/ipv4/vs/expire_quiescent_template", value: "1" },
  // By default only every 50th packet replicates its connection, so a rebooted node would not learn of a quiet one.
  // With these, the first packet after 10 s does.
  { file: "net/ipv4/vs/sync_refresh_period", value: "10" },
  { file: "net/ipv4/vs/sync_threshold", value: "0 0" },
];
