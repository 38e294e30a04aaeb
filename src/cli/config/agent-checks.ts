import { checkForeignParams } from "../../config/checks/agent-param-checks.ts";
import { checkPresence } from "../../config/checks/agent-presence-checks.ts";
import { checkPromotables } from "../../config/checks/promotable-checks.ts";
import { inOrder } from "../../config/yaml/definition-report.ts";
import { SourceText } from "../../config/yaml/source-text.ts";
import { readAgentFacts } from "../../io/executor/agent-facts.ts";
import { installedNames, isInstalled } from "../../io/executor/agent-presence.ts";
import { advertisedTimeouts } from "../../lrm/advertised-timeouts.ts";
import type { AgentTimeouts } from "../../model/agents/operation.ts";
import type { CheckedSource } from "../common/definition-source.ts";
import { isNode } from "./boot-checks.ts";

/**
 * Adds diagnostics from the meta-data of the agents on this host, and reports missing agents. Skips
 * a definition that has errors.
 */
export async function checkWithAgents(
  source: CheckedSource,
): Promise<CheckedSource & { readonly timeouts?: AgentTimeouts }> {
  const { agentUses = [], definition, diagnostics } = source;
  if (definition === undefined) return source;
  const facts = await readAgentFacts(agentUses.flatMap(({ agent }) => agent ?? []));
  const text = new SourceText(source.text, source.file);
  const metaDataOf = (agent: string) => facts.get(agent);
  const host = { isNode: isNode(definition), isInstalled, names: installedNames };
  const found = [
    ...checkPresence(agentUses, host, text),
    ...checkForeignParams(agentUses, metaDataOf, text),
    ...checkPromotables(definition.policy, agentUses, metaDataOf, text),
  ];
  const timeouts = Object.fromEntries(
    [...facts].map(([name, metaData]) => [name, advertisedTimeouts(metaData)]),
  );
  return { ...source, timeouts, diagnostics: inOrder([...diagnostics, ...found]) };
}
