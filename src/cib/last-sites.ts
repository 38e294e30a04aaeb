import type { Cib } from "../model/cluster/cib.ts";
import { resourceIdOf } from "../model/definition/instance-id.ts";
import { type SitedNode, siteOf } from "../model/definition/node-sites.ts";
import type { Plan } from "../model/reports/plan.ts";
import { CLUSTER, recordOf } from "./record-access.ts";
import { RECORDS } from "./records.ts";

export function lastSites(cib: Cib): ReadonlyMap<string, string> {
  return recordOf(cib, RECORDS.lastSites, CLUSTER) ?? new Map();
}

/** The site of each primitive that is active, or promoted, in a plan's current state. A stopped one keeps its entry. */
export function currentSites(
  nodes: readonly SitedNode[],
  { placements }: Plan,
  before: ReadonlyMap<string, string> = new Map(),
): ReadonlyMap<string, string> {
  const sites = new Map<string, string>();
  for (const { resource, current } of placements) {
    const id = resourceIdOf(resource);
    const isHolder = current.nodes.length === 1 && (id === resource || current.role === "Promoted");
    const site = isHolder ? siteOf(nodes, current.nodes[0]!) : (sites.get(id) ?? before.get(id));
    if (site !== undefined) sites.set(id, site);
  }
  return sites;
}
