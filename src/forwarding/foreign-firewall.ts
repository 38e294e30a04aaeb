import type { ForwardedServer, ForwardedService } from "../model/network/forwarding.ts";
import { type FirewallRule, type Packet, readFirewallRule } from "./firewall-rule.ts";
import type { HostPaths } from "./host-paths.ts";
import { NAT_TABLE } from "./nat-rules.ts";
import type { ListedTable, Ruleset } from "./nft-listing.ts";
import { familyOf } from "./nft-names.ts";

/** A rule or policy of another program that discards forwarded packets. */
export interface Blockage {
  readonly detail: string;
  /** A command that lets the packets pass. */
  readonly remedy: string;
}

/** Clients on this host or on the bridges of its containers and guests do not make a service reachable. */
const GUEST_INTERFACE =
  /^(?:lo$|docker|br-(?:[0-9a-f]{12}|\*)|veth|virbr|cni|podman|lx[cd]br|incusbr)/;

/** The name under which the filter table of iptables-legacy appears in a ruleset. */
export const LEGACY_FILTER = "legacy filter";

/** The possible verdicts for a packet in a chain. */
interface Outcome {
  mayAccept: boolean;
  mayReturn: boolean;
  droppedBy: string | undefined;
}

/**
 * Follows packets through the forward chains of other programs. It reports a blockage only if no interpretation of
 * the rules lets the packet pass, because a false alarm would move the address.
 */
export class ForeignFirewall {
  readonly #hooks: readonly { name: string; table: ListedTable; chain: string }[];
  readonly #rules = new Map<string, readonly FirewallRule[]>();
  /** The clients' interface may have no address, or not exist, until this node holds the service's address. */
  readonly #namedInterfaces: readonly string[];
  /** Changes with any table that filters forwarded packets. */
  readonly fingerprint: string;

  constructor(ruleset: Ruleset) {
    this.#hooks = [...ruleset]
      .filter(([name, table]) => name !== NAT_TABLE && !table.isDormant)
      .flatMap(([name, table]) =>
        [...table.chains]
          .filter(([, { hook }]) => hook?.includes("hook forward "))
          .map(([chain]) => ({ name, table, chain })),
      );
    this.#namedInterfaces = this.#hooks.flatMap(({ table }) => inputInterfaces(table));
    this.fingerprint = JSON.stringify(
      this.#hooks.map(({ name, table }) => [name, ...table.chains]),
    );
  }

  /** Returns the blockage of each server, if any. */
  blockages(service: ForwardedService, paths: HostPaths): (Blockage | undefined)[] {
    const family = familyOf(service.address);
    const hooks = this.#hooks.filter(({ name }) => [family, "inet"].includes(name.split(" ")[0]!));
    const fronts = [...new Set([...paths.interfaces, ...this.#namedInterfaces])].filter(
      (name) => name === paths.front || !GUEST_INTERFACE.test(name),
    );
    return service.servers.map((server, index) => {
      const back = paths.servers[index]?.interface;
      if (back === undefined) return undefined;
      for (const { name, table, chain } of hooks) {
        const drops = table.chains.get(chain)!.hook!.includes("policy drop");
        for (const packet of packetsOf(service, server, fronts, [back])) {
          const { mayAccept, mayReturn, droppedBy } = this.#follow(table, chain, packet);
          if (mayAccept || (mayReturn && !drops)) continue;
          const cause = mayReturn ? `policy drop of chain ${chain}` : droppedBy;
          return { detail: `${cause} in table ${name}`, remedy: remedyFor(name, chain) };
        }
      }
      return undefined;
    });
  }

  /** The kernel rejects loops between chains, so the recursion ends. */
  #follow(table: ListedTable, chain: string, packet: Packet): Outcome {
    const lines = table.chains.get(chain)?.rules;
    const outcome: Outcome = { mayAccept: !lines, mayReturn: false, droppedBy: undefined };
    for (const { text, verdict, target, matches } of this.#parsed(lines ?? [])) {
      const isMatch = matches(packet);
      if (isMatch === false) continue;
      const inner = target === undefined ? undefined : this.#follow(table, target, packet);
      if (verdict === "accept" || inner?.mayAccept) return { ...outcome, mayAccept: true };
      if (verdict === "jump" && inner?.mayReturn) continue;
      outcome.mayReturn ||= verdict === "return" || inner?.mayReturn === true;
      if (isMatch)
        return { ...outcome, droppedBy: inner?.droppedBy ?? `rule '${text}' of chain ${chain}` };
    }
    return { ...outcome, mayReturn: true };
  }

  #parsed(lines: readonly string[]): FirewallRule[] {
    return lines.flatMap((line) => {
      if (!this.#rules.has(line)) this.#rules.set(line, readFirewallRule(line));
      return this.#rules.get(line)!;
    });
  }
}

/** Returns the names and patterns that the rules of a table compare with a packet's input interface. */
function inputInterfaces({ chains }: ListedTable): string[] {
  const text = [...chains.values()].flatMap(({ rules }) => rules).join("\n");
  const lists = [...text.matchAll(/\biif(?:name)? (?:vmap )?(\{[^}]*\}|["\w]\S*)/g)];
  return lists.flatMap(([, list]) => list!.replace(/ : [^,]*|[{}" ]/g, "").split(","));
}

/** Returns the first packet of a connection and, for TCP, its reply. A UDP service may never reply. */
function packetsOf(
  { protocol, address }: ForwardedService,
  server: ForwardedServer,
  fronts: readonly string[],
  backs: readonly string[],
): Packet[] {
  const ip = familyOf(address);
  const otherIp = ip === "ip" ? "ip6" : "ip";
  const other = protocol === "tcp" ? "udp" : "tcp";
  const packet = (side: "s" | "d"): Packet => ({
    ...{ "icmp type": [], "icmpv6 type": [], [`${other} sport`]: [], [`${other} dport`]: [] },
    ...{ [`${otherIp} saddr`]: [], [`${otherIp} daddr`]: [] },
    "meta nfproto": [ip === "ip" ? "ipv4" : "ipv6"],
    "meta l4proto": [protocol],
    "ip protocol": ip === "ip" ? [protocol] : [],
    "ct status": ["dnat"],
    [`${ip} ${side}addr`]: [server.address],
    [`${protocol} ${side}port`]: [String(server.port)],
    [`th ${side}port`]: [String(server.port)],
  });
  const request = { ...packet("d"), iif: fronts, oif: backs, "ct state": ["new"] };
  const reply = { ...packet("s"), iif: backs, oif: fronts, "ct state": ["established"] };
  return protocol === "tcp" ? [request, reply] : [request];
}

/** iptables cannot read its tables any more once nft has added a rule to them. */
function remedyFor(table: string, chain: string): string {
  const [, family, legacy] = /^(ip6?) (legacy )?filter$/.exec(table) ?? [];
  if (family === undefined || chain !== "FORWARD")
    return `nft insert rule ${table} ${chain} ct status dnat accept`;
  return `${family}tables${legacy ? "-legacy" : ""} -I FORWARD -m conntrack --ctstate DNAT -j ACCEPT`;
}
