import { readDefinition } from "../definition-reader.ts";
import { BUILTIN_PARAMS } from "../resources/builtin-agent-params.ts";
import { EXEC_PARAMS, IPMI_PARAMS, SSH_PARAMS } from "../values/fencing-options.ts";
import type { FieldType, ReadObserver } from "../values/load-context.ts";
import type { OptionTable } from "../values/option-table.ts";
import { DefinitionReport } from "../yaml/definition-report.ts";
import { SourceText, type Span } from "../yaml/source-text.ts";
import { readYamlTree, type YamlMap, type YamlValue } from "../yaml/yaml-tree.ts";
import { withDeclarations } from "./declared-settings.ts";
import { SPECIMEN } from "./schema-specimen.ts";
import { type Schema, valueSchema } from "./value-schemas.ts";

/*
 * The JSON Schema of cluster.yaml is not written down anywhere. The loader reads sample definitions, and this module
 * records the keys, types and option tables that it asks for in each place, whether or not the samples use them.
 * Places that the samples do not reach are unconstrained.
 */

type Keys = Map<string, FieldType | undefined>;

/** `reference` is the text of etc/reference.yaml. Its comments describe the keys of named entries. */
export function definitionSchema(reference: string): Schema {
  const recorder = new SchemaRecorder();
  return {
    $schema: "http://json-schema.org/draft-07/schema#",
    title: "paceline cluster definition",
    type: "object",
    required: ["cluster", "nodes"],
    ...withDeclarations(recorder.schemaOf([recorder.read(reference), recorder.read(SPECIMEN)])),
  };
}

class SchemaRecorder implements ReadObserver {
  readonly #fields = new Map<Span, Keys>();
  readonly #tables = new Map<Span, OptionTable>();
  readonly #texts = new Map<Span, string>();
  #text = "";

  field(map: Span, key: string, type?: FieldType): void {
    const keys: Keys = this.#fields.get(map) ?? new Map();
    this.#fields.set(map, keys.set(key, keys.get(key) ?? type));
    this.#texts.set(map, this.#text);
  }

  option(key: Span, table: OptionTable): void {
    this.#tables.set(key, table);
    this.#texts.set(key, this.#text);
  }

  read(text: string): YamlValue {
    this.#text = text;
    const report = new DefinitionReport(new SourceText(text, undefined));
    const tree = readYamlTree(text, report)!;
    const lists = { references: [], attributeUses: [], agentUses: [] };
    const ids = { ids: new Map(), idNumbers: new Map() };
    readDefinition({ report, text, simulation: false, observer: this, ...lists, ...ids }, tree);
    return tree;
  }

  /** Generalizes the values that the samples have in one place. */
  schemaOf(values: readonly YamlValue[]): Schema {
    const items = values.flatMap((value) => (value.kind === "list" ? value.items : []));
    const maps = values.filter((value) => value.kind === "map");
    return {
      ...(items.length > 0 && { items: this.schemaOf(items) }),
      ...(maps.length > 0 && this.#mapSchema(maps)),
    };
  }

  #mapSchema(maps: readonly YamlMap[]): Schema {
    const entries = maps.flatMap((map) => map.entries);
    const known = maps.map((map) => this.#keysOf(map));
    // The keys of such a map are names that the user chooses.
    if (known.some((keys) => keys.length === 0))
      return { additionalProperties: this.schemaOf(entries.map(({ value }) => value)) };
    const keys: Keys = new Map();
    for (const [key, type] of known.flat()) keys.set(key, keys.get(key) ?? type);
    const properties = [...keys].map(([key, type]) => {
      const values = entries.flatMap((entry) => (entry.key === key ? [entry.value] : []));
      const isTyped = type !== undefined && values.every(({ kind }) => kind === "scalar");
      const schema = isTyped ? valueSchema(type) : this.schemaOf(values);
      return [key, { description: this.#commentedLine(maps, key), ...schema }];
    });
    return {
      properties: Object.fromEntries(properties),
      additionalProperties: false,
      ...(keys.has("agent") && { allOf: keys.has("targets") ? deviceParams() : agentParams() }),
    };
  }

  #keysOf({ span, entries }: YamlMap): [string, FieldType | undefined][] {
    const tables = new Set(entries.flatMap(({ keySpan }) => this.#tables.get(keySpan) ?? []));
    return [...(this.#fields.get(span) ?? []), ...[...tables].flatMap(optionsOf)];
  }

  #commentedLine(maps: readonly YamlMap[], key: string): string | undefined {
    const lines = maps.flatMap(({ span, entries }) => {
      const at = entries.find((entry) => entry.key === key)?.keySpan;
      const text = at && (this.#texts.get(span) ?? this.#texts.get(at));
      if (at === undefined || text === undefined) return [];
      return text.slice(text.lastIndexOf("\n", at.start), text.indexOf("\n", at.start)).trim();
    });
    const line = lines.find((each) => each.startsWith(`${key}:`) && each.includes(" # "));
    return line?.replace(/ +#/, "  #");
  }
}

function optionsOf(table: OptionTable): [string, FieldType][] {
  const { kinds, formerNames = {}, formerValues = {} } = table;
  return [...Object.keys(kinds), ...Object.keys(formerNames)].map((name) => {
    const kind = kinds[name] ?? kinds[formerNames[name]!] ?? "text";
    if (typeof kind === "string") return [name, { kind }];
    const former = Object.keys(formerValues).filter((old) => kind.includes(formerValues[old]!));
    return [name, { kind: [...new Set([...kind, ...former])] }];
  });
}

/** These only serve completion, because the loader accepts unknown parameters with a warning. */
function agentParams(): Schema[] {
  return Object.entries(BUILTIN_PARAMS).map(([agent, params]) => {
    const named = Object.entries(params).map(([name, { choices }]) => [
      name,
      { examples: choices },
    ]);
    return forAgent([agent, `ocf:paceline:${agent}`], { properties: Object.fromEntries(named) });
  });
}

function deviceParams(): Schema[] {
  const tables = { ipmi: IPMI_PARAMS, exec: EXEC_PARAMS, ssh: SSH_PARAMS };
  return Object.entries(tables).map(([agent, table]) => {
    const named = optionsOf(table).map(([name, type]) => [name, valueSchema(type)]);
    return forAgent([agent], {
      properties: Object.fromEntries(named),
      additionalProperties: false,
    });
  });
}

function forAgent(names: readonly string[], params: Schema): Schema {
  return {
    if: { required: ["agent"], properties: { agent: { enum: names } } },
    // biome-ignore lint/suspicious/noThenProperty: a keyword of JSON Schema
    then: { properties: { params } },
  };
}
