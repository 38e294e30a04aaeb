import type { Instant, Millis } from "../../core/units.ts";
import { strayAddressName, strayAddressText } from "../../model/network/stray-address.ts";
import { addressKey, placesOf } from "./address-place.ts";
import type { AddressFacts, AddressOutput } from "./address-watch.ts";

/** A removed address remains visible briefly. After this time, it must have been added outside the cluster. */
const LOOK_MS: Millis = 1_000;

/** The cluster's reaction has taken effect after this time. */
const SETTLE_MS: Millis = 3_000;

interface Stray {
  readonly since: Instant;
  /** Whether a probe of the resource was requested. */
  isAsked: boolean;
}

/**
 * Finds addresses of the definition that are up here although the cluster does not run them here, because they
 * were added manually or left behind.
 *
 * 1. The cluster probes the resource here, and resolves it if it is multiply active.
 * 2. If the address remains (its agent uses another interface, or it is unmanaged), a node attribute reports it
 *    for status.
 */
export class StrayAddresses {
  readonly #strays = new Map<string, Stray>();
  readonly #told = new Map<string, string>();
  #next: Instant | undefined;

  nextDeadline(): Instant | undefined {
    return this.#next;
  }

  look(now: Instant, { state, resources, active }: AddressFacts): AddressOutput[] {
    // The value is undefined while it is too early to report the address.
    const found = new Map<string, string | undefined>();
    const outputs: AddressOutput[] = [];
    this.#next = undefined;
    const ours = new Set(active.map(({ address }) => addressKey(address)));
    for (const { id, address: first, others = [], nic } of resources) {
      const strays = [first, ...others].filter((each) => !ours.has(addressKey(each)));
      const [place] = strays.flatMap((each) => placesOf(state, each, nic));
      if (place === undefined) continue;
      const address = place.address.split("/")[0]!;
      const stray = this.#strays.get(id) ?? { since: now, isAsked: false };
      this.#strays.set(id, stray);
      if (!stray.isAsked && now >= stray.since + LOOK_MS) {
        stray.isAsked = true;
        outputs.push({ kind: "found", resource: id, address });
      }
      const isDue = now >= stray.since + SETTLE_MS;
      if (!isDue) this.#wakeAt(stray.since + (stray.isAsked ? SETTLE_MS : LOOK_MS));
      found.set(id, isDue ? strayAddressText(place) : undefined);
    }
    for (const id of this.#strays.keys()) if (!found.has(id)) this.#strays.delete(id);
    return [...outputs, ...this.#changes(found)];
  }

  #wakeAt(at: Instant): void {
    this.#next = Math.min(at, this.#next ?? at);
  }

  #changes(found: ReadonlyMap<string, string | undefined>): AddressOutput[] {
    const ids = new Set([...this.#told.keys(), ...found.keys()]);
    return [...ids].flatMap((id) => {
      const text = found.get(id);
      if (text === this.#told.get(id)) return [];
      if (text === undefined) this.#told.delete(id);
      else this.#told.set(id, text);
      return [{ kind: "attribute", name: strayAddressName(id), value: text }];
    });
  }
}
