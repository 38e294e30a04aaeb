import type { AttributeSet } from "./rule.ts";

/** Returns the value from the highest-scoring set that has no rule. */
export function plainValue(sets: readonly AttributeSet[], name: string): string | undefined {
  const plain = sets.filter((set) => set.rule === undefined && set.values.has(name));
  plain.sort((a, b) => b.score - a.score);
  return plain[0]?.values.get(name);
}
