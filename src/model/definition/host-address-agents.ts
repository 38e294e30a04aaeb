import type { AgentName } from "./policy-definition.ts";

/** OCF agents that configure an address on the host itself, unlike provider and DNS addresses. */
const LOCAL_ADDRESS_AGENTS = ["vip", "IPaddr", "IPaddr2", "IPv6addr", "IPsrcaddr", "VIPArip"];

export function isHostAddress(agent: AgentName | undefined): boolean {
  return agent?.class === "ocf" && LOCAL_ADDRESS_AGENTS.includes(agent.type);
}
