import { closest } from "../../core/suggestion.ts";
import { formatAgentName } from "../../model/agents/agent-name.ts";
import type { Diagnostic } from "../../model/definition/diagnostic.ts";
import type { AgentName } from "../../model/definition/policy-definition.ts";
import type { AgentUse } from "../values/load-context.ts";
import { DefinitionReport } from "../yaml/definition-report.ts";
import type { SourceText } from "../yaml/source-text.ts";

/** The agents installed on the host that runs the check. */
export interface HostAgents {
  /** True if this host is a cluster node, and therefore needs all agents. */
  readonly isNode: boolean;
  readonly isInstalled: (agent: AgentName) => boolean;
  /** The names of all OCF agents here. */
  readonly names: () => readonly string[];
}

/**
 * Warns of agents that are not installed. On a host outside the cluster, only likely typing errors
 * are reported.
 */
export function checkPresence(
  uses: readonly AgentUse[],
  host: HostAgents,
  source: SourceText,
): Diagnostic[] {
  const report = new DefinitionReport(source);
  const missing = new Map<string, { agent: AgentName; uses: AgentUse[] }>();
  for (const use of uses) {
    if (use.agent === undefined || use.agent.provider === "paceline") continue;
    const name = formatAgentName(use.agent);
    const known = missing.get(name);
    if (known !== undefined) known.uses.push(use);
    else if (!host.isInstalled(use.agent)) missing.set(name, { agent: use.agent, uses: [use] });
  }
  for (const [name, { agent, uses: users }] of missing) {
    const near = agent.class === "ocf" ? suggestAgent(agent, host.names()) : undefined;
    if (near === undefined && !host.isNode) continue;
    const label = agent.class === "stonith" ? agent.type : name;
    const message = `${label} is not installed on this host (${users.map(({ id }) => id).join(", ")})`;
    const hint = near === undefined ? installHint(agent) : `did you mean ${near}?`;
    report.warning("AGENT_MISSING", users[0]!.span, message, hint);
  }
  return report.diagnostics();
}

/** Suggests the same agent from another provider, or an agent with a similar name. */
export function suggestAgent(
  { provider, type }: AgentName,
  names: readonly string[],
): string | undefined {
  const elsewhere = names.find((name) => name.endsWith(`:${type}`));
  if (elsewhere !== undefined) return elsewhere;
  const prefix = `ocf:${provider}:`;
  const types = names.filter((name) => name.startsWith(prefix)).map((n) => n.slice(prefix.length));
  const near = closest(type, types);
  return near === undefined ? undefined : prefix + near;
}

export function installHint({ class: agentClass, provider }: AgentName): string {
  const where = "on every node that may run it";
  if (agentClass === "stonith") return `install the package fence-agents on every node`;
  if (provider === "heartbeat") return `install the package resource-agents ${where}`;
  return `install it ${where}`;
}
