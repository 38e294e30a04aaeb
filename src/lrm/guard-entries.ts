import type { GuardCall, GuardEntry, StartedResource } from "../model/agents/operation.ts";
import type { AgentName } from "../model/definition/policy-definition.ts";
import { isLinkLocal, listedAddresses } from "../model/definition/vip-addresses.ts";
import { type AgentEnvironment, agentCommand } from "./ocf-environment.ts";
import type { OwnStops } from "./own-stops.ts";

/**
 * Builds the guardian's stop instructions. Entries are cached, because every start emits the full
 * list, which may have hundreds of entries.
 */
export class GuardEntries {
  readonly #stops: OwnStops;
  #known = new WeakMap<StartedResource, GuardEntry>();
  #basis: readonly unknown[] = [];

  constructor(stops: OwnStops) {
    this.#stops = stops;
  }

  /** Forgets the entries if their inputs have changed; true if so. */
  expire(environment: AgentEnvironment): boolean {
    const basis = [environment.watchesLinks?.(), this.#stops.inForce, this.#stops.timeouts];
    if (basis.every((each, index) => each === this.#basis[index])) return false;
    this.#basis = basis;
    this.#known = new WeakMap();
    return true;
  }

  of(resources: readonly StartedResource[], environment: AgentEnvironment): GuardEntry[] {
    const entries = resources.map((started) => {
      const entry = this.#known.get(started) ?? this.#entry(started, environment);
      this.#known.set(started, entry);
      return entry;
    });
    return entries.sort((a, b) => (a.order?.step ?? 0) - (b.order?.step ?? 0));
  }

  #entry({ request, promoted }: StartedResource, environment: AgentEnvironment): GuardEntry {
    const call = (operation: "stop" | "demote"): GuardCall => {
      const own = this.#stops.request(request, operation, 0);
      const { params, env, timeoutMs } = agentCommand(environment, 0, own);
      return { params, env, timeoutMs };
    };
    const { resource, agent, params } = request;
    const order = this.#stops.orderOf(resource);
    // Another node is about to take an address, whatever the order says.
    const isAddress = agentAddresses(agent, params).length > 0;
    return {
      ...{ resource, agent, ...call("stop") },
      ...(promoted && { demote: call("demote") }),
      ...(order && { order: isAddress ? { ...order, step: 0 } : order }),
      addresses: guardAddresses(agent, params).map((address) => withInterface(address, params)),
    };
  }
}

/**
 * The addresses that the guardian removes directly. Link-local addresses are left to their agent,
 * which knows their interface.
 */
export function guardAddresses(
  agent: AgentName,
  params: Readonly<Record<string, string>>,
): readonly string[] {
  return agentAddresses(agent, params).filter((address) => !isLinkLocal(address));
}

/** Appends the interface, since the same address on another interface is not this resource's. */
function withInterface(address: string, params: Readonly<Record<string, string>>) {
  // The agent chooses the name of a macvlan interface.
  if (params["virtual_mac"]) return address;
  const { ip = "", nic = "" } = params;
  const word = listedAddresses(ip).find((each) => each.startsWith(`${address}%`));
  // IPaddr2 also accepts an interface with a label.
  const name = (nic || /%([^/]+)/.exec(word ?? "")?.[1])?.replace(/:.*/, "");
  return /^[\w.-]+$/.test(name ?? "") ? `${address}%${name}` : address;
}

/** The addresses that an agent adds, without prefix lengths; empty for other agents. */
export function agentAddresses(
  agent: AgentName,
  params: Readonly<Record<string, string>>,
): readonly string[] {
  if (agent.class !== "ocf") return [];
  const name = `${agent.provider}:${agent.type}`;
  const given =
    name === "paceline:vip" || name === "heartbeat:IPaddr2" || name === "heartbeat:IPaddr"
      ? params["ip"]
      : name === "heartbeat:IPv6addr"
        ? params["ipv6addr"]
        : undefined;
  const words = name === "paceline:vip" ? listedAddresses(given ?? "") : [given?.trim() ?? ""];
  return words
    .map((word) => word.split(/[/%]/)[0]!)
    .filter((address) => /^[0-9a-fA-F:.]{2,45}$/.test(address));
}
