import { hasTrait } from "../../cib/attribute-traits.ts";
import type { NodeBelief } from "../../controller/node.ts";

export interface AttributeSnapshot extends Pick<NodeBelief, "cib" | "isCibCurrent"> {
  readonly transient: Readonly<Record<string, string>>;
}

/**
 * Finds changes to one node's permanent and transient attributes. A starting daemon replays all earlier values of
 * the permanent ones from the replicated log; these do not count as changes.
 */
export class ChangedAttributes {
  readonly #self: string;
  #last: AttributeSnapshot | undefined;

  constructor(self: string) {
    this.#self = self;
  }

  /**
   * Returns the names and new values of the attributes that changed since the last call. A deleted attribute has
   * the empty value. Passing no snapshot (no alert selects attributes) discards the previous one.
   */
  take(snapshot: AttributeSnapshot | undefined): (readonly [string, string])[] {
    const last = this.#last;
    this.#last = snapshot && { ...snapshot, transient: { ...snapshot.transient } };
    if (last === undefined || snapshot === undefined) return [];
    const before = this.#valuesIn(last.isCibCurrent ? last : { ...last, cib: snapshot.cib });
    const now = this.#valuesIn(snapshot);
    return [...new Set([...before.keys(), ...now.keys()])]
      .map((name) => [name, now.get(name) ?? ""] as const)
      .filter(([name, value]) => value !== (before.get(name) ?? ""));
  }

  #valuesIn({ cib, transient }: AttributeSnapshot): ReadonlyMap<string, string> {
    const kept = (cib.attributes ?? []).flatMap(({ node, name, value }) =>
      node === this.#self && hasTrait("permanent", name, "alerts") ? [[name, value] as const] : [],
    );
    const own = Object.entries(transient).filter(([name]) => hasTrait("transient", name, "alerts"));
    return new Map([...kept, ...own]);
  }
}
