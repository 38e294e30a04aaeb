import type { Cib } from "../../model/cluster/cib.ts";
import type { ResourceTraits } from "../../model/succession/resource-traits.ts";
import type { OwnedAttribute } from "./attribute-owners.ts";

/** The resources before and after an edit, and the state that is stored for them. */
export interface RenameFacts {
  readonly cib: Cib;
  readonly before: ReadonlyMap<string, ResourceTraits>;
  readonly after: ReadonlyMap<string, ResourceTraits>;
  /** The new id of each renamed resource. */
  readonly renamed: ReadonlyMap<string, string>;
  readonly owned: readonly OwnedAttribute[];
}
