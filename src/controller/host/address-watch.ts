import { type Note, note } from "../../core/note.ts";
import type { Instant, Millis } from "../../core/units.ts";
import type { ActiveAddress } from "../../lrm/active-resources.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import {
  type InterfaceFault,
  interfaceFaultName,
  interfaceFaultText,
  interfaceFaultWords,
  readInterfaceFault,
} from "../../model/network/interface-fault.ts";
import type { NetworkState } from "../../model/network/network-state.ts";
import type { AddressResource } from "../../policy/address-resources.ts";
import { interfaceFault, placesOf } from "./address-place.ts";
import { MadeInterfaces } from "./made-interfaces.ts";

export interface AddressFacts {
  readonly state: NetworkState;
  readonly resources: readonly AddressResource[];
  readonly active: readonly ActiveAddress[];
  /** The grace period of an address, which also applies to a lost link; 0 for a quick one. */
  readonly graceMs?: (id: string) => Millis;
}

export type AddressOutput =
  /** Sets a transient attribute of this node, or deletes it if the value is undefined. */
  | { readonly kind: "attribute"; readonly name: string; readonly value: string | undefined }
  /** The instance's address was removed outside the cluster, and its agent must add it again. */
  | { readonly kind: "restore"; readonly resource: string; readonly address: string }
  /** The address is up here, and the cluster did not put it there. */
  | { readonly kind: "found"; readonly resource: string; readonly address: string }
  /** A link has returned, and neighbours may have cached another node's MAC address meanwhile. */
  | { readonly kind: "announce" }
  /** The instance's address has displaced the host's own as the source, and its agent must move it back. */
  | { readonly kind: "yield"; readonly resource: string }
  /** A route is missing. Routes are polled, because their changes cause no event. */
  | { readonly kind: "read-routes" }
  | Note;

/**
 * A restarting switch drops and restores the links of all nodes, but not simultaneously. The holder of an address
 * therefore delays reporting a lost link, and the other nodes delay reporting a restored one. The address moves
 * only if another node is better for longer than that. The delays are longer if other resources, such as a
 * database, would move with it.
 */
const LOSS_MS: Millis = 300;
const LOSS_WITH_COMPANY_MS: Millis = 500;
const RETURN_MS: Millis = 300;
const RETURN_WITH_COMPANY_MS: Millis = 2_000;

/**
 * A link that fails again within this time counts as unsteady, for longer each time, so that addresses do not
 * flap.
 */
const FLAP_MS: Millis = 60_000;
const UNSTEADY_MS: Millis = 1_000;
const UNSTEADY_MAX_MS: Millis = 30_000;

/** The back-off for restoring an address and for polling the routes. */
const PAUSE_MS: Millis = 100;
const PAUSE_MAX_MS: Millis = 5_000;

interface FaultState {
  fault: InterfaceFault | undefined;
  /** The previous fault, if there is none now. */
  last: InterfaceFault | undefined;
  /** When the fault last changed. */
  since: Instant;
  told: string | undefined;
  /** How often in a row the link was lost soon after it had come back. */
  flaps: number;
  returnedAt: Instant;
}

interface Missing {
  readonly retryAt: Instant;
  readonly pause: Millis;
}

/**
 * Compares the addresses of the definition with the interfaces of this node.
 *
 * 1. If an address cannot be served here (no interface or no link), a node attribute reports that
 *    (model/network/interface-fault.ts), and the policy engine chooses another node.
 * 2. If an active address disappears from its interface, it is restored.
 */
export class AddressWatch {
  readonly #faults = new Map<string, FaultState>();
  readonly #missing = new Map<string, Missing>();
  /** Where each address of an active instance was last seen. */
  readonly #places = new Map<string, string>();
  readonly #made = new MadeInterfaces();
  #routes: Missing | undefined;
  #next: Instant = Number.POSITIVE_INFINITY;

