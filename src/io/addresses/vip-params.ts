import { isIP, SocketAddress } from "node:net";
import { parseBoolean } from "../../core/written-boolean.ts";
import { listedAddresses } from "../../model/definition/vip-addresses.ts";
import { parsePrefix } from "../../model/network/ip-literal.ts";

/** One address of a resource, from the parameters of its agent. */
export interface VipTarget {
  readonly resource: string;
  /** As ip(8) prints it. */
  readonly address: string;
  readonly family: 4 | 6;
  readonly prefix: number;
  /** If undefined, the route to the address determines the interface. */
  readonly nic: string | undefined;
  /** The agent's state file for this address. */
  readonly stateFile: string;
}

export interface VipParams {
  readonly targets: readonly VipTarget[];
  /** Empty if there is no label. */
  readonly label: string;
  readonly looksForDuplicates: boolean;
  readonly announceCount: number;
  readonly lifetimeSeconds: number;
  /** The resource has routes or rules, which only the agent handles. */
  readonly hasRoutes: boolean;
}

/**
 * Reads the vip agent's parameters from its environment. Returns undefined if they need the agent
 * itself, or are invalid, which the agent reports.
 */
export function readVipParams(
  env: Readonly<Record<string, string>>,
  action = "start",
): VipParams | undefined {
  const of = (name: string): string | undefined => env[`OCF_RESKEY_${name}`];
  if (of("virtual_mac")) return undefined;
  const check = (of("duplicate_check") ?? "after").toLowerCase();
  const looksForDuplicates =
    check === "after" || (check === "before" && action !== "start") || parseBoolean(check) === true;
  if (!looksForDuplicates && parseBoolean(check) !== false) return undefined;
  const looksAtLink = parseBoolean(of("link_check") ?? "true") !== false;
  if (looksAtLink && env["PACELINE_LINKS"] !== "watched") return undefined;
  const hasRoutes = `${of("routes") ?? ""}${of("rules") ?? ""}`.trim() !== "";
  const label = of("label") ?? "pcl";
  const count = of("announce_count") || "5";
  if ((action === "start" && !/^[\w.-]*$/.test(label)) || !/^\d{1,3}$/.test(count))
    return undefined;
  const targets = readTargets(env);
  if (targets === undefined) return undefined;
  return {
    targets,
    label,
    looksForDuplicates,
    announceCount: Number(count),
    lifetimeSeconds: lifetimeOf(env),
    hasRoutes,
  };
}

/** The kernel lifetime of addresses in seconds; 0 if they are permanent. */
export function lifetimeOf(env: Readonly<Record<string, string>>): number {
  return Number(env["PACELINE_ADDRESS_LIFETIME"] ?? 0);
}

/** Returns undefined if an address or the interface is unusual or invalid. */
export function readTargets(env: Readonly<Record<string, string>>): VipTarget[] | undefined {
  const words = listedAddresses(env["OCF_RESKEY_ip"] ?? "");
  const directory = env["HA_RSCTMP"] || "/run/resource-agents";
  const resource = env["OCF_RESOURCE_INSTANCE"] || "default";
  const file = `${directory}/paceline-vip-${resource}`;
  const targets = words.map((word, index) => {
    const [, ip = "", zone, length] = /^([^/%]+)(?:%([^/]+))?(?:\/(.+))?$/.exec(word) ?? [];
    const family = isIP(ip);
    const nic = env["OCF_RESKEY_nic"] || zone;
    const prefix = parsePrefix(
      length ?? (env["OCF_RESKEY_cidr_netmask"] || (family === 4 ? "32" : "128")),
    );
    if (family !== 4 && family !== 6) return undefined;
    if (nic !== undefined && !/^[\w.@-]{1,15}$/.test(nic)) return undefined;
    if (prefix === undefined || prefix > (family === 4 ? 32 : 128)) {
      return undefined;
    }
    return {
      resource,
      address: canonicalAddress(ip),
      family,
      // On lo, the kernel treats the whole network of an address as local; see the agent.
      prefix: nic === "lo" && family === 4 ? 32 : prefix,
      nic,
      stateFile: index === 0 ? file : `${file}+${ip}`,
    } as const;
  });
  const isWhole = targets.length > 0 && targets.every((each) => each !== undefined);
  return isWhole ? (targets as VipTarget[]) : undefined;
}

/** Spells the address as ip(8) does: both use inet_ntop(3). */
function canonicalAddress(text: string): string {
  return isIP(text) === 6 ? new SocketAddress({ address: text, family: "ipv6" }).address : text;
}
