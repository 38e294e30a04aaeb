import type { RuleInput } from "../rules/evaluate.ts";
import type { WorkingSet } from "../state/working-set.ts";

/** Builds the context for evaluating rules: the current time and a callback to schedule a recheck. */
export function ruleInput(ws: WorkingSet, more: Partial<RuleInput> = {}): RuleInput {
  return {
    nowSeconds: ws.nowSeconds,
    timeZone: ws.timeZone,
    onChange: (seconds) => ws.recheckBy(seconds),
    ...more,
  };
}
