import type { AttributeSet } from "../../model/definition/rule.ts";
import type { Span } from "../yaml/source-text.ts";
import type { YamlEntry, YamlMap, YamlValue } from "../yaml/yaml-tree.ts";
import { freeId, type LoadContext } from "./load-context.ts";
import { MapFields } from "./map-fields.ts";
import { type OptionTable, readOption } from "./option-table.ts";
import { RULE_EXAMPLE, readRule } from "./rule-expression.ts";
import { readMap, readScalar, readText, warnOfBareName } from "./value-readers.ts";

/** Returns the text for a value, or undefined if the value is to be read as a scalar. */
export type ValueEncoder = (
  context: LoadContext,
  value: YamlValue,
  what: string,
) => string | undefined;

export interface AttributeBlock {
  /** The block's name in messages: `params of web`. */
  readonly label: string;
  /** The preferred id of the set: `web-params`. */
  readonly id: string;
  readonly span: Span;
  /** An example of the block, for hints. */
  readonly example: string;
  /** The allowed names and values. Without a table, any name is accepted. */
  readonly table?: OptionTable;
  /** The encoder for each name whose value may be a list or a map. */
  readonly encoders?: ReadonlyMap<string, ValueEncoder> | undefined;
  /** Called for each pair, so that the caller can add checks. */
  readonly visit?: (name: string, value: string, entry: YamlEntry) => void;
}

const SET_EXAMPLE = "{ rule: …, values: { name: value } }";

/**
 * Reads a block of `name: value` pairs: either one map, or a list of sets `{ rule, score, id,
 * values }`, each applying where its rule matches.
 */
export function readAttributeSets(
  context: LoadContext,
  value: YamlValue | undefined,
  block: AttributeBlock,
): AttributeSet[] {
  if (value === undefined) return [];
  if (value.kind === "list") {
    return value.items.flatMap((item) => readSet(context, item, block) ?? []);
  }
  const map = readMap(context, value, block.label, block.example);
  if (map === undefined || map.entries.length === 0) return [];
  const id = freeId(context, block.id, block.span);
  return [{ id, score: 0, values: readPairs(context, map, block) }];
}

function readSet(
  context: LoadContext,
  item: YamlValue,
  block: AttributeBlock,
): AttributeSet | undefined {
  const map = readMap(context, item, `each of ${block.label}`, SET_EXAMPLE);
  if (map === undefined) return undefined;
  const fields = new MapFields(context, map, `a set in ${block.label}`, item.span);
  const id = freeId(context, fields.text("id") ?? block.id, item.span);
  const score = fields.score("score") ?? 0;
  const ruleEntry = fields.entry("rule");
  const ruleText =
    ruleEntry && readText(context, ruleEntry.value, `rule of ${block.label}`, RULE_EXAMPLE);
  const rule =
    ruleText === undefined
      ? undefined
      : readRule(context, { text: ruleText, span: ruleEntry!.value.span }, id);
  const valuesEntry = fields.entry("values");
  if (valuesEntry === undefined) fields.missing("values", SET_EXAMPLE);
  fields.finish();
  const label = `values of ${block.label}`;
  const values = valuesEntry && readMap(context, valuesEntry.value, label, SET_EXAMPLE);
  if (values === undefined) return undefined;
  const pairs = readPairs(context, values, block, rule !== undefined);
  return { id, score, ...(rule === undefined ? {} : { rule }), values: pairs };
}

function readPairs(
  context: LoadContext,
  map: YamlMap,
  block: AttributeBlock,
  hasRule = false,
): Map<string, string> {
  const pairs = new Map<string, string>();
  for (const entry of map.entries) {
    const pair = readPair(context, entry, block);
    if (pair === undefined) continue;
    if (hasRule && !context.simulation && block.table?.withoutRules?.includes(pair.name)) {
      const message = `${block.table.noun} ${pair.name} cannot depend on a rule: this value has no effect`;
      context.report.warning(
        "IGNORED_RULE",
        entry.keySpan,
        message,
        "move it to a set without a rule",
      );
      continue;
    }
    pairs.set(pair.name, pair.value);
    block.visit?.(pair.name, pair.value, entry);
  }
  return pairs;
}

function readPair(context: LoadContext, entry: YamlEntry, block: AttributeBlock) {
  if (block.table !== undefined) return readOption(context, block.table, entry);
  const encode = block.encoders?.get(entry.key);
  const encoded = encode?.(context, entry.value, `${entry.key} in ${block.label}`);
  if (encoded !== undefined) return { name: entry.key, value: encoded };
  const scalar = readScalar(context, entry.value, `${entry.key} in ${block.label}`);
  warnOfBareName(context, entry, block.label);
  return scalar === undefined ? undefined : { name: entry.key, value: scalar.text };
}
