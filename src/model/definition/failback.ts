import type { Millis, WallTime } from "../../core/units.ts";
import { parseDuration } from "../../core/written-duration.ts";

/** A resource that could go back to a better node, and how long it waits before it does. */
export interface Failback {
  /** The better node. */
  readonly node: string;
  /** Since when that node has been fit without interruption. */
  readonly since: WallTime;
  /** When the resource goes back. */
  readonly at: WallTime;
}

/**
 * How long a better node must have been fit before a resource goes back to it: `always` (0), `never` (infinite)
 * or `after 5min`. Undefined: the text is none of these.
 */
export function failbackDelay(text: string): Millis | undefined {
  const [, word = "", span] = /^\s*(always|never|after\s+(\S.*))$/i.exec(text) ?? [];
  if (span !== undefined) return parseDuration(span);
  if (word === "") return undefined;
  return word.toLowerCase() === "always" ? 0 : Number.POSITIVE_INFINITY;
}
