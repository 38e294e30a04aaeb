// biome-ignore-all lint/suspicious/noThenProperty: the key of an order constraint
import { PROVIDER_ADDRESS } from "../../model/definition/provider-address.ts";
import type { LoadContext } from "../values/load-context.ts";
import { MapFields } from "../values/map-fields.ts";
import { quote, readItems, readMap } from "../values/value-readers.ts";
import {
  entryOf,
  generatedEntry,
  generatedMap,
  generatedValue,
  type Plain,
  withEntries,
} from "../yaml/tree-building.ts";
import type { YamlEntry, YamlMap, YamlValue } from "../yaml/yaml-tree.ts";
import {
  checkSiteEntries,
  paramSets,
  providerParams,
  type WrittenNode,
  writtenNodes,
} from "./database-addresses-form.ts";
import { type DatabaseEngine, engineOf, NODE_LISTS, paramName } from "./database-engines.ts";

/*
 * Expands `NAME: { ENGINE: … }` into the promotable clone NAME, its primitive NAME-server, the addresses NAME-ip,
 * NAME-read-ip and NAME-provider, and their constraints. Stored definitions are expanded whenever they are loaded, so a change
 * here changes running clusters.
 */

const CLONE_KEYS = ["description", "prefer", "requires", "failback", "notify"];
/** Outweighs any usual stickiness, so that the read address leaves the primary when a replica is usable. */
const REPLICA_SCORE = "500000";
const META = { promotable: "true", notify: "true", "failure-timeout": "60s" };

/** A provider that fails is tried again, and does not move the primary. */
const PROVIDER_META = { critical: "false", "failure-timeout": "10s" };

interface Settings {
  /** The parameters of the server, and of each address. An address without any is left out. */
  readonly params: YamlEntry[];
  readonly address: YamlEntry[];
  readonly readAddress: YamlEntry[];
  readonly provider?: YamlEntry | undefined;
  readonly nodes: readonly string[];
}

interface Expansion {
  readonly resources: readonly YamlEntry[];
  readonly constraints?: YamlMap;
}

/** Returns the definition with every short form replaced by its long form. */
export function expandDatabases(context: LoadContext, root: YamlMap): YamlMap {
  const section = entryOf(root, "resources");
  if (section?.value.kind !== "map") return root;
  const written = section.value;
  const parts = written.entries.map((entry) => expand(context, entry, written, writtenNodes(root)));
  const value = { ...written, entries: parts.flatMap(({ resources }) => resources) };
  return parts
    .flatMap(({ constraints }) => constraints ?? [])
    .reduce(withConstraints, withEntries(root, [{ ...section, value }]));
}

function expand(
  context: LoadContext,
  entry: YamlEntry,
  all: YamlMap,
  full: readonly WrittenNode[],
): Expansion {
  const { key: id, keySpan: span, value } = entry;
  const engine = engineIn(value);
  if (value.kind !== "map" || engine === undefined) return { resources: [entry] };
  const fields = new MapFields(context, value, `resource ${id}`, span);
  const settings = readSettings(context, engine, fields.entry(engine.name)!, id);
  const { params, address, readAddress, provider, nodes } = settings;
  const data = full.filter(({ name }) => nodes.length === 0 || nodes.includes(name));
  const map = (plain: Record<string, Plain>, ...more: YamlEntry[]) =>
    withEntries(generatedMap(plain, span), more);
  const overridden = (key: string, defaults: Record<string, Plain>) => {
    const own = fields.value(key);
    const given = own && readMap(context, own, `${key} of ${id}`, `${key}: { NAME: … }`);
    return generatedEntry(key, map(defaults, ...(given?.entries ?? [])), span);
  };
  const primitive = (
    name: string,
    agent: string,
    given: YamlValue | undefined,
    ...more: YamlEntry[]
  ) => {
    const own = given === undefined ? [] : [generatedEntry("params", given, span)];
    return generatedEntry(`${id}-${name}`, map({ agent }, ...own, ...more), span);
  };
  checkSiteEntries(context, [...address, ...readAddress], data, id);
  const sets = (given: YamlEntry[]) =>
    given.length === 0 ? undefined : paramSets(given, { data, all: full }, span);
  const vip = (name: string, given: YamlEntry[]) =>
    given.length === 0 ? [] : [primitive(name, "vip", sets(given))];
  const follower = (given: YamlEntry) =>
    primitive(
      "provider",
      PROVIDER_ADDRESS,
      providerParams(
        context,
        given,
        address.find(({ key }) => key === "ip"),
        data,
        id,
      ),
      generatedEntry("meta", map(PROVIDER_META), span),
    );
  const meta = nodes.length === 0 ? META : { ...META, "clone-max": String(nodes.length) };
  const common = CLONE_KEYS.flatMap((key) => fields.entry(key) ?? []);
  const clone = map({ clone: `${id}-server` }, overridden("meta", meta), ...common);
  const operations = overridden("operations", engine.operations);
  const parts = [
    primitive("server", `ocf:paceline:${engine.name}`, sets(params), operations),
    ...vip("ip", address),
    ...vip("read-ip", readAddress),
    ...(provider === undefined ? [] : [follower(provider)]),
  ].filter(({ key }) => isFree(context, all, key, id));
  fields.finish((key) =>
    [...engine.settings, "address", "nic", PROVIDER_ADDRESS].includes(key)
      ? `${engine.name}: { ${key}: … }`
      : undefined,
  );
  const constraints = map(constraintsOf(id, settings));
  return { resources: [{ ...entry, value: clone }, ...parts], constraints };
}

