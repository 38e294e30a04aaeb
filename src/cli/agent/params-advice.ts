import { checkForeignParams } from "../../config/checks/agent-param-checks.ts";
import { SourceText } from "../../config/yaml/source-text.ts";
import type { AgentMetaData } from "../../model/agents/agent-meta-data.ts";
import type { AgentName } from "../../model/definition/policy-definition.ts";
import type { CliContext } from "../common/cli-context.ts";

const NOWHERE = { start: 0, end: 0 };

/** Says on standard error what `config check` would say of parameters that were typed. */
export function adviseOnParams(
  context: CliContext,
  agent: AgentName,
  params: Readonly<Record<string, string>>,
  metaData: AgentMetaData,
): void {
  const written = Object.entries(params).map(
    ([name, text]) => [name, { text, span: NOWHERE, keySpan: NOWHERE }] as const,
  );
  const use = { id: agent.type, agent, isTemplate: false, span: NOWHERE, operations: [] };
  const uses = [{ ...use, params: new Map(written) }];
  for (const { message, hint } of checkForeignParams(uses, () => metaData, new SourceText(""))) {
    context.err(`warning: ${message}\n  hint: ${hint}\n`);
  }
}
