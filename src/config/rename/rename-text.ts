import type { Definition } from "../../model/definition/definition.ts";
import { primitivesIn } from "../../model/definition/policy-definition.ts";
import { newNames, type Rename } from "../../model/definition/rename.ts";
import { resolvedResources } from "../../model/definition/resolved-resources.ts";
import { serviceAttribute } from "../../model/definition/service-definition.ts";
import { patchDefinition } from "../edit/patch-definition.ts";
import type { Plain, PlainMap } from "../write/flow-text.ts";
import { DefinitionReport } from "../yaml/definition-report.ts";
import { SourceText, type Span } from "../yaml/source-text.ts";
import { readYamlTree, type YamlValue } from "../yaml/yaml-tree.ts";

// A path lists the keys that lead to a value. Lists add nothing to it, and keys themselves end in `/:`.
const RESOURCE_PATHS = [
  /^\/resources\/(:|[^/]+\/(group|clone|bundle\/primitive))$/,
  /^\/constraints\/\w+\/(resource|with|first|then|sets|sets\/members)$/,
  /^\/tags\/[^/:]+$/,
  /^\/drills\/[^/]+\/target$/,
];
/** Captures the resource or template. Only for a `pgbouncer-gate` is this parameter a reference. */
const DATABASE_PATH = /^\/(?:resources|templates)\/([^/]+)\/params(?:\/values)?\/database$/;
const ATTRIBUTE_PATHS = [
  /^\/constraints\/.*\/(rules?|score-attribute|node-attribute)$/,
  /^\/nodes\/[^/]+\/attributes(\/values)?\/:$/,
  /\/rule$/,
];

/** The node attributes that agents name after their resource. */
const AGENT_ATTRIBUTES = [
  "master-*",
  "paceline-readable-*",
  "*-status",
  "*-data-status",
  "*-tunnel-port",
  "*_mysql_master_IP",
];

/**
 * Returns the definition's text with the new names in all entries and references, or undefined if its layout
 * cannot be edited. Comments and layout are kept.
 */
export function renameInText(
  definition: Definition,
  renames: readonly Rename[],
): string | undefined {
  const { text } = definition;
  const tree = readYamlTree(text, new DefinitionReport(new SourceText(text, undefined), true));
  if (tree === undefined) return undefined;
  const rewrite = rewriter(definition, renames);
  const edits = new Map<number, { readonly end: number; readonly source: string }>();
  const word = (path: string, old: string, { start, end }: Span): string => {
    const next = rewrite(path, old);
    if (next === old) return old;
    const source = text.slice(start, end);
    const written = source === old && /^null$/i.test(next) ? `"${next}"` : next;
    if (!source.startsWith("*"))
      edits.set(start, { end, source: source.replace(old, () => written) });
    return next;
  };
  const walk = (value: YamlValue, path: string): Plain => {
    if (value.kind === "scalar") return word(path, value.text, value.span);
    if (value.kind === "list") return value.items.map((item) => walk(item, path));
    const entries = value.entries.map(({ key, keySpan, value: inner }) => [
      word(`${path}/:`, key, keySpan),
      // In a map of parameters, `rule` belongs to the agent.
      walk(inner, key === "rule" && isParameterMap(value, path) ? "" : `${path}/${key}`),
    ]);
    return Object.setPrototypeOf(Object.fromEntries(entries), null);
  };
  const wanted = walk(tree, "") as PlainMap;
  const edited = [...edits]
    .sort(([a], [b]) => b - a)
    .reduce((all, [start, { end, source }]) => all.slice(0, start) + source + all.slice(end), text);
  // This corrects folded scalars, and aliases that repeat a name where it is not a reference.
  return patchDefinition(edited, wanted);
}

function isParameterMap({ entries }: Extract<YamlValue, { kind: "map" }>, path: string): boolean {
  return !path.startsWith("/constraints/") && entries.every(({ key }) => key !== "values");
}

function rewriter(
  { checks, policy }: Definition,
  renames: readonly Rename[],
): (path: string, text: string) => string {
  const resources = newNames(renames, "resource");
  const services = newNames(renames, "service");
  const attributes = new Map<string, string>();
  for (const [from, to] of services) attributes.set(serviceAttribute(from), serviceAttribute(to));
  for (const { id } of policy.resources
    .filter(({ kind }) => kind === "clone")
    .flatMap(primitivesIn)) {
    const to = resources.get(id) ?? id;
    for (const form of AGENT_ATTRIBUTES)
      attributes.set(form.replace("*", id), form.replace("*", to));
  }
  for (const { attribute } of checks) attributes.delete(attribute);
  const gates = [...resolvedResources(policy).values(), ...policy.templates]
    .filter(({ agent }) => agent?.provider === "paceline" && agent.type === "pgbouncer-gate")
    .map(({ id }) => id);
  return (path, text) => {
    if (gates.includes(DATABASE_PATH.exec(path)?.[1] ?? "")) return resources.get(text) ?? text;
    if (path === "/services/:") return services.get(text) ?? text;
    if (RESOURCE_PATHS.some((each) => each.test(path)))
      return text.replace(/[\w.-]+/, (id) => resources.get(id) ?? id);
    if (!ATTRIBUTE_PATHS.some((each) => each.test(path))) return text;
    return text.replace(/[\w.-]+/g, (name) => attributes.get(name) ?? name);
  };
}
