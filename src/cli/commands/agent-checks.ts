import { checkPresence } from "../../config/agent-presence-checks.ts";
import { inOrder } from "../../config/definition-report.ts";
import { checkForeignParams } from "../../config/foreign-params.ts";
import { checkNotify } from "../../config/notify-checks.ts";
import { SourceText } from "../../config/source-text.ts";
import { readAgentFacts } from "../../io/agent-facts.ts";
import { installedNames, isInstalled } from "../../io/agent-presence.ts";
import { advertisedTimeouts } from "../../lrm/advertised-timeouts.ts";
import type { AgentTimeouts } from "../../model/operation.ts";
import { isNode } from "./boot-checks.ts";
import type { CheckedSource } from "./definition-source.ts";

/**
 * Adds what the agents installed on this host know better, and which are missing. A definition with
 * errors is not worth their time.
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
    ...checkNotify(definition.policy, agentUses, metaDataOf, text),
  ];
  const timeouts = Object.fromEntries(
    [...facts].map(([name, metaData]) => [name, advertisedTimeouts(metaData)]),
  );
  return { ...source, timeouts, diagnostics: inOrder([...diagnostics, ...found]) };
}
