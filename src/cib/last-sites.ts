import type { Cib } from "../model/cluster/cib.ts";
import { resourceIdOf } from "../model/definition/instance-id.ts";
import { type SitedNode, siteOf } from "../model/definition/node-sites.ts";
import type { Plan } from "../model/reports/plan.ts";
import { clusterAttribute } from "./block-records.ts";

/** A cluster attribute, `PRIMITIVE=SITE …`. A node's history is lost with it, and it may have been the DC. */
export const LAST_SITES_RECORD = "#last-sites";

export function lastSites(cib: Cib): ReadonlyMap<string, string> {
  const pairs = (clusterAttribute(cib, LAST_SITES_RECORD) ?? "").matchAll(/(\S+)=(\S+)/g);
  return new Map([...pairs].map(([, id, site]) => [id!, site!]));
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

export function formatSites(sites: ReadonlyMap<string, string>): string | undefined {
  const pairs = [...sites].map((pair) => pair.join("="));
  return pairs.length === 0 ? undefined : pairs.sort().join(" ");
}
