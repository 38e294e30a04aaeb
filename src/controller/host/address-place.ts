import { isLinkLocal } from "../../model/definition/vip-addresses.ts";
import type { InterfaceFault } from "../../model/network/interface-fault.ts";
import { parseIp } from "../../model/network/ip-literal.ts";
import type { NetworkState } from "../../model/network/network-state.ts";
import type { AddressResource } from "../../policy/address-resources.ts";
import { type RouteEntry, RouteIndex } from "./route-index.ts";

/** An address on an interface, with its prefix length. */
export interface AddressPlace {
  readonly interface: string;
  readonly address: string;
  readonly isLocal?: boolean;
}

/** An index, because a host may have hundreds of addresses and each is looked up after every change. */
const PLACES = new WeakMap<NetworkState, ReadonlyMap<string, readonly AddressPlace[]>>();

/**
 * Finds the interfaces that have an address. `nic` is its configured interface. On any other interface, a
 * link-local address is a different address, and one on lo or a dummy belongs to a real server.
 */
export function placesOf(
  state: NetworkState,
  address: string,
  nic: string | undefined,
): readonly AddressPlace[] {
  const places = PLACES.get(state) ?? allPlaces(state);
  PLACES.set(state, places);
  const found = places.get(addressKey(address) ?? "") ?? [];
  return found.filter(
    (place) =>
      place.interface === nic ||
      (place.isLocal !== true && (nic === undefined || !isLinkLocal(address))),
  );
}

function allPlaces({ interfaces }: NetworkState): ReadonlyMap<string, readonly AddressPlace[]> {
  const places = new Map<string, AddressPlace[]>();
  for (const { name, isLocal = false, addresses } of interfaces) {
    for (const address of addresses) {
      const key = addressKey(address.split("/")[0]!) ?? "";
      const place = { interface: name, address, isLocal };
      const known = places.get(key);
      if (known === undefined) places.set(key, [place]);
      else known.push(place);
    }
  }
  return places;
}

/**
 * Returns the reason why an address cannot be served here, if any. The interface is chosen as by the agent: `nic`
 * if given, otherwise the one that has the address, otherwise that of the most specific route (`ip route get` in
 * vip, `ip route list match … scope link` in IPaddr2's findif.sh). `last` is the previous interface of an address
 * that is active here.
 */
export function interfaceFault(
  state: NetworkState,
  resource: AddressResource,
  last: string | undefined,
): InterfaceFault | undefined {
  for (const address of [resource.address, ...(resource.others ?? [])]) {
    const fault = addressFault(state, { ...resource, address }, last);
    if (fault !== undefined) return fault;
  }
  return undefined;
}

function addressFault(
  state: NetworkState,
  resource: AddressResource,
  last: string | undefined,
): InterfaceFault | undefined {
  const { address, nic, needsLink } = resource;
  const here = placesOf(state, address, nic)[0]?.interface;
  const before = state.interfaces.find((each) => each.name === last)?.name;
  const name = nic ?? here ?? before ?? interfaceTo(state, resource);
  // If the routes are unknown, a suitable one may exist.
  if (name === undefined) return state.routes === undefined ? undefined : { code: "no-route" };
  const found = state.interfaces.find((each) => each.name === name);
  if (found === undefined) return { code: "missing", interface: name };
  if (!needsLink || (found.isUp && found.hasCarrier)) return undefined;
  return { code: found.isUp ? "no-carrier" : "down", interface: name };
}

const ROUTES = new WeakMap<NetworkState, RouteIndex>();

function interfaceTo(state: NetworkState, resource: AddressResource): string | undefined {
  const index = ROUTES.get(state) ?? new RouteIndex(state);
  ROUTES.set(state, index);
  const own = addressKey(resource.address);
  const isUsable = ({ to, isLocal, hasGateway }: RouteEntry): boolean =>
    !(isLocal === true && addressKey(to.split("/")[0]!) === own) &&
    !(resource.onLinkOnly && hasGateway === true);
  return index.narrowest(resource.address, isUsable)?.interface;
}

/** A cache, because the same addresses are parsed repeatedly. */
const KEYS = new Map<string, string | undefined>();
const KEYS_MAX = 10_000;

/** The canonical form of an address; undefined if the text is not an address. */
export function addressKey(address: string): string | undefined {
  const known = KEYS.get(address);
  if (known !== undefined) return known;
  const key = parseIp(address)?.bytes.join(".");
  if (KEYS.size >= KEYS_MAX) KEYS.clear();
  KEYS.set(address, key);
  return key;
}
