import type { AgentName } from "../definition/policy-definition.ts";

/** `ocf:paceline:vip`, as people write it. */
export function formatAgentName(agent: AgentName): string {
  const middle = agent.provider === undefined ? "" : `${agent.provider}:`;
  return `${agent.class}:${middle}${agent.type}`;
}
