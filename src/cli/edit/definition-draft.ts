import { patchDefinition, readPlain } from "../../config/edit/patch-definition.ts";
import { loadDefinition } from "../../config/load-definition.ts";
import type { OptionTable } from "../../config/values/option-table.ts";
import { isPlainMap, type Plain, type PlainMap } from "../../config/write/flow-text.ts";
import type { Definition } from "../../model/definition/definition.ts";
import { CliError } from "../common/cli-error.ts";

const LAYOUT = "this command cannot edit the definition's YAML layout";

/** A definition that a command edits. The command changes `values`, and `save` changes the text to match. */
export class DefinitionDraft {
  values: PlainMap;
  readonly original: Definition;
  #text: string;

  constructor(text: string) {
    const values = readPlain(text);
    const { definition } = loadDefinition(text, { inForce: true });
    if (!values || !definition)
      throw notEditable("this release cannot read the definition in force");
    this.values = values;
    this.original = definition;
    this.#text = text;
  }

  /** Continues with a text that was edited directly; undefined means that such an edit failed. */
  replace(text: string | undefined): void {
    const values = readPlain(text ?? "");
    if (text === undefined || values === undefined) throw notEditable(LAYOUT);
    this.#text = text;
    this.values = values;
  }

  /** Call this between changing items of a list and removing others, so that comments stay with their items. */
  save(): string {
    const text = patchDefinition(this.#text, this.values);
    if (text === undefined) throw notEditable(LAYOUT);
    this.#text = text;
    return text;
  }
}

export function notEditable(reason: string): CliError {
  return new CliError("NOT_EDITABLE", `${reason}: nothing was changed`, "use paceline config edit");
}

/** The value if it is a map; otherwise a new, empty map. */
export function mapOf(value: Plain | undefined): PlainMap {
  return isPlainMap(value) ? value : Object.create(null);
}

/** The map under a key, which is created if it is missing. */
export function ensureMap(parent: PlainMap, key: string): PlainMap {
  parent[key] = mapOf(parent[key]);
  return parent[key];
}

/** A definition may write a list of one item as that item. */
export function listOf(value: Plain | undefined): Plain[] {
  if (Array.isArray(value)) return value;
  return value === undefined || value === "" ? [] : [value];
}

/** Removes the matching items of a list, and the key with the last one. Returns true in that case. */
export function removeItems(
  parent: PlainMap,
  key: string,
  matches: (item: Plain, index: number) => boolean,
): boolean {
  const items = listOf(parent[key]);
  const kept = items.filter((item, index) => !matches(item, index));
  if (kept.length === items.length) return false;
  if (kept.length > 0) parent[key] = kept;
  else delete parent[key];
  return kept.length === 0;
}

/** Removes the matching constraints of one kind. An empty list remains, because it may hold comments. */
export function removeConstraints(
  values: PlainMap,
  kind: string,
  matches: (item: PlainMap, index: number) => boolean,
): void {
  const section = mapOf(values["constraints"]);
  if (removeItems(section, kind, (item, index) => matches(mapOf(item), index))) section[kind] = [];
}

/**
 * Changes a block of `name: value` pairs. An empty value removes its name, as in pcs. A former name in
 * `table` means the same option as the current one.
 */
export function setPairs(
  parent: PlainMap,
  key: string,
  pairs: PlainMap,
  table?: OptionTable,
): void {
  const formerNames = new Map(Object.entries(table?.formerNames ?? {}));
  const current = (name: string) => formerNames.get(name) ?? name;
  for (const [name, value] of Object.entries(pairs)) {
    const block = parent[key];
    const sets = Array.isArray(block) ? block.map(mapOf) : [{ values: mapOf(block) } as PlainMap];
    let isPresent = false;
    for (const set of sets) {
      const values = mapOf(set["values"]);
      for (const written of Object.keys(values).filter((each) => current(each) === current(name))) {
        if (set["rule"] !== undefined) throw notEditable(`the value of ${name} depends on a rule`);
        isPresent = true;
        if (value === "") delete values[written];
        else values[written] = value;
      }
    }
    if (isPresent || value === "") continue;
    const unconditional = sets.find((set) => set["rule"] === undefined);
    if (!Array.isArray(block)) ensureMap(parent, key)[current(name)] = value;
    else if (unconditional) ensureMap(unconditional, "values")[current(name)] = value;
    else block.push({ values: { [current(name)]: value } });
  }
}