  nextDeadline(): Instant | undefined {
    return Number.isFinite(this.#next) ? this.#next : undefined;
  }

  /** Evaluates the current facts. Must be called whenever they change and at the next deadline. */
  look(now: Instant, facts: AddressFacts): AddressOutput[] {
    this.#next = Number.POSITIVE_INFINITY;
    const outputs = [...this.#forget(facts)];
    const holders = new Map<string, ActiveAddress>();
    for (const each of facts.active) {
      const id = resourceIdOf(each.resource);
      if (!holders.has(id)) holders.set(id, each);
    }
    const judged = facts.resources.flatMap((resource) =>
      this.#judge(now, facts, resource, holders.get(resource.id)),
    );
    // One announcement covers all addresses.
    const announce = judged.find(({ kind }) => kind === "announce");
    outputs.push(...judged.filter((each) => each.kind !== "announce" || each === announce));
    outputs.push(...this.#lookForMissing(now, facts), ...this.#lookForRoutes(now));
    return outputs;
  }

  #wakeAt(at: Instant): void {
    this.#next = Math.min(this.#next, at);
  }

  /** Deletes the attributes of removed resources and the state of inactive addresses. */
  #forget({ resources, active }: AddressFacts): AddressOutput[] {
    const known = new Set(active.map(keyOf));
    for (const table of [this.#places, this.#missing]) {
      for (const key of table.keys()) if (!known.has(key)) table.delete(key);
    }
    const defined = new Set(resources.map(({ id }) => id));
    const gone = [...this.#faults.keys()].filter((id) => !defined.has(id));
    return gone.flatMap((id) => {
      const { told } = this.#faults.get(id)!;
      this.#faults.delete(id);
      return told === undefined ? [] : [attribute(id, undefined)];
    });
  }

  /** `holder` is the resource's active instance on this node, if any. */
  #judge(
    now: Instant,
    { state, graceMs }: AddressFacts,
    resource: AddressResource,
    holder: ActiveAddress | undefined,
  ): AddressOutput[] {
    const place = holder === undefined ? undefined : this.#places.get(keyOf(holder));
    const shown = interfaceFault(state, resource, place);
    const { fault, until: expiry } = this.#made.judge(
      now,
      state,
      resource,
      shown,
      holder !== undefined,
    );
    if (expiry !== undefined) this.#wakeAt(expiry);
    const wasFaulty = this.#faults.get(resource.id)?.fault !== undefined;
    const standing = this.#updateFault(now, resource.id, fault);
    const isBack = wasFaulty && fault === undefined && holder !== undefined;
    const outputs: AddressOutput[] = isBack ? [{ kind: "announce" }] : [];
    const { told, until } = verdict(
      now,
      standing,
      resource,
      holder !== undefined,
      graceMs?.(resource.id),
    );
    if (until !== undefined) this.#wakeAt(until);
    const before = standing.told;
    const text = told === undefined ? undefined : interfaceFaultText(told);
    if (text === before) return outputs;
    standing.told = text;
    return [...outputs, attribute(resource.id, text), changeNote(resource, told, before)];
  }

  #updateFault(now: Instant, id: string, fault: InterfaceFault | undefined): FaultState {
    const known = this.#faults.get(id);
    if (known === undefined) {
      // The first report after startup needs no delay, because nothing relies on this node yet.
      const never = Number.NEGATIVE_INFINITY;
      const none = { last: undefined, told: undefined, flaps: 0, returnedAt: never };
      const standing = { fault, since: never, ...none };
      this.#faults.set(id, standing);
      return standing;
    }
    if (known.fault === fault || JSON.stringify(known.fault) === JSON.stringify(fault))
      return known;
    if (known.fault === undefined) {
      known.flaps = now - known.returnedAt < FLAP_MS ? known.flaps + 1 : 0;
    }
    if (fault === undefined) known.returnedAt = now;
    known.last = known.fault;
    known.fault = fault;
    known.since = now;
    return known;
  }

