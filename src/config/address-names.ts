import { isMap, isScalar, parseDocument, type YAMLMap } from "yaml";
import type { Definition } from "../model/definition/definition.ts";
import { loadDefinition } from "./load-definition.ts";

/**
 * The implicit address of services is named after the first of them. Adding, removing or renaming a service can
 * therefore rename it, which would stop it and discard its overrides. Returns `text` with such addresses declared under
 * their present names, in a form that every release reads. A text that depends on the new name is returned unchanged.
 */
export function keepAddressNames(text: string, inForce: string): string {
  const before = loadDefinition(inForce, { inForce: true }).definition;
  const after = before?.services && loadDefinition(text).definition;
  const renamed = new Map<string, { readonly old: string; readonly entry: string }>();
  for (const { address, resource } of after?.services ?? []) {
    const old = before?.services?.find((each) => each.address === address)?.resource ?? resource;
    if (old === resource) continue;
    const meta = hasStickiness(after!, resource) ? ", meta: { resource-stickiness: 1 }" : "";
    renamed.set(resource, { old, entry: `${opening(old)}${address}" }${meta} }` });
  }
  let kept = text;
  for (const [name, { old, entry }] of renamed) {
    const isUsers = declares(inForce, old) && !inForce.includes(opening(old));
    if (isUsers || declares(text, name)) continue;
    const changed = withResource(kept, entry);
    if (loadDefinition(changed).definition !== undefined) kept = changed;
  }
  return kept;
}

/** The quotes distinguish a generated entry from one that the user wrote and has now removed. */
function opening(name: string): string {
  return `"${name}": { agent: vip, params: { ip: "`;
}

function hasStickiness({ policy }: Definition, id: string): boolean {
  return policy.resources.some((each) => each.id === id && each.meta.length > 0);
}

function rootOf(text: string): YAMLMap {
  return parseDocument(text, { schema: "failsafe" }).contents as YAMLMap;
}

function declares(text: string, name: string): boolean {
  return rootOf(text).hasIn(["resources", name]);
}

/** Inserts the entry, and leaves all other text as it is. */
function withResource(text: string, entry: string): string {
  const root = rootOf(text);
  const resources = root.get("resources", true);
  const insert = (at: number, added: string) => text.slice(0, at) + added + text.slice(at);
  const prepend = (map: YAMLMap, at: number, added: string) => {
    const indent = " ".repeat(at - text.lastIndexOf("\n", at - 1) - 1);
    const newline = text.includes("\r\n") ? "\r\n" : "\n";
    return map.flow
      ? insert(map.range![0] + 1, ` ${added},`)
      : insert(at, added + newline + indent);
  };
  if (isMap(resources)) return prepend(resources, resources.range![0], entry);
  if (isScalar(resources)) return insert(resources.range![0], ` { ${entry} } `);
  const services = root.items
    .map(({ key }) => key)
    .filter(isScalar)
    .find(({ value }) => value === "services");
  return prepend(root, (services ?? root).range![0], `resources: { ${entry} }`);
}
