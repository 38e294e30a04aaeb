import type { Instant, Millis } from "../../core/units.ts";
import type { InterfaceFault } from "../../model/network/interface-fault.ts";
import type { NetworkState } from "../../model/network/network-state.ts";
import type { AddressResource } from "../../policy/address-resources.ts";

const REMEMBERED_MS: Millis = 5 * 60_000;

interface LostCarrier {
  readonly fault: InterfaceFault;
  /** The interfaces that had no carrier at the time; the underlying device is among them. */
  readonly dead: readonly string[];
  until?: Instant;
}

/**
 * Judges interfaces that an earlier resource creates. Such an interface exists only where that resource runs, so its
 * state counts only on the holder. If it lost its carrier there, the fault outlives the interface until a carrier
 * returns, or for five minutes; otherwise the resources would move straight back.
 */
export class MadeInterfaces {
  /** The addresses whose interface has been missing here, and thus is not permanent. */
  readonly #made = new Set<string>();
  readonly #lost = new Map<string, LostCarrier>();

  /** Returns the fault that counts against this node, given the one that the kernel shows, and when it expires. */
  judge(
    now: Instant,
    { interfaces }: NetworkState,
    { id, followsInterfaceMaker }: AddressResource,
    fault: InterfaceFault | undefined,
    isHolder: boolean,
  ): { readonly fault: InterfaceFault | undefined; readonly until?: Instant } {
    if (!followsInterfaceMaker) return { fault };
    if (fault?.code === "missing" || fault?.code === "no-route") this.#made.add(id);
    if (isHolder && fault?.code === "no-carrier") {
      const dead = interfaces.filter((each) => !each.hasCarrier).map(({ name }) => name);
      this.#lost.set(id, { fault, dead });
    }
    const lost = this.#lost.get(id);
    if (lost !== undefined) {
      if (!isHolder) lost.until ??= now + REMEMBERED_MS;
      const isBack = interfaces.some(
        ({ name, hasCarrier }) => hasCarrier && lost.dead.includes(name),
      );
      if (isBack || now >= (lost.until ?? Number.POSITIVE_INFINITY)) this.#lost.delete(id);
    }
    if (isHolder || !this.#made.has(id)) return { fault };
    return this.#lost.get(id) ?? { fault: undefined };
  }
}