  #lookForMissing(now: Instant, { state, active, resources }: AddressFacts): AddressOutput[] {
    const byId = new Map(resources.map((each) => [each.id, each]));
    // One start restores all addresses of a resource.
    const restored = new Set<string>();
    return active.flatMap((each) => {
      const { resource, address, isChanging } = each;
      const key = keyOf(each);
      if (isChanging) {
        // The location is unknown after the operation: even a failed stop may have removed the address.
        this.#places.delete(key);
        return [];
      }
      const defined = byId.get(resourceIdOf(resource));
      const nic = defined?.hasVirtualMac ? undefined : defined?.nic;
      const place = placesOf(state, address, nic).find(
        ({ interface: name }) => nic === undefined || name === nic,
      )?.interface;
      if (place !== undefined) {
        this.#places.set(key, place);
        this.#missing.delete(key);
        return [];
      }
      // If the address was never seen, its agent puts it somewhere that is not watched.
      const was = this.#places.get(key);
      if (was === undefined || defined?.isManaged !== true) return [];
      const fault = this.#faults.get(defined.id)?.fault;
      if (fault?.code === "missing" || fault?.code === "no-route") return [];
      const due = this.#missing.get(key);
      if (each.isRestoring && due !== undefined) {
        // The pause begins when the agent ends, because its effect is observed slightly later.
        this.#missing.set(key, { ...due, retryAt: now + due.pause });
        this.#wakeAt(now + due.pause);
        return [];
      }
      if (due !== undefined && now < due.retryAt) {
        this.#wakeAt(due.retryAt);
        return [];
      }
      const next = later(now, due);
      this.#missing.set(key, next);
      this.#wakeAt(next.retryAt);
      if (restored.has(resource)) return [];
      restored.add(resource);
      return [{ kind: "restore", resource, address }];
    });
  }

  #lookForRoutes(now: Instant): AddressOutput[] {
    const isWanted = [...this.#faults.values()].some(({ fault }) => fault?.code === "no-route");
    if (!isWanted) this.#routes = undefined;
    else if (this.#routes === undefined || now >= this.#routes.retryAt) {
      const isFirst = this.#routes === undefined;
      this.#routes = later(now, this.#routes);
      this.#wakeAt(this.#routes.retryAt);
      return isFirst ? [] : [{ kind: "read-routes" }];
    } else this.#wakeAt(this.#routes.retryAt);
    return [];
  }
}

function later(now: Instant, before: Missing | undefined): Missing {
  const pause = before === undefined ? PAUSE_MS : Math.min(2 * before.pause, PAUSE_MAX_MS);
  return { retryAt: now + pause, pause };
}

/** The fault to report now, and the time at which that changes without further events. */
function verdict(
  now: Instant,
  { fault, last, since, told, flaps }: FaultState,
  { hasCompany }: AddressResource,
  isHolder: boolean,
  graceMs: Millis = 0,
): { readonly told: InterfaceFault | undefined; readonly until?: Instant } {
  const said = readInterfaceFault(told);
  if (fault !== undefined) {
    const heardAt = since + Math.max(graceMs, hasCompany ? LOSS_WITH_COMPANY_MS : LOSS_MS);
    const isEarly = isHolder && said === undefined && now < heardAt;
    return isEarly ? { told: undefined, until: heardAt } : { told: fault };
  }
  // Only a lost carrier needs the delay: it is the one fault with which the holder keeps the address.
  if (isHolder || last?.code !== "no-carrier") return { told: undefined };
  const backAt = since + (hasCompany ? RETURN_WITH_COMPANY_MS : RETURN_MS);
  if (said?.code === "no-carrier" && now < backAt) return { told: said, until: backAt };
  const steadyAt = since + Math.min(UNSTEADY_MS * 2 ** flaps, UNSTEADY_MAX_MS);
  if (flaps === 0 || now >= steadyAt) return { told: undefined };
  return { told: { ...last, code: "unsteady" }, until: steadyAt };
}

function attribute(id: string, value: string | undefined): AddressOutput {
  return { kind: "attribute", name: interfaceFaultName(id), value };
}

function changeNote(
  { id, address }: AddressResource,
  fault: InterfaceFault | undefined,
  before: string | undefined,
): Note {
  const fields = { resource: id, address, ...(fault ?? { before }) };
  if (fault === undefined) {
    return note("info", "interface-usable", `${id}: ${address} can be served here again`, fields);
  }
  const message = `${id}: ${address} cannot be served here: ${interfaceFaultWords(fault)}`;
  return note("warn", "interface-fault", message, fields);
}

function keyOf({ resource, address }: ActiveAddress): string {
  return `${resource} ${address}`;
}
