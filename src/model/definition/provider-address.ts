import type { AgentName } from "./policy-definition.ts";

export const PROVIDER_ADDRESS = "provider-address";

export const PROVIDER_KINDS = [
  "hetzner-floating",
  "hetzner-alias",
  "aws-elastic",
  "aws-private",
  "aws-route",
  "dns",
  "command",
] as const;

export function isProviderAddress(agent: AgentName | undefined): boolean {
  return agent?.provider === "paceline" && agent.type === PROVIDER_ADDRESS;
}
