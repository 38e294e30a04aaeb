/** The built-in node attribute. The attributes `site` and `#site-name` keep their own meanings. */
export const SITE_ATTRIBUTE = "#site";

/** No node name contains a colon. */
const TARGET_PREFIX = "site:";

export interface SitedNode {
  readonly name: string;
  readonly site?: string | undefined;
}

/** The sites in the order of the definition; empty if it has none. */
export function sitesOf(nodes: readonly SitedNode[]): string[] {
  return [...new Set(nodes.flatMap(({ site }) => site ?? []))];
}

export function nodesAt(nodes: readonly SitedNode[], site: string): string[] {
  return nodes.flatMap((node) => (node.site === site ? node.name : []));
}

export function siteOf(nodes: readonly SitedNode[], name: string): string | undefined {
  return nodes.find((node) => node.name === name)?.site;
}

/** The target of an override for all nodes of a site. One override moves each resource only once. */
export function siteTarget(site: string): string {
  return TARGET_PREFIX + site;
}

export function targetedSite(target: string): string | undefined {
  return target.startsWith(TARGET_PREFIX) ? target.slice(TARGET_PREFIX.length) : undefined;
}

/** Whether the target of an override is this node or its site. */
export function isTargeted(target: string, { name, site }: SitedNode): boolean {
  return target === name || (site !== undefined && target === siteTarget(site));
}
