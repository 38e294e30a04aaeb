import { clusterAttribute } from "../../cib/block-records.ts";
import { currentSites, formatSites, LAST_SITES_RECORD, lastSites } from "../../cib/last-sites.ts";
import type { Plan } from "../../model/reports/plan.ts";
import { isDc } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { Coordinator } from "./coordinator.ts";

/** Records the site of each resource, so that it is recovered there after the loss of its node. */
export class SiteMemory {
  /** Each plan is tried once, so that a refusal causes no loop. */
  #seen: Plan | undefined;

  /** To be called after every step. */
  reconcile(node: ThisNode, { plan, settled }: Coordinator): void {
    if (!isDc(node) || !settled || plan === undefined || plan === this.#seen) return;
    this.#seen = plan;
    const { nodes } = node.definition;
    const hasSites = nodes[0]?.site !== undefined;
    const value = hasSites
      ? formatSites(currentSites(nodes, plan, lastSites(node.cib)))
      : undefined;
    if (value === clusterAttribute(node.cib, LAST_SITES_RECORD)) return;
    const change = { name: LAST_SITES_RECORD, ...(value !== undefined && { value }) };
    node.events.propose({ kind: "set-attribute", ...change }, () => undefined);
  }
}
