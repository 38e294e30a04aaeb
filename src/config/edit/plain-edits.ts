import type { OptionTable } from "../values/option-kinds.ts";
import { isPlainMap, type Plain, type PlainMap } from "../write/flow-text.ts";
import { notEditable } from "./edit-error.ts";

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
