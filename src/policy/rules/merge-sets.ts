import type { AttributeSet } from "../../model/definition/rule.ts";
import { byPrecedence } from "../../model/definition/set-order.ts";
import { evaluateRule, type RuleInput } from "./evaluate.ts";

/**
 * Merges attribute sets into a map, skipping those whose rule does not match. The first value for a
 * name wins, and existing entries are kept.
 */
export function mergeSets(
  into: Map<string, string>,
  sets: readonly AttributeSet[],
  input: RuleInput,
  first?: string,
): void {
  for (const set of byPrecedence(sets, first)) {
    if (set.rule === undefined || evaluateRule(set.rule, input)) mergeValues(into, set);
  }
}

/** Merges one set, whatever its rule. */
export function mergeValues(into: Map<string, string>, { values }: AttributeSet): void {
  for (const [name, value] of values) {
    if (!into.has(name) && !/^#default$/i.test(value)) into.set(name, value);
  }
}
