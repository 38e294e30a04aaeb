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
  /** Of this node, transient; undefined: it goes. */
  | { readonly kind: "attribute"; readonly name: string; readonly value: string | undefined }
  /** Somebody has taken the address of this instance away: its agent is to put it up again. */
  | { readonly kind: "restore"; readonly resource: string; readonly address: string }
  /** The address is up here, and the cluster did not put it there. */
  | { readonly kind: "found"; readonly resource: string; readonly address: string }
  /** A link is back, and the neighbours may have learned of another place meanwhile. */
  | { readonly kind: "announce" }
  /** Routes change unnoticed, and one is missing. */
  | { readonly kind: "read-routes" }
  | Note;

/**
 * A switch that restarts takes the links of all nodes away, and gives them back, but not in the same
 * instant. So the node that has the address waits a little before it says that its link is gone, and
 * the others wait before they say that theirs is back: the address stays, unless another node is the
 * better place for longer than that. Addresses alone move easily; a database beside one does not.
 */
const LOSS_MS: Millis = 300;
const LOSS_WITH_COMPANY_MS: Millis = 500;
const RETURN_MS: Millis = 300;
const RETURN_WITH_COMPANY_MS: Millis = 2_000;

/**
 * A link that is lost again so soon after it came back is unsteady, each time for longer: addresses
 * must not fly to and fro.
 */
const FLAP_MS: Millis = 60_000;
const UNSTEADY_MS: Millis = 1_000;
const UNSTEADY_MAX_MS: Millis = 30_000;

/** Pauses between two tries to put an address up again, and between two looks for a route. */
const PAUSE_MS: Millis = 100;
const PAUSE_MAX_MS: Millis = 5_000;

interface Standing {
  fault: InterfaceFault | undefined;
  /** The fault before, where there is none now. */
  last: InterfaceFault | undefined;
  /** Since when the fault is what it is. */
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
 * 1. Where an address can't be served here (no interface for it, no link) an attribute of the node says
 *    so (model/network/interface-fault.ts): the policy engine looks for another node.
 * 2. Where an address that is active here has gone from its interface, it is put up again.
 */
export class AddressWatch {
  readonly #standings = new Map<string, Standing>();
  readonly #missing = new Map<string, Missing>();
  /** Where each address of an active instance was last seen. */
  readonly #places = new Map<string, string>();
  readonly #made = new MadeInterfaces();
  #routes: Missing | undefined;
  #next: Instant = Number.POSITIVE_INFINITY;

  nextDeadline(): Instant | undefined {
    return Number.isFinite(this.#next) ? this.#next : undefined;
  }

  /** Takes in how things are now; to be called again whenever that changes, and when it is due. */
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
    // One announcement is for all addresses.
    const announce = judged.find(({ kind }) => kind === "announce");
    outputs.push(...judged.filter((each) => each.kind !== "announce" || each === announce));
    outputs.push(...this.#lookForMissing(now, facts), ...this.#lookForRoutes(now));
    return outputs;
  }

  #wakeAt(at: Instant): void {
    this.#next = Math.min(this.#next, at);
  }

  /** What is no longer defined has no attribute; what is not active has no place. */
  #forget({ resources, active }: AddressFacts): AddressOutput[] {
    const known = new Set(active.map(keyOf));
    for (const table of [this.#places, this.#missing]) {
      for (const key of table.keys()) if (!known.has(key)) table.delete(key);
    }
    const defined = new Set(resources.map(({ id }) => id));
    const gone = [...this.#standings.keys()].filter((id) => !defined.has(id));
    return gone.flatMap((id) => {
      const { told } = this.#standings.get(id)!;
      this.#standings.delete(id);
      return told === undefined ? [] : [attribute(id, undefined)];
    });
  }

  /** `holder`: what is active of the resource here. */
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
    const wasFaulty = this.#standings.get(resource.id)?.fault !== undefined;
    const standing = this.#standing(now, resource.id, fault);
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

  #standing(now: Instant, id: string, fault: InterfaceFault | undefined): Standing {
    const known = this.#standings.get(id);
    if (known === undefined) {
      // The first word of a node that has just started: nobody relies on it yet.
      const never = Number.NEGATIVE_INFINITY;
      const none = { last: undefined, told: undefined, flaps: 0, returnedAt: never };
      const standing = { fault, since: never, ...none };
      this.#standings.set(id, standing);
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
    // One start puts all addresses of a resource up again.
    const restored = new Set<string>();
    return active.flatMap((each) => {
      const { resource, address, isChanging } = each;
      const key = keyOf(each);
      if (isChanging) {
        // Where it is afterwards remains to be seen: a stop that fails may have taken it away.
        this.#places.delete(key);
        return [];
      }
      const defined = byId.get(resourceIdOf(resource));
      const place = placesOf(state, address, defined?.nic).find(
        ({ interface: name }) => defined?.nic === undefined || name === defined.nic,
      )?.interface;
      if (place !== undefined) {
        this.#places.set(key, place);
        this.#missing.delete(key);
        return [];
      }
      // Never seen: its agent has other ideas of where it is.
      const was = this.#places.get(key);
      if (was === undefined || defined?.isManaged !== true) return [];
      const fault = this.#standings.get(defined.id)?.fault;
      if (fault?.code === "missing" || fault?.code === "no-route") return [];
      const due = this.#missing.get(key);
      if (each.isRestoring && due !== undefined) {
        // The pause begins when the agent has ended: what it did is seen a moment later.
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
    const isWanted = [...this.#standings.values()].some(({ fault }) => fault?.code === "no-route");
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

/** What the cluster is to hear of an interface now, and until when if nothing happens. */
function verdict(
  now: Instant,
  { fault, last, since, told, flaps }: Standing,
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
  // Of all faults only a lost carrier leaves the address somewhere, whoever has it.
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
