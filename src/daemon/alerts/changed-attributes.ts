import type { NodeBelief } from "../../controller/node.ts";
import { troubleAttribute } from "../../model/definition/alert-selection.ts";
import { isGraceAttribute } from "../../model/definition/grace-period.ts";

/** What is known of a node's attributes at one moment. */
export interface AttributeSight extends Pick<NodeBelief, "cib" | "isCibCurrent"> {
  readonly transient: Readonly<Record<string, string>>;
}

/**
 * Finds what has changed among one node's attributes, permanent or transient. A daemon that starts reads the permanent
 * ones from the cluster's log again, with all their earlier values: none of that is a change.
 */
export class ChangedAttributes {
  readonly #self: string;
  #last: AttributeSight | undefined;

  constructor(self: string) {
    this.#self = self;
  }

  /**
   * Names and new values since the last call; one that is gone has the empty value. Without a sight (no alert selects
   * attributes) the last one is forgotten.
   */
  take(sight: AttributeSight | undefined): (readonly [string, string])[] {
    const last = this.#last;
    this.#last = sight && { ...sight, transient: { ...sight.transient } };
    if (last === undefined || sight === undefined) return [];
    const before = this.#valuesIn(last.isCibCurrent ? last : { ...last, cib: sight.cib });
    const now = this.#valuesIn(sight);
    return [...new Set([...before.keys(), ...now.keys()])]
      .filter((name) => !isBookkeeping(name))
      .map((name) => [name, now.get(name) ?? ""] as const)
      .filter(([name, value]) => value !== (before.get(name) ?? ""));
  }

  #valuesIn({ cib, transient }: AttributeSight): ReadonlyMap<string, string> {
    const kept = (cib.attributes ?? []).flatMap(({ node, name, value }) =>
      node === this.#self ? [[name, value] as const] : [],
    );
    return new Map([...kept, ...Object.entries(transient)]);
  }
}

/** An alert about a failing alert would fail in turn, without end. */
function isBookkeeping(name: string): boolean {
  return isGraceAttribute(name) || name.startsWith(troubleAttribute(""));
}
