import { sitesOf } from "../../model/definition/node-sites.ts";
import { canonicalIp, parseIp } from "../../model/network/ip-literal.ts";
import { SETTINGS } from "../../model/settings/setting-table.ts";
import type { LoadContext } from "../values/load-context.ts";
import type { MapFields } from "../values/map-fields.ts";
import { type NodeSource, readSiteName } from "./nodes-section.ts";

const KEY = "tie-breaker-site";

interface TieBreakers {
  readonly arbiter: string | undefined;
  readonly disk: string | undefined;
  readonly pingTargets: readonly string[];
}

/** The site may be one without nodes. */
export function readTieBreakerSite(
  context: LoadContext,
  fields: MapFields,
  nodes: readonly NodeSource[],
  { arbiter, disk, pingTargets }: TieBreakers,
): string | undefined {
  const written = readSiteName(context, fields.setting(SETTINGS.quorum, KEY), fields.value(KEY));
  const hasSites = sitesOf(nodes.map(({ policy }) => policy)).length > 0;
  const hasTieBreaker = (arbiter ?? disk ?? pingTargets[0]) !== undefined;
  if (written !== undefined && !(hasSites && hasTieBreaker)) {
    const missing = hasSites ? "there is no arbiter, disk or ping target" : "no node has a site";
    const message = `${KEY} has no effect, because ${missing}`;
    context.report.error("NO_SITE", fields.value(KEY)?.span, message, "remove it");
  }
  if (written !== undefined || !hasSites || !hasTieBreaker) return written;
  const hosts = arbiter === undefined ? pingTargets : [arbiter.replace(/^\[|\]?:\d+$/g, "")];
  const [site, ...others] = new Set(hosts.map((host) => siteOfAddress(nodes, host)));
  if (site !== undefined && others.length === 0) return site;
  context.report.warning(
    "NO_SITE",
    fields.span,
    "the site of the tie-breaker is not known; forecasts assume that it survives the loss of any site",
    `add ${KEY}: NAME, which may be a site without nodes`,
  );
  return undefined;
}

function siteOfAddress(nodes: readonly NodeSource[], address: string): string | undefined {
  const wanted = parseIp(address);
  return nodes.find(({ addresses }) =>
    addresses.some(({ ip }) => wanted !== undefined && canonicalIp(ip) === canonicalIp(wanted)),
  )?.policy.site;
}