/** Returns the engines whose short forms the definition uses, and `provider-address` if one has that key. */
export function shortFormsIn(root: YamlMap): string[] {
  const section = entryOf(root, "resources")?.value;
  const entries = section?.kind === "map" ? section.entries : [];
  const names = entries.flatMap(({ value }) => {
    const name = engineIn(value)?.name;
    if (name === undefined) return [];
    return entryOf(entryOf(value, name)?.value, PROVIDER_ADDRESS) ? [name, PROVIDER_ADDRESS] : name;
  });
  return [...new Set(names)];
}

function engineIn(value: YamlValue): DatabaseEngine | undefined {
  return value.kind === "map" ? engineOf(value.entries.map(({ key }) => key)) : undefined;
}

function readSettings(
  context: LoadContext,
  { name, settings, misplaced }: DatabaseEngine,
  { value, keySpan }: YamlEntry,
  id: string,
): Settings {
  const label = `${name} of ${id}`;
  const map = readMap(context, value, label, `${name}: { address: 10.0.0.100/24 }`);
  if (map === undefined) return { params: [], address: [], readAddress: [], nodes: [] };
  const fields = new MapFields(context, map, label, keySpan);
  const renamed = (from: string, key: string): YamlEntry[] => {
    const entry = fields.entry(from);
    return entry === undefined ? [] : [{ ...entry, key }];
  };
  const namesIn = (key: string): string[] =>
    (fields.words(key) ?? []).flatMap(({ text }) => text.split(/[\s,]+/));
  const ip = renamed("address", "ip");
  const nic = renamed("nic", "nic");
  const params = settings.flatMap((key) =>
    renamed(key, paramName(key)).map((entry) =>
      NODE_LISTS.includes(key)
        ? { ...entry, value: generatedValue(namesIn(key).join(" "), entry.value.span) }
        : entry,
    ),
  );
  const readIp = settings.includes("read-address") ? renamed("read-address", "ip") : [];
  const provider = fields.entry(PROVIDER_ADDRESS);
  fields.finish((key) => misplaced.get(key));
  return {
    params,
    provider,
    // A `nic` without any address is reported as an address without `ip`.
    address: ip.length === 0 && readIp.length > 0 ? [] : [...ip, ...nic],
    readAddress: readIp.length === 0 ? [] : [...readIp, ...nic],
    nodes: namesIn("nodes"),
  };
}

function isFree(context: LoadContext, all: YamlMap, name: string, owner: string): boolean {
  const other = entryOf(all, name);
  if (other === undefined) return true;
  const message = `the name ${quote(name)} is needed for a part of the database ${owner}`;
  context.report.error("DUPLICATE_ID", other.keySpan, message, "give this resource another name");
  return false;
}

function constraintsOf(
  id: string,
  { address, readAddress, provider, nodes }: Settings,
): Record<string, Plain> {
  const elsewhere = nodes.map((name) => `#uname ne ${name}`).join(" and ");
  const readable = `paceline-readable-${id}-server`;
  const location = [
    ...(nodes.length === 0 ? [] : [{ resource: id, rule: elsewhere, score: "-INFINITY" }]),
    ...(readAddress.length === 0
      ? []
      : [
          { resource: `${id}-read-ip`, rule: `not_defined ${readable}`, score: "-INFINITY" },
          { resource: `${id}-read-ip`, rule: `${readable} eq replica`, score: REPLICA_SCORE },
        ]),
  ];
  const hasIp = address.length > 0;
  const colocation: Plain[] = [];
  const order: Plain[] = [];
  if (hasIp) {
    colocation.push({ resource: `${id}-ip`, with: `${id}:Promoted` });
    order.push(
      { first: `${id}:promote`, then: `${id}-ip:start`, symmetrical: "false" },
      // Clients keep working during the checkpoint, and then see their connections close.
      { first: `${id}:demote`, then: `${id}-ip:stop`, symmetrical: "false", kind: "Optional" },
    );
  }
  if (provider !== undefined) {
    colocation.push({ resource: `${id}-provider`, with: hasIp ? `${id}-ip` : `${id}:Promoted` });
    const first = hasIp ? `${id}-ip:start` : `${id}:promote`;
    order.push({ first, then: `${id}-provider:start`, symmetrical: "false" });
  }
  return {
    ...(location.length > 0 && { location }),
    ...(order.length > 0 && { colocation, order }),
  };
}

/** Appends to the lists of `constraints`. A malformed section is left for its reader to report. */
function withConstraints(root: YamlMap, added: YamlMap): YamlMap {
  const section = entryOf(root, "constraints");
  if (section === undefined || readItems(section.value).length === 0) {
    return withEntries(root, [generatedEntry("constraints", added, added.span)]);
  }
  if (section.value.kind !== "map") return root;
  const lists = added.entries.map((entry): YamlEntry => {
    const own = entryOf(section.value, entry.key);
    if (own === undefined) return entry;
    const items = [...readItems(own.value), ...readItems(entry.value)];
    return { ...own, value: { kind: "list", items, span: own.value.span, weight: 1 } };
  });
  return withEntries(root, [{ ...section, value: withEntries(section.value, lists) }]);
}
