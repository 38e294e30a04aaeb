import type { Millis } from "../../core/units.ts";

export interface ClockVerdict {
  /** The clocks that differ from the majority by more than the limit. */
  readonly off: ReadonlyMap<string, Millis>;
  /** The other clocks that differ by more than a tenth of the limit. They cause only a warning. */
  readonly doubtful: ReadonlyMap<string, Millis>;
}

const NOBODY: ClockVerdict = { off: new Map(), doubtful: new Map() };

/**
 * Finds the wrong clocks. A clock is wrong only if a majority of all members agree, within the
 * limit of the median. Of two differing clocks neither is known to be right, and one wrong clock,
 * even the DC's, implicates no other. A `limit` of 0 disables the check.
 */
export function judgeClocks(
  offsets: ReadonlyMap<string, Millis>,
  members: number,
  limit: Millis,
): ClockVerdict {
  if (limit <= 0 || offsets.size < 2) return NOBODY;
  if (Math.max(...offsets.values()) - Math.min(...offsets.values()) <= limit / 10) return NOBODY;
  const sorted = [...offsets.values()].sort((a, b) => a - b);
  const median = sorted[Math.floor(sorted.length / 2)] as Millis;
  const apart = [...offsets].map(([name, offset]) => [name, offset - median] as const);
  const isOff = ([, ms]: readonly [string, Millis]) => Math.abs(ms) > limit;
  const agreed = apart.filter((each) => !isOff(each)).length * 2 > members;
  const off = agreed ? apart.filter(isOff) : [];
  const doubtful = apart.filter(
    (each) => Math.abs(each[1]) > limit / 10 && !(agreed && isOff(each)),
  );
  return { off: new Map(off), doubtful: new Map(doubtful) };
}
