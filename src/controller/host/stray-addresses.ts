import type { Instant, Millis } from "../../core/units.ts";
import { strayAddressName, strayAddressText } from "../../model/network/stray-address.ts";
import { addressKey, placesOf } from "./address-place.ts";
import type { AddressFacts, AddressOutput } from "./address-watch.ts";

/** An address that was taken down is seen for a moment longer; after this somebody else put it up. */
const LOOK_MS: Millis = 1_000;

/** What the cluster does about it has had its effect by then. */
const SETTLE_MS: Millis = 3_000;

interface Stray {
  readonly since: Instant;
  /** The cluster was asked to look whether the resource runs here. */
  isAsked: boolean;
}

/**
 * Finds addresses of the definition that are up here though the cluster does not run them here: somebody
 * set them, or they were left behind.
 *
 * 1. The cluster looks whether the resource runs here, and ends what is active twice.
 * 2. What stays all the same (its agent looks at another interface, or nobody manages it) an attribute of
 *    the node tells, and status shows it.
 */
export class StrayAddresses {
  readonly #strays = new Map<string, Stray>();
  readonly #told = new Map<string, string>();
  #next: Instant | undefined;

  nextDeadline(): Instant | undefined {
    return this.#next;
  }

  look(now: Instant, { state, resources, active }: AddressFacts): AddressOutput[] {
    // Undefined: it is too early to tell.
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
