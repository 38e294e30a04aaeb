import type { AgentName, PolicyDefinition } from "./policy-definition.ts";
import { resolvedResources } from "./resolved-resources.ts";
import type { AttributeSet } from "./rule.ts";

/** A primitive with the agent and the parameters of its template. */
export interface ResolvedPrimitive {
  readonly id: string;
  /** The outermost resource that contains it, or its own id. */
  readonly top: string;
  readonly agent: AgentName;
  readonly params: readonly AttributeSet[];
}

export function resolvedPrimitives(policy: PolicyDefinition): ResolvedPrimitive[] {
  return [...resolvedResources(policy).values()].flatMap(
    ({ id, top, agent, written, template }) => {
      const params = [...written.params, ...(template?.params ?? [])];
      return agent === undefined ? [] : { id, top: top.id, agent, params };
    },
  );
}
