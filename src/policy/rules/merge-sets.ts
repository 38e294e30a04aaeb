import type { AttributeSet } from "../../model/definition/rule.ts";
import { evaluateRule, type RuleInput } from "./evaluate.ts";

/**
 * Merges attribute sets into a map, skipping those whose rule does not match. The first value for a
 * name wins, and existing entries are kept. The set named `first` comes first (Pacemaker's
 * cib-bootstrap-options), then the others by descending score. On a tie the later set wins, so that
 * a resource overrides its template.
 */
export function mergeSets(
  into: Map<string, string>,
  sets: readonly AttributeSet[],
  input: RuleInput,
  first?: string,
): void {
  for (const set of inOrder(sets, first)) {
    if (set.rule !== undefined && !evaluateRule(set.rule, input)) continue;
    for (const [name, value] of set.values) {
      if (!into.has(name) && !/^#default$/i.test(value)) into.set(name, value);
    }
  }
}

function inOrder(sets: readonly AttributeSet[], first: string | undefined) {
  if (sets.length < 2) return sets;
  const rank = (set: AttributeSet) => (set.id === first ? Infinity : set.score);
  return sets.toReversed().sort((a, b) => (rank(a) === rank(b) ? 0 : rank(b) - rank(a)));
}
