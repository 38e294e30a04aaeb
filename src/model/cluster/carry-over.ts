import type { Rename } from "../definition/rename.ts";

/** The changes of stored state that take effect together with a definition. Releases before 0.4 ignore them. */
export interface CarryOver {
  /** Overrides follow these. Those that a new name had before are removed. */
  readonly renames: readonly Rename[];
  /** Each resource in `to` gets a copy of the override that stops `from`. */
  readonly stops: readonly NameChange[];
  /** Permanent attributes, including records. They all move at once, so names may be swapped. */
  readonly attributes: readonly NameChange[];
  /** Replaces the list in the CIB. */
  readonly forwards: readonly Forward[];
}

export interface NameChange {
  readonly from: string;
  readonly to: string;
}

/** An attribute's former name, which an instance uses until it has stopped under its own former name. */
export interface Forward extends NameChange {
  /** The former name of the resource. Defining it again ends the forwarding. */
  readonly resource: string;
}
