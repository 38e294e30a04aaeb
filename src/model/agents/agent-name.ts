import type { AgentName } from "../definition/policy-definition.ts";

/** Formats a name such as `ocf:paceline:vip`. */
export function formatAgentName(agent: AgentName): string {
  const middle = agent.provider === undefined ? "" : `${agent.provider}:`;
  return `${agent.class}:${middle}${agent.type}`;
}

export function isSameAgent(a: AgentName, b: AgentName): boolean {
  return a.class === b.class && a.type === b.type && (a.provider ?? "") === (b.provider ?? "");
}
