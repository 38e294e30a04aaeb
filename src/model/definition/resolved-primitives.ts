import { type AgentName, type PolicyDefinition, primitivesIn } from "./policy-definition.ts";
import type { AttributeSet } from "./rule.ts";

/** A primitive with the agent and the parameters of its template. */
export interface ResolvedPrimitive {
  readonly id: string;
  /** The outermost resource that contains it, or its own id. */
  readonly top: string;
  readonly agent: AgentName;
  readonly params: readonly AttributeSet[];
}

export function resolvedPrimitives({
  resources,
  templates,
}: PolicyDefinition): ResolvedPrimitive[] {
  return resources.flatMap((top) =>
    primitivesIn(top).flatMap((resource) => {
      const template = templates.find(({ id }) => id === resource.template);
      const agent = resource.agent ?? template?.agent;
      const params = [...resource.params, ...(template?.params ?? [])];
      return agent === undefined ? [] : { id: resource.id, top: top.id, agent, params };
    }),
  );
}
