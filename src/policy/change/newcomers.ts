import type { EarlierPolicy } from "../../model/definition/policy-definition.ts";
import { resembles } from "../../model/succession/resource-likeness.ts";
import { type ResourceTraits, resourceTraits } from "../../model/succession/resource-traits.ts";
import type { WorkingSet } from "../state/working-set.ts";
import type { Copy } from "./active-copies.ts";
import { configurationsIn, successorOf } from "./earlier-configurations.ts";

type Traits = ReadonlyMap<string, ResourceTraits>;

/** The primitives that were added, or given another agent or other parameters, since an earlier definition. */
export class Newcomers {
  readonly ids: readonly string[];
  /** Those of the edit that replaced that definition; none if removed resources are meant to keep running. */
  readonly ofSameEdit: readonly string[];
  readonly #ofSameEdit: ReadonlySet<string>;
  readonly #before: Traits;
  readonly #now: Traits;

  constructor(ws: WorkingSet, origin: EarlierPolicy) {
    const before = configurationsIn(origin.policy);
    const next = configurationsIn(successorOf(ws, origin));
    const now = configurationsIn(ws.definition);
    this.ids = [...now.keys()].filter(
      (id) => now.get(id)!.fingerprint !== before.get(id)?.fingerprint,
    );
    this.ofSameEdit = ws.options.stopOrphanResources
      ? this.ids.filter((id) => next.has(id) && !before.has(id))
      : [];
    this.#ofSameEdit = new Set(this.ofSameEdit);
    this.#before = resourceTraits(origin.policy);
    this.#now = resourceTraits(ws.definition);
  }

  hasNewName(id: string): boolean {
    return this.#before.get(id)?.kind !== "primitive";
  }

  /** The newcomers that may stand for the same thing as `leaver`. For a removed resource, `ofSameEdit` is omitted. */
  resembling({ id, fate }: Copy): string[] {
    const old = this.#before.get(id)!;
    const succeeds = (each: string): boolean =>
      resembles(old, this.#now.get(each)!, "shared-clue", { needsEvidence: true });
    const others = this.ids.filter((each) => each !== id);
    if (fate !== "removed") return others.filter(succeeds);
    // Instances are also renamed when a primitive becomes a unique clone, or ceases to be one.
    return [...others, id].filter(
      (each) => !this.#ofSameEdit.has(each) && (each === id || succeeds(each)),
    );
  }
}
