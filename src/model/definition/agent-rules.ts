import type { AgentName } from "./policy-definition.ts";
import type { ResourceExpression, Rule } from "./rule.ts";

export function matchesAgent(
  expression: ResourceExpression,
  agent: AgentName | undefined,
): boolean {
  return (
    (expression.class === undefined || expression.class === agent?.class) &&
    (expression.provider === undefined || expression.provider === agent?.provider) &&
    (expression.type === undefined || expression.type === agent?.type)
  );
}

/** Whether a rule holds for a resource with this agent; undefined if the agent alone does not decide that. */
export function holdsForAgent(rule: Rule, agent: AgentName | undefined): boolean | undefined {
  const results = rule.conditions.map((each) => {
    if (!("kind" in each)) return holdsForAgent(each, agent);
    return each.kind === "resource" ? matchesAgent(each, agent) : undefined;
  });
  const decisive = rule.booleanOp === "or";
  if (results.includes(decisive)) return decisive;
  return results.includes(undefined) ? undefined : !decisive;
}
