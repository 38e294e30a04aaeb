import type { CheckSettings } from "../../model/definition/definition.ts";
import type { LocationConstraint } from "../../model/definition/policy-definition.ts";
import type { AttributeExpression, Rule } from "../../model/definition/rule.ts";
import { formatScore, INFINITY_SCORE, type Score } from "../../model/definition/score.ts";
import { freeId, type LoadContext } from "../values/load-context.ts";
import type { MapFields } from "../values/map-fields.ts";
import { readItems, readScore, readWords } from "../values/value-readers.ts";
import type { YamlEntry } from "../yaml/yaml-tree.ts";
import type { RequiredCheck } from "./resource-source.ts";
import { cloneParents, type ResourceSource } from "./resource-source.ts";

const EXAMPLE = "requires: haproxy, or with a weight: requires: { haproxy: 20 }";

/** Values of the unrelated meta attribute `requires`, which users may confuse with this setting. */
const META_VALUES: readonly string[] = ["nothing", "quorum", "fencing", "unfencing"];

/** Reads `requires`. Check names are validated later. */
export function readRequired(context: LoadContext, fields: MapFields): readonly RequiredCheck[] {
  const entry = fields.entry("requires");
  if (entry === undefined) return [];
  const by = `${fields.label}: requires`;
  const found =
    entry.value.kind === "map"
      ? entry.value.entries.flatMap((each) => readWeighted(context, each, by) ?? [])
      : (readWords(context, entry.value, by) ?? []).map((word) => ({
          ...word,
          weight: INFINITY_SCORE,
        }));
  const { value } = entry;
  if ((value.kind === "map" ? value.entries : readItems(value)).length === 0) {
    context.report.error("EMPTY_VALUE", entry.keySpan, `${by} names no check`, EXAMPLE);
  }
  for (const { text: name, span } of found) {
    const hint = META_VALUES.includes(name) ? { hint: `write meta: { requires: ${name} }` } : {};
    context.references.push({ kind: "check", name, span, by, isListed: true, ...hint });
  }
  return found;
}

function readWeighted(
  context: LoadContext,
  { key, keySpan, value }: YamlEntry,
  by: string,
): RequiredCheck | undefined {
  const weight = readScore(context, value, `${by}: ${key}`);
  if (weight === undefined) return undefined;
  if (weight > 0) return { text: key, span: keySpan, weight };
  const message = `${by}: the weight of ${key} is ${formatScore(weight)}, but must be above 0`;
  const hint =
    weight === 0
      ? `${key}: 20 adds 20 to the score of nodes where it passes`
      : `${key}: ${formatScore(-weight)} adds that score where the check passes, which has the same effect`;
  context.report.error("BAD_NUMBER", value.span, message, hint);
  return undefined;
}

/** Converts each `requires` setting to location constraints. */
export function requirementConstraints(
  context: LoadContext,
  sources: readonly ResourceSource[],
  checks: readonly CheckSettings[],
): LocationConstraint[] {
  const attributes = new Map(checks.map(({ name, attribute }) => [name, attribute]));
  return sources.flatMap(({ id, span, requires = [] }) =>
    requires.map(({ text: name, span: place, weight }) => {
      const constraint = freeId(context, `requires-${id}-${name}`, span);
      const attribute = attributes.get(name) ?? name;
      context.attributeUses.push({ name: attribute, span: place });
      return {
        kind: "location" as const,
        id: constraint,
        resource: id,
        rules: [ruleOf(`${constraint}-rule`, attribute, weight)],
        // This text explains the score on nodes where the rule matches.
        says: `check ${name} ${weight === INFINITY_SCORE ? "does not pass" : "passes"} there`,
        setting: "requires" as const,
      };
    }),
  );
}

/** One responding target is enough: the check's attribute is 0 only if none responds. */
function ruleOf(id: string, attribute: string, weight: Score): Rule {
  const isHard = weight === INFINITY_SCORE;
  const ask = (number: number, operation: string, value?: string): AttributeExpression => ({
    kind: "attribute",
    id: `${id}-${number}`,
    attribute,
    operation,
    ...(value === undefined ? {} : { value }),
  });
  return isHard
    ? {
        id,
        booleanOp: "or",
        score: -INFINITY_SCORE,
        conditions: [ask(1, "not_defined"), ask(2, "eq", "0")],
      }
    : {
        id,
        booleanOp: "and",
        score: weight,
        conditions: [ask(1, "defined"), ask(2, "ne", "0")],
      };
}

/**
 * Reports ineffective `requires` settings: inside a clone or bundle, or naming a check with weight
 * 0.
 */
export function checkRequirements(
  context: LoadContext,
  sources: readonly ResourceSource[],
  checks: readonly CheckSettings[],
): void {
  const owners = cloneParents(sources);
  for (const { id, requires = [] } of sources) {
    const owner = owners.get(id);
    for (const { text: name, span } of requires) {
      if (owner !== undefined) {
        const message = `resource ${id} can't have requires: ${owner.kind} ${owner.id} decides where it runs`;
        context.report.error("RESOURCE_KIND", span, message, `write requires under ${owner.id}`);
      } else if (checks.find((each) => each.name === name)?.weight === 0) {
        const message = `check ${name} has a weight of 0, so that its result has no effect`;
        const hint = `remove weight from ${name}`;
        context.report.error("CHECK_WEIGHT", span, message, hint);
      }
    }
  }
}
