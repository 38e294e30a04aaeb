import type { AttributeRecord, Cib, CibCommand } from "../model/cluster/cib.ts";
import type { Codec, RecordFamily, RecordRow } from "./record-row.ts";

/* Reads records as values, and turns values into attributes. An undefined value stands for no record. */

export type Permanent = "cluster" | "node";

/** The owner of a permanent record: the name of a node, or `CLUSTER`. */
export type Owner<In extends Permanent> = In extends "node" ? string : typeof CLUSTER;
export const CLUSTER = undefined;

/** A node's transient attributes; undefined if its status is unknown. */
export type Reported = Readonly<Record<string, string>> | undefined;

/** The permanent attributes by name and owner. */
type Index = Map<string, Map<string | undefined, AttributeRecord>>;

const indexes = new WeakMap<readonly AttributeRecord[], Index>();
const values = new WeakMap<AttributeRecord, unknown>();

/** Reads a permanent record. The result stays the same object until the record is written again. */
export function recordOf<Value, In extends Permanent>(
  cib: Cib,
  { name, codec }: RecordRow<Value, In>,
  owner: Owner<In>,
): Value | undefined {
  const attribute = named(cib, name)?.get(owner);
  return attribute && decoded(codec, attribute);
}

/** Reads the records of a family, by key. */
export function recordsOf<Value, In extends Permanent>(
  { attributes = [] }: Cib,
  { prefix, codec }: RecordFamily<Value, In>,
  owner: Owner<In>,
): ReadonlyMap<string, Value> {
  const found = new Map<string, Value>();
  for (const each of attributes) {
    const isMeant = each.node === owner && each.name.startsWith(prefix);
    const value = isMeant ? decoded(codec, each) : undefined;
    if (value !== undefined) found.set(each.name.slice(prefix.length), value);
  }
  return found;
}

/** The nodes that have the record, including those that are no longer defined. */
export function nodesWith(cib: Cib, { name }: RecordRow<unknown, "node">): string[] {
  return [...(named(cib, name)?.keys() ?? [])].filter((node) => node !== undefined);
}

/** Whether the CIB has exactly the text of this value. */
export function isRecorded<Value, In extends Permanent>(
  cib: Cib,
  record: RecordRow<Value, In>,
  owner: Owner<In>,
  value: NoInfer<Value> | undefined,
): boolean {
  return named(cib, record.name)?.get(owner)?.value === textOf(record, value);
}

/** Reads a transient record. */
export function reportOf<Value>(
  attributes: Reported,
  { name, codec }: RecordRow<Value, "transient">,
): Value | undefined {
  const text = attributes?.[name];
  return text === undefined ? undefined : codec.read(text);
}

/** Reads the transient records of a family, each with its key. */
export function reportsOf<Value>(
  attributes: Reported,
  { prefix, codec }: RecordFamily<Value, "transient">,
): [key: string, value: Value][] {
  return Object.entries(attributes ?? {}).flatMap(([name, text]): [string, Value][] => {
    const value = name.startsWith(prefix) ? codec.read(text) : undefined;
    return value === undefined ? [] : [[name.slice(prefix.length), value]];
  });
}

export function textOf<Value>(
  { codec }: RecordRow<Value>,
  value: NoInfer<Value> | undefined,
): string | undefined {
  return value === undefined ? undefined : codec.write(value);
}

/** The command that stores a permanent record. */
export function recordCommand<Value, In extends Permanent>(
  record: RecordRow<Value, In>,
  owner: Owner<In>,
  value: NoInfer<Value> | undefined,
): CibCommand {
  const text = textOf(record, value);
  return {
    kind: "set-attribute",
    ...(owner !== undefined && { node: owner }),
    name: record.name,
    ...(text !== undefined && { value: text }),
  };
}

/** The fields of the order that sets a transient record on a member. */
export function recordOrder<Value>(
  record: RecordRow<Value, "transient">,
  value: NoInfer<Value> | undefined,
): { readonly name: string; readonly value: string | null } {
  return { name: record.name, value: textOf(record, value) ?? null };
}

function named({ attributes }: Cib, name: string): ReturnType<Index["get"]> {
  if (attributes === undefined) return undefined;
  let index = indexes.get(attributes);
  if (index === undefined) {
    index = new Map();
    for (const each of attributes)
      index.set(each.name, (index.get(each.name) ?? new Map()).set(each.node, each));
    indexes.set(attributes, index);
  }
  return index.get(name);
}

function decoded<Value>(codec: Codec<Value>, attribute: AttributeRecord): Value | undefined {
  let value = values.get(attribute) as Value | undefined;
  if (value === undefined) {
    value = codec.read(attribute.value);
    values.set(attribute, value);
  }
  return value;
}
