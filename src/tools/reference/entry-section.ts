import type { KeyDefault } from "./key-default.ts";

/** The keys that the definition accepts in certain places. */
export interface KeyTable {
  /** Paths in the JSON Schema. `*` stands for any name, `[]` for an item, and `<AGENT>` for an agent. */
  readonly places: readonly string[];
  readonly introduction: string;
  readonly keys: Readonly<Record<string, readonly [fallback: KeyDefault, meaning: string]>>;
}

/** A section of the page `settings`. */
export interface EntrySection {
  readonly title: string;
  readonly tables: readonly KeyTable[];
}
