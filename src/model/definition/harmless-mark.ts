import { parseBoolean } from "../../core/written-boolean.ts";
import { plainValue } from "./plain-value.ts";
import type {
  AgentName,
  PolicyDefinition,
  PrimitiveDefinition,
  ResourceDefinition,
} from "./policy-definition.ts";

/** The value of `harmless-twice` that a primitive has or inherits. `top` is its outermost resource. */
export function harmlessMark(
  policy: Pick<PolicyDefinition, "templates" | "resourceDefaults">,
  top: ResourceDefinition,
  primitive: PrimitiveDefinition,
): boolean | undefined {
  const template = policy.templates.find(({ id }) => id === primitive.template);
  const parent = top.kind === "clone" ? top.child : top;
  return [primitive.meta, template?.meta ?? [], parent.meta, top.meta, policy.resourceDefaults]
    .map((sets) => parseBoolean(plainValue(sets, "harmless-twice")))
    .find((value) => value !== undefined);
}

/** OCF agents that configure an address on the host itself, unlike provider and DNS addresses. */
const LOCAL_ADDRESS_AGENTS = ["vip", "IPaddr", "IPaddr2", "IPv6addr", "IPsrcaddr", "VIPArip"];

export function isHostAddress(agent: AgentName | undefined): boolean {
  return agent?.class === "ocf" && LOCAL_ADDRESS_AGENTS.includes(agent.type);
}
