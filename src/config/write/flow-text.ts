/** A value of a definition. Scalars are strings, as the loader reads them. */
export type Plain = string | Plain[] | PlainMap;
export type PlainMap = { [key: string]: Plain };

export function isPlainMap(value: Plain | undefined): value is PlainMap {
  return typeof value === "object" && !Array.isArray(value);
}

/** Scalars that need no quotes, in block and in flow style. */
const BARE = /^(?!null$)-?[\w/.]([\w/.:@%+=-]*[\w/.%])?$/i;

/** Writes a value as YAML on one line. */
export function flowText(value: Plain): string {
  if (typeof value === "string") return BARE.test(value) ? value : JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map(flowText).join(", ")}]`;
  const pairs = Object.entries(value).map(([key, each]) => `${flowText(key)}: ${flowText(each)}`);
  return pairs.length === 0 ? "{}" : `{ ${pairs.join(", ")} }`;
}
