import type { GuardCall, GuardEntry, StartedResource } from "../model/agents/operation.ts";
import type { AgentName } from "../model/definition/policy-definition.ts";
import { isLinkLocal, listedAddresses } from "../model/definition/vip-addresses.ts";
import { type AgentEnvironment, agentCommand } from "./ocf-environment.ts";
import type { OwnStops } from "./own-stops.ts";

/**
 * How the guardian is to stop what was started. Of a start it is the same object each time: a node with
 * hundreds of resources hands out the whole list with every start, and only what is new in it costs.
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
    const basis = [environment.watchesLinks?.(), this.#stops.plan, this.#stops.timeouts];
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
 * Those that are taken off every interface. A link-local one is another on each, so that only its agent knows
 * where it belongs.
 */
export function guardAddresses(
  agent: AgentName,
  params: Readonly<Record<string, string>>,
): readonly string[] {
  return agentAddresses(agent, params).filter((address) => !isLinkLocal(address));
}

/** On another interface than its own an address belongs to somebody else. */
function withInterface(address: string, { ip = "", nic = "" }: Readonly<Record<string, string>>) {
  const word = listedAddresses(ip).find((each) => each.startsWith(`${address}%`));
  // IPaddr2 takes the interface with a label, too.
  const name = (nic || /%([^/]+)/.exec(word ?? "")?.[1])?.replace(/:.*/, "");
  return /^[\w.-]+$/.test(name ?? "") ? `${address}%${name}` : address;
}

/** The addresses an agent puts up, without their prefix length; empty for other agents. */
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
