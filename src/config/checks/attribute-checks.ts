import { closest } from "../../core/suggestion.ts";
import type { CheckSettings } from "../../model/definition/definition.ts";
import { SITE_ATTRIBUTE } from "../../model/definition/node-sites.ts";
import type { Constraint } from "../../model/definition/policy-definition.ts";
import type { NodeSource } from "../sections/nodes-section.ts";
import type { LoadContext } from "../values/load-context.ts";
import { quote } from "../values/value-readers.ts";
import type { YamlEntry } from "../yaml/yaml-tree.ts";

/**
 * Agents that maintain a node attribute, each with the default of its `name` parameter. Other
 * agents and users set attributes too, so only likely typing errors are reported.
 */
const ATTRIBUTE_AGENTS: Readonly<Record<string, string>> = {
  ping: "pingd",
  pingd: "pingd",
  SysInfo: "",
};

/** Every node has these. */
const BUILT_IN = ["#uname", "#id", "#kind", "#is_dc", "#cluster-name", "#site-name"];

/** Warns when a rule uses an unknown node attribute whose name resembles a known one. */
export function checkAttributes(
  context: LoadContext,
  nodes: readonly NodeSource[],
  checks: readonly Pick<CheckSettings, "attribute">[],
): void {
  const known = new Set([
    ...BUILT_IN,
    ...(nodes.some(({ policy }) => policy.site !== undefined) ? [SITE_ATTRIBUTE] : []),
    ...nodes.flatMap(({ policy }) => policy.attributes.flatMap(({ values }) => [...values.keys()])),
    ...checks.map(({ attribute }) => attribute),
    ...context.agentUses.flatMap(({ agent, params }) => {
      const name = params.get("name")?.text ?? ATTRIBUTE_AGENTS[agent?.type ?? ""] ?? "";
      return name === "" ? [] : [name];
    }),
  ]);
  for (const { name, span } of context.attributeUses) {
    if (known.has(name) || name.startsWith("#health")) continue;
    const isBuiltIn = name.startsWith("#");
    const candidates = [...known].filter((each) => each.startsWith("#") === isBuiltIn);
    const near = closest(name, candidates);
    if (near === undefined) continue;
    // Report each name once.
    known.add(name);
    const message = `a rule uses the node attribute ${quote(name)}, which nothing sets`;
    context.report.warning("UNKNOWN_ATTRIBUTE", span, message, `did you mean ${near}?`);
  }
}

/** Warns of checks whose attribute is unused, which usually means that a rule is missing. */
export function checkUnusedChecks(
  context: LoadContext,
  entry: YamlEntry | undefined,
  checks: readonly CheckSettings[],
  constraints: readonly Constraint[],
): void {
  const used = new Set(context.attributeUses.map(({ name }) => name));
  for (const constraint of constraints) {
    if (constraint.kind === "colocation") used.add(constraint.nodeAttribute ?? "");
    if (constraint.kind === "location") {
      for (const { scoreAttribute = "" } of constraint.rules) used.add(scoreAttribute);
    }
  }
  const entries = entry?.value.kind === "map" ? entry.value.entries : [];
  for (const { name, attribute } of checks) {
    if (used.has(attribute) || attribute.startsWith("#health")) continue;
    const message = `check ${name} has no effect: no resource requires it, and no rule uses its attribute ${attribute}`;
    const hint = `write requires: ${name} under each resource that depends on the check`;
    const span = entries.find(({ key }) => key === name)?.keySpan;
    context.report.warning("CHECK_UNUSED", span, message, hint);
  }
}
