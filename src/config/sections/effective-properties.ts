import type { AttributeSet, Expression, Rule } from "../../model/definition/rule.ts";
import { byPrecedence, MAIN_PROPERTIES } from "../../model/definition/set-order.ts";
import { CLUSTER_OPTIONS } from "../values/cluster-options.ts";
import type { LoadContext } from "../values/load-context.ts";
import type { Span } from "../yaml/source-text.ts";

/**
 * Removes the values that another set always overrides, so that the planner and the controller cannot choose
 * differently. `spans` has the positions of each property in the order of the file.
 */
export function effectiveProperties(
  { report }: LoadContext,
  written: readonly AttributeSet[],
  spans: ReadonlyMap<string, readonly Span[]>,
): AttributeSet[] {
  const sets = written.map((set) => ({ ...set, values: new Map(set.values) }));
  for (const [name, places] of spans) {
    const having = sets.filter(({ values }) => values.has(name));
    const ranked = CLUSTER_OPTIONS.withoutRules?.includes(name)
      ? having.toSorted((a, b) => b.score - a.score)
      : byPrecedence(having, MAIN_PROPERTIES);
    const last = ranked.findIndex(({ rule }) => rule === undefined);
    for (const [index, set] of having.entries()) {
      if (last >= 0 && ranked.indexOf(set) > last) {
        set.values.delete(name);
        const message = `this value of ${name} has no effect: a set without a rule overrides it`;
        const hint = "remove one of them, or put this set first and give it the higher score";
        report.warning(set.rule ? "IGNORED_RULE" : "IGNORED_OPTION", places[index], message, hint);
      } else if (set.rule !== undefined && !isAboutDates(set.rule)) {
        const message = `the rule for ${name} tests a node, resource or operation, but a cluster option belongs to none`;
        report.warning("IGNORED_RULE", places[index], message, "use only date expressions here");
      }
    }
  }
  return sets;
}

function isAboutDates(condition: Rule | Expression): boolean {
  return "kind" in condition ? condition.kind === "date" : condition.conditions.every(isAboutDates);
}
