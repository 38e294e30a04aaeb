import { currentSites, lastSites } from "../../cib/last-sites.ts";
import { CLUSTER, isRecorded } from "../../cib/record-access.ts";
import { RECORDS } from "../../cib/records.ts";
import type { Plan } from "../../model/reports/plan.ts";
import { isDc } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { Coordinator } from "./coordinator.ts";

/** Records the site of each resource, so that it is recovered there after the loss of its node. */
export class SiteMemory {
  readonly #node: ThisNode;
  readonly #coordinator: Coordinator;
  /** Each plan is tried once, so that a refusal causes no loop. */
  #seen: Plan | undefined;

  constructor(node: ThisNode, coordinator: Coordinator) {
    this.#node = node;
    this.#coordinator = coordinator;
  }

  reconcile(): void {
    const node = this.#node;
    const { plan, settled } = this.#coordinator;
    if (!isDc(node) || !settled || plan === undefined || plan === this.#seen) return;
    this.#seen = plan;
    const { nodes } = node.definition;
    const hasSites = nodes[0]?.site !== undefined;
    const sites = hasSites ? currentSites(nodes, plan, lastSites(node.cib)) : undefined;
    if (!isRecorded(node.cib, RECORDS.lastSites, CLUSTER, sites))
      node.records.propose(RECORDS.lastSites, CLUSTER, sites);
  }
}
