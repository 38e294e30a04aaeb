import type { Tick } from "../../core/machine.ts";
import type { Instant } from "../../core/units.ts";

/**
 * A piece of a node's logic that acts by itself. It gets what it reads through its constructor, keeps its state
 * private, and acts only through `ThisNode`. `part-table.ts` lists all parts.
 */
export interface Part {
  /** Compares its state with the facts, and queues events. It is called after every input; a second call changes nothing. */
  reconcile?(): void;
  /** Is called when the deadline of any part has come, before `reconcile`. */
  tick?(tick: Tick): void;
  /** When the part needs a step, even if no input arrives. */
  nextDeadline?(): Instant | undefined;
}
