/*
 * The promise of availability during a fault (`guarantees.md`), as both the simulator and the drills judge it.
 */

/** The time within which service resumes, by the kind of fencing. */
export const RESUMES_MS = { device: 20_000, watchdog: 30_000, none: 20_000 };

/** The additional time if quorum returns through a boot: nodes that start wait this long before they fence. */
export const STARTUP_MS = 20_000;

/** The sets of present nodes that all reach each other, have a majority of `total` votes, and include a data node. */
export function majoritySides(
  present: readonly string[],
  layout: { total: number; witness: string | undefined; reach(a: string, b: string): boolean },
): string[][] {
  return Array.from({ length: 2 ** present.length }, (_, mask) =>
    present.filter((_name, index) => (mask >> index) & 1),
  ).filter(
    (side) =>
      2 * side.length > layout.total &&
      side.some((name) => name !== layout.witness) &&
      side.every((a) => side.every((b) => a === b || layout.reach(a, b))),
  );
}
