import type { AttributeSet } from "./rule.ts";

/** Pacemaker's name for the set of cluster options with the highest precedence. */
export const MAIN_PROPERTIES = "cib-bootstrap-options";

/**
 * Sorts sets by precedence: the one named `first`, then the others by descending score. On a tie the later set wins,
 * so that a resource overrides its template.
 */
export function byPrecedence(
  sets: readonly AttributeSet[],
  first: string | undefined,
): readonly AttributeSet[] {
  if (sets.length < 2) return sets;
  const rank = (set: AttributeSet): number => (set.id === first ? Infinity : set.score);
  return sets.toReversed().sort((a, b) => (rank(a) === rank(b) ? 0 : rank(b) - rank(a)));
}
