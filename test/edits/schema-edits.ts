import { readFileSync } from "node:fs";
import { definitionSchema } from "../../src/config/schema/definition-schema.ts";
import type { Random } from "../../src/core/random.ts";
import { packageFile } from "../../src/io/package-files.ts";
import { oneOf } from "../operator/outage-events.ts";
import type { Draft, Tree } from "./draft.ts";

/** The keywords of JSON Schema that `paceline config schema` uses. */
export interface SchemaNode {
  readonly properties?: Readonly<Record<string, SchemaNode>>;
  readonly additionalProperties?: SchemaNode | false;
  readonly items?: SchemaNode;
  readonly anyOf?: readonly SchemaNode[];
  readonly enum?: readonly string[];
  readonly examples?: readonly string[];
  readonly pattern?: string;
  readonly minimum?: number;
  readonly maximum?: number;
}

interface Setting {
  readonly path: readonly string[];
  readonly schema: SchemaNode;
  readonly value: unknown;
}

const SCHEMA: SchemaNode = definitionSchema(
  readFileSync(packageFile("etc/reference.yaml"), "utf8"),
);

/** A setting takes its values from the first list that its pattern accepts completely. */
const TYPED_VALUES: readonly (readonly unknown[])[] = [
  [true, false],
  ["0s", "1s", "3s", "10s"],
  ["20%", "90%"],
  ["-INFINITY", -50, 0, 100, "INFINITY"],
  [0, 1, 2, 3, 5],
];

/** For settings of any text. The hosts are those of the test cluster. */
const UNTYPED_VALUES = ["node1", "node2", "10.77.0.2", "10.77.0.250", "10s", 1];

/** Sets any setting of the schema, and returns its path. The loader may reject the result. */
export function changeSetting(draft: Draft, random: Random, schema = SCHEMA): string {
  const all = settingsIn(schema, draft, []);
  // Half of the draws favor small sections, which would otherwise be rare.
  const section = oneOf([...new Set(all.map(({ path }) => path[0]))], random);
  const settings = random.below(2) === 0 ? all : all.filter(({ path }) => path[0] === section);
  const { path, schema: type } = oneOf(settings, random);
  containerOf(draft, path)[path.at(-1)!] = drawValue(type, random);
  return path.join(".");
}

export function unsetSetting(draft: Draft, random: Random): string {
  const { path } = oneOf(writtenSettings(draft), random);
  const container = containerOf(draft, path);
  if (Array.isArray(container)) container.splice(Number(path.at(-1)), 1);
  else delete container[path.at(-1)!];
  return path.join(".");
}

/** Doubles the last character of any value. */
export function mistypeSetting(draft: Draft, random: Random): string {
  const { path, value } = oneOf(writtenSettings(draft), random);
  containerOf(draft, path)[path.at(-1)!] = String(value).replace(/.$/, "$&$&");
  return path.join(".");
}

function writtenSettings(draft: Draft): Setting[] {
  return settingsIn(SCHEMA, draft, []).filter(({ value }) => value !== undefined);
}

/** The settings that the schema allows in the entries that exist. */
function settingsIn(schema: SchemaNode, value: unknown, path: readonly string[]): Setting[] {
  const tree = typeof value === "object" && value !== null ? (value as Tree) : {};
  const entry = Array.isArray(value) ? schema.items : schema.additionalProperties;
  const children = entry
    ? Object.keys(tree).map((key) => [key, entry] as const)
    : Object.entries(schema.properties ?? {});
  if (!entry && children.length === 0) return [{ path, schema, value }];
  return children.flatMap(([key, child]) => settingsIn(child, tree[key], [...path, key]));
}

function containerOf(draft: Draft, path: readonly string[]): Tree {
  let tree: Tree = draft;
  for (const key of path.slice(0, -1)) {
    if (typeof tree[key] !== "object" || tree[key] === null) tree[key] = {};
    tree = tree[key] as Tree;
  }
  return tree;
}

function drawValue(schema: SchemaNode, random: Random): unknown {
  const { anyOf, examples, items, pattern, minimum = 0 } = schema;
  if (items !== undefined) return [drawValue(items, random)];
  const accepts = (each: unknown): boolean => new RegExp(pattern ?? "^$").test(String(each));
  const typed = TYPED_VALUES.find((values) => values.every(accepts));
  const value = oneOf(anyOf?.[0]?.enum ?? examples ?? typed ?? UNTYPED_VALUES, random);
  return typeof value === "number" ? Math.max(minimum, 0) + value : value;
}
