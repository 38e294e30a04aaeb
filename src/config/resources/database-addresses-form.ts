/* The parameters of a short form's addresses, which may differ by site, and of the provider's address that follows. */

import { SITE_ATTRIBUTE, sitesOf } from "../../model/definition/node-sites.ts";
import { PROVIDER_ADDRESS } from "../../model/definition/provider-address.ts";
import { listedAddresses } from "../../model/definition/vip-addresses.ts";
import { formatIp, parseIp } from "../../model/network/ip-literal.ts";
import type { LoadContext } from "../values/load-context.ts";
import { readMap } from "../values/value-readers.ts";
import type { Span } from "../yaml/source-text.ts";
import {
  entryOf,
  generatedEntry,
  generatedMap,
  generatedValue,
  withEntries,
} from "../yaml/tree-building.ts";
import type { YamlEntry, YamlMap, YamlValue } from "../yaml/yaml-tree.ts";

/** A data node as written. The section `nodes` is read only after the expansion. */
export interface WrittenNode {
  readonly name: string;
  readonly site: string | undefined;
}

/** The kinds whose target may be an address of the node. The others need the provider's id of each machine. */
const BY_ADDRESS = ["dns", "command"];

export function writtenNodes(root: YamlMap): WrittenNode[] {
  const section = entryOf(root, "nodes")?.value;
  return (section?.kind === "map" ? section.entries : []).flatMap(({ key: name, value }) =>
    textOf(entryOf(value, "role")) === "witness"
      ? []
      : { name, site: textOf(entryOf(value, "site")) },
  );
}

/** The keys of the agents' parameters that may have a value for each site. */
const BY_SITE = ["ip", "nic", "read_address"];

export interface WrittenNodes {
  readonly data: readonly WrittenNode[];
  readonly all: readonly WrittenNode[];
}

/** Parameters with a value by site become sets with a rule for each site. */
export function paramSets(
  given: readonly YamlEntry[],
  { data, all }: WrittenNodes,
  span: Span,
): YamlValue {
  const map = (entries: readonly YamlEntry[]): YamlMap =>
    withEntries(generatedMap({}, span), entries);
  const bySite = given.filter(({ key, value }) => BY_SITE.includes(key) && value.kind === "map");
  if (bySite.length === 0) return map(given);
  const setOf = (fields: Record<string, string>, values: readonly YamlEntry[]): YamlMap =>
    withEntries(generatedMap(fields, span), [generatedEntry("values", map(values), span)]);
  const valuesAt = (site?: string): YamlEntry[] =>
    bySite.flatMap((entry) => atSite(entry, site) ?? []);
  const sites = sitesOf(data);
  // The resource is probed at sites without a data node too, and a probe needs some value.
  const common = [
    ...given.filter((entry) => !bySite.includes(entry)),
    ...(sitesOf(all).length > sites.length ? valuesAt(sites[0]) : []),
  ];
  const items = [
    ...(common.length === 0 ? [] : [setOf({ score: "-1" }, common)]),
    ...sites.map((site) => setOf({ rule: `${SITE_ATTRIBUTE} string:eq ${site}` }, valuesAt(site))),
  ];
  return { kind: "list", items, span, weight: 1 };
}

/** A value by site needs an entry for each site with a data node. */
export function checkSiteEntries(
  context: LoadContext,
  given: readonly YamlEntry[],
  data: readonly WrittenNode[],
  label: string,
): void {
  for (const { key, value: map } of new Set(given)) {
    if (map.kind !== "map") continue;
    const by = `${key === "ip" ? "an address" : key} of ${label}`;
    for (const { key: name, keySpan: span } of map.entries)
      context.references.push({ kind: "site", name, span, by });
    const missing = sitesOf(data).find((site) => entryOf(map, site) === undefined);
    if (missing === undefined && map.entries.length > 0) continue;
    const message = `${by} has no entry${missing === undefined ? "" : ` for site ${missing}`}`;
    context.report.error("NO_SITE", map.span, message, "add one for each site with a data node");
  }
}

function atSite(entry: YamlEntry, site = ""): YamlEntry | undefined {
  if (entry.value.kind !== "map") return entry;
  const own = entryOf(entry.value, site);
  return own && { ...own, key: entry.key };
}

/** By default, each node's target is the first address that the primary has there. */
export function providerParams(
  context: LoadContext,
  { value }: YamlEntry,
  ip: YamlEntry | undefined,
  nodes: readonly WrittenNode[],
  label: string,
): YamlMap | undefined {
  const example = `${PROVIDER_ADDRESS}: { kind: dns, address: db.example.org, … }`;
  const map = readMap(context, value, `${PROVIDER_ADDRESS} of ${label}`, example);
  if (map === undefined || entryOf(map, "targets") !== undefined) return map;
  if (ip === undefined || !BY_ADDRESS.includes(textOf(entryOf(map, "kind")) ?? "")) return map;
  const targets = nodes.flatMap(({ name, site }) => {
    const written = atSite(ip, site)?.value;
    const first = written?.kind === "list" ? written.items[0] : written;
    const [address] = listedAddresses(first?.kind === "scalar" ? first.text : "");
    const parsed = parseIp(address?.replace(/\/.*/, "") ?? "");
    return parsed === undefined ? [] : `${name}=${formatIp(parsed)}`;
  });
  const { span } = map;
  return withEntries(map, [
    generatedEntry("targets", generatedValue(targets.join(" "), span), span),
  ]);
}

function textOf(entry: YamlEntry | undefined): string | undefined {
  return entry?.value.kind === "scalar" && !entry.value.isNull ? entry.value.text : undefined;
}
