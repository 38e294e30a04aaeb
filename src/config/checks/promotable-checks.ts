import type { AgentMetaData } from "../../model/agents/agent-meta-data.ts";
import { formatAgentName } from "../../model/agents/agent-name.ts";
import type { Diagnostic } from "../../model/definition/diagnostic.ts";
import { plainValue } from "../../model/definition/plain-value.ts";
import type {
  CloneDefinition,
  PolicyDefinition,
} from "../../model/definition/policy-definition.ts";
import type { AgentUse } from "../values/load-context.ts";
import { DefinitionReport } from "../yaml/definition-report.ts";
import type { SourceText } from "../yaml/source-text.ts";

/**
 * Warns of mistakes in promotable clones that would go unnoticed until a failover: an agent that
 * loses data, or a missing `notify`, without which replicas would not learn of a new primary.
 */
export function checkPromotables(
  { resources, resourceDefaults }: PolicyDefinition,
  uses: readonly AgentUse[],
  metaDataOf: (agent: string) => AgentMetaData | undefined,
  source: SourceText,
): Diagnostic[] {
  const report = new DefinitionReport(source);
  const byId = new Map(uses.map((use) => [use.id, use]));
  const isSet = (clone: CloneDefinition, name: string) =>
    [clone.meta, clone.child.meta, resourceDefaults]
      .map((sets) => plainValue(sets, name))
      .find((value) => value !== undefined) === "true";
  for (const clone of resources) {
    if (clone.kind !== "clone" || !isSet(clone, "promotable")) continue;
    const members = clone.child.kind === "group" ? clone.child.members : [clone.child];
    for (const { id } of members) {
      const use = byId.get(id);
      const agent = use?.agent ?? byId.get(use?.template ?? "")?.agent;
      if (use === undefined || agent === undefined) continue;
      const name = formatAgentName(agent);
      if (name === "ocf:heartbeat:redis") {
        const message = `${id} can lose all its data: ${name} promotes a crashed primary again, even if it is empty, and the replicas copy it`;
        const hint = "use ocf:paceline:redis; `paceline help redis` describes the change";
        report.warning("AGENT_LOSES_DATA", use.span, message, hint);
      }
      if (name === "ocf:heartbeat:mariadb" || name === "ocf:heartbeat:mysql") {
        const message = `a failover of ${id} can lose confirmed commits: ${name} may promote a replica that has not applied them`;
        const hint = "use `mysql: { address: … }`; `paceline help mysql` describes the change";
        report.warning("AGENT_LOSES_DATA", use.span, message, hint);
      }
      if (isSet(clone, "notify")) continue;
      if (metaDataOf(name)?.actions.some((action) => action.name === "notify") !== true) continue;
      const message = `${clone.id} does not notify its instances, but the agent ${name} needs to be notified of promotions`;
      report.warning("NOTIFY_MISSING", use.span, message, `${clone.id}: meta: { notify: true }`);
    }
  }
  return report.diagnostics();
}
