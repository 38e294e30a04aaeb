// biome-ignore-all lint/suspicious/noThenProperty: the key of an order constraint
import type { LoadContext } from "../values/load-context.ts";
import { MapFields } from "../values/map-fields.ts";
import { quote, readItems, readMap, type Word } from "../values/value-readers.ts";
import {
  entryOf,
  generatedEntry,
  generatedMap,
  generatedValue,
  type Plain,
  withEntries,
} from "../yaml/tree-building.ts";
import type { YamlEntry, YamlMap } from "../yaml/yaml-tree.ts";

/*
 * Expands `NAME: { postgresql: … }` into the promotable clone NAME, its primitive NAME-server, the address NAME-ip
 * and their constraints. Stored definitions are expanded whenever they are loaded, so a change here changes
 * running clusters.
 */

const EXAMPLE = "postgresql: { address: 10.0.0.100/24 }";

/** These are passed to the agent, with underscores for hyphens. */
const SETTINGS = [
  ...["durability", "without-replica", "max-retained-wal"],
  ...["data-directory", "bin-directory", "config-file", "user"],
];
const CLONE_KEYS = ["description", "prefer", "requires", "failback", "notify"];

const OPERATIONS = {
  monitor: [
    { interval: "1s", role: "Promoted", timeout: "60s" },
    { interval: "2s", role: "Unpromoted", timeout: "60s" },
  ],
  start: { timeout: "60s" },
  stop: { timeout: "120s" },
  promote: { timeout: "120s" },
  demote: { timeout: "120s" },
  notify: { timeout: "90s" },
};
const META = { promotable: "true", notify: "true", "failure-timeout": "60s" };

interface Expansion {
  readonly resources: readonly YamlEntry[];
  readonly constraints?: YamlMap;
}

/** Returns the definition with every short form replaced by its long form. */
export function expandPostgresql(context: LoadContext, root: YamlMap): YamlMap {
  const section = entryOf(root, "resources");
  if (section?.value.kind !== "map") return root;
  const written = section.value;
  const parts = written.entries.map((entry) => expand(context, entry, written));
  const value = { ...written, entries: parts.flatMap(({ resources }) => resources) };
  return parts
    .flatMap(({ constraints }) => constraints ?? [])
    .reduce(withConstraints, withEntries(root, [{ ...section, value }]));
}

function expand(context: LoadContext, entry: YamlEntry, all: YamlMap): Expansion {
  const { key: id, keySpan: span, value } = entry;
  if (value.kind !== "map" || entryOf(value, "postgresql") === undefined)
    return { resources: [entry] };
  const fields = new MapFields(context, value, `resource ${id}`, span);
  const { params, address, nodes } = readSettings(context, fields.entry("postgresql")!, id);
  const map = (plain: Record<string, Plain>, ...more: YamlEntry[]) =>
    withEntries(generatedMap(plain, span), more);
  const overridden = (key: string, defaults: Record<string, Plain>) => {
    const own = fields.value(key);
    const given = own && readMap(context, own, `${key} of ${id}`, `${key}: { NAME: … }`);
    return generatedEntry(key, map(defaults, ...(given?.entries ?? [])), span);
  };
  const primitive = (name: string, agent: string, given: YamlEntry[], ...more: YamlEntry[]) => {
    const own = given.length === 0 ? [] : [generatedEntry("params", map({}, ...given), span)];
    return generatedEntry(`${id}-${name}`, map({ agent }, ...own, ...more), span);
  };
  const meta = nodes.length === 0 ? META : { ...META, "clone-max": String(nodes.length) };
  const common = CLONE_KEYS.flatMap((key) => fields.entry(key) ?? []);
  const clone = map({ clone: `${id}-server` }, overridden("meta", meta), ...common);
  const parts = [
    primitive("server", "ocf:paceline:postgresql", params, overridden("operations", OPERATIONS)),
    ...(address.length === 0 ? [] : [primitive("ip", "vip", address)]),
  ].filter(({ key }) => isFree(context, all, key, id));
  fields.finish((key) =>
    [...SETTINGS, "address", "nic", "nodes"].includes(key)
      ? `postgresql: { ${key}: … }`
      : undefined,
  );
  const constraints = map(constraintsOf(id, address.length > 0, nodes));
  return { resources: [{ ...entry, value: clone }, ...parts], constraints };
}

function readSettings(context: LoadContext, { value, keySpan }: YamlEntry, id: string) {
  const label = `postgresql of ${id}`;
  const map = readMap(context, value, label, EXAMPLE);
  if (map === undefined) return { params: [], address: [], nodes: [] };
  const fields = new MapFields(context, map, label, keySpan);
  const renamed = (from: string, key: string): YamlEntry[] => {
    const entry = fields.entry(from);
    return entry === undefined ? [] : [{ ...entry, key }];
  };
  const address = [...renamed("address", "ip"), ...renamed("nic", "nic")];
  const params = SETTINGS.flatMap((key) => renamed(key, key.replaceAll("-", "_")));
  const nodes = (fields.words("nodes") ?? []).flatMap(({ text, span }) =>
    text.split(/[\s,]+/).map((name) => ({ text: name, span })),
  );
  for (const entry of renamed("nodes", "nodes")) {
    const names = nodes.map(({ text }) => text).join(" ");
    params.push({ ...entry, value: generatedValue(names, entry.value.span) });
  }
  fields.finish((key) => (key === "port" ? "set the port in postgresql.conf" : undefined));
  return { params, address, nodes };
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
  hasAddress: boolean,
  nodes: readonly Word[],
): Record<string, Plain> {
  const rule = nodes.map(({ text }) => `#uname ne ${text}`).join(" and ");
  return {
    ...(nodes.length > 0 && { location: [{ resource: id, rule, score: "-INFINITY" }] }),
    ...(hasAddress && {
      colocation: [{ resource: `${id}-ip`, with: `${id}:Promoted` }],
      order: [
        { first: `${id}:promote`, then: `${id}-ip:start`, symmetrical: "false" },
        // Clients keep working during the checkpoint, and then see their connections close.
        { first: `${id}:demote`, then: `${id}-ip:stop`, symmetrical: "false", kind: "Optional" },
      ],
    }),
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
