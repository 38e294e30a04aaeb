import type { Millis, WallTime } from "../../core/units.ts";
import { parseDuration } from "../../core/written-duration.ts";

/** A resource's pending return to a preferred node. */
export interface Failback {
  readonly node: string;
  /** The time since which that node has been continuously eligible. */
  readonly since: WallTime;
  /** When the resource goes back. */
  readonly at: WallTime;
}

/**
 * Parses how long a preferred node must be eligible before a resource returns to it: `always` (0),
 * `never` (infinite) or `after 5min`. Returns undefined for other text.
 */
export function failbackDelay(text: string): Millis | undefined {
  const [, word = "", span] = /^\s*(always|never|after\s+(\S.*))$/i.exec(text) ?? [];
  if (span !== undefined) return parseDuration(span);
  if (word === "") return undefined;
  return word.toLowerCase() === "always" ? 0 : Number.POSITIVE_INFINITY;
}
