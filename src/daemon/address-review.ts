import { addressKey, placesOf } from "../controller/host/address-place.ts";
import { RouteIndex } from "../controller/host/route-index.ts";
import type { Gateway } from "../io/host/route-files.ts";
import type { AddressSetup, SetupProblem } from "../model/agents/resource-check.ts";
import { isLinkLocal } from "../model/definition/vip-addresses.ts";
import { parseIp } from "../model/network/ip-literal.ts";
import type { NetworkState } from "../model/network/network-state.ts";

/** Compares the virtual addresses of a definition that is not committed yet with the network of this host. */
export class AddressReview {
  readonly #state: NetworkState;
  readonly #gateways: readonly Gateway[];
  readonly #routes: RouteIndex;

  constructor(state: NetworkState, gateways: readonly Gateway[]) {
    this.#state = state;
    this.#gateways = gateways;
    this.#routes = new RouteIndex(state);
  }

  /** A malformed address is left to the agent's validation. */
  problemOf(setup: AddressSetup): SetupProblem | undefined {
    if (parseIp(setup.address) === undefined) return undefined;
    return (
      (setup.isNew ? (this.#ofHost(setup) ?? this.#ofGateway(setup)) : undefined) ??
      this.#outside(setup)
    );
  }

  #ofHost({ address, nic }: AddressSetup): SetupProblem | undefined {
    const places = placesOf(this.#state, address, nic).map((place) => place.interface);
    const owned = places.find((name) => name === (nic ?? name));
    if (places.length === 0) return undefined;
    const effect =
      owned === undefined
        ? "two hosts would have it while the resource runs elsewhere"
        : "the cluster would remove it there whenever the resource stops or runs elsewhere";
    return {
      code: "ADDRESS_OF_HOST",
      message: `the host already has ${address} on ${owned ?? places[0]}: ${effect}`,
      hint: "choose an unused address; if the cluster is meant to take this one over, delete it from the host's network configuration",
    };
  }

  #ofGateway({ address, nic }: AddressSetup): SetupProblem | undefined {
    const isGateway = this.#gateways.some(
      (each) =>
        addressKey(each.address) === addressKey(address) &&
        (!isLinkLocal(address) || each.interface === (nic ?? each.interface)),
    );
    if (!isGateway) return undefined;
    return {
      code: "ADDRESS_OF_GATEWAY",
      message: `${address} is a gateway of the host: its holder would lose those routes, and take over the traffic that other hosts send to the gateway`,
      hint: "choose an unused address",
    };
  }

  #outside({ address, nic, isRouted }: AddressSetup): SetupProblem | undefined {
    if (isRouted || isLinkLocal(address)) return undefined;
    if (nic !== undefined && !this.#hasSubnets(nic, address)) return undefined;
    // The address itself, as on lo of a real server, says nothing about the network.
    const subnet = this.#routes.narrowest(
      address,
      ({ to, interface: name, hasGateway }) =>
        !hasGateway && name === (nic ?? name) && !isHostRouteTo(to, address),
    );
    if (subnet !== undefined) return undefined;
    return {
      code: "ADDRESS_OUTSIDE_SUBNETS",
      message: `${address} is in no subnet of ${nic ?? "the host"}, so clients reach it only if a router sends it there`,
      hint: "compare the address and the parameter nic with `ip address` on that node",
    };
  }

  /**
   * A routing daemon announces the addresses on lo or a dummy interface. On an interface that has no address of this
   * family, the virtual address itself defines the subnet.
   */
  #hasSubnets(nic: string, address: string): boolean {
    const found = this.#state.interfaces.find(({ name }) => name === nic);
    if (found === undefined || found.isLocal) return false;
    return found.addresses.some(
      (each) => each.includes(":") === address.includes(":") && !isLinkLocal(each),
    );
  }
}

function isHostRouteTo(network: string, address: string): boolean {
  const [base = "", length] = network.split("/");
  return length === (base.includes(":") ? "128" : "32") && addressKey(base) === addressKey(address);
}
