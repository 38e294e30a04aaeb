import { Document, isCollection, visit } from "yaml";

export const WRITER_AGENT = "ocf:paceline:writer";

export type Tree = Record<string, unknown>;

export interface DraftResource extends Tree {
  agent?: string;
  template?: string;
  params?: Record<string, string>;
  meta?: Tree;
  group?: string[];
  clone?: string;
}

/** A parsed cluster.yaml that edits change in place. */
export interface Draft extends Tree {
  nodes: Record<string, Tree>;
  resources: Record<string, DraftResource>;
  templates?: Record<string, DraftResource>;
  constraints?: Record<string, Tree[]>;
  tags?: Record<string, string[]>;
}

/** Writes one line per entry, so that a diff shows whole resources. */
export function draftText(draft: Draft): string {
  const document = new Document(draft, { aliasDuplicateObjects: false });
  visit(document, (_, node, ancestors) => {
    if (!isCollection(node)) return;
    node.flow = ancestors.length > 4 && node !== document.getIn(["fencing", "devices"]);
  });
  return document.toString({ lineWidth: 0 });
}

export function childrenOf({ group, clone }: DraftResource): string[] {
  return [group ?? clone ?? []].flat();
}

export function parentOf({ resources }: Draft, name: string): string | undefined {
  return Object.keys(resources).find((other) => childrenOf(resources[other]!).includes(name));
}

/** A resource and everything in it. */
export function familyOf(draft: Draft, name: string): string[] {
  const children = childrenOf(draft.resources[name] ?? {});
  return [name, ...children.flatMap((child) => familyOf(draft, child))];
}

export function topLevel(draft: Draft): string[] {
  return Object.keys(draft.resources).filter((name) => parentOf(draft, name) === undefined);
}

export function primitivesOf({ resources }: Draft): string[] {
  return Object.keys(resources).filter((name) => childrenOf(resources[name]!).length === 0);
}

export function mentions(value: unknown, name: string): boolean {
  return new RegExp(`"${name}[":]`).test(JSON.stringify(value));
}

/** Takes a resource out of its group or clone, which is removed if that leaves it empty. */
export function detach(draft: Draft, name: string): void {
  const parent = parentOf(draft, name);
  if (parent === undefined) return;
  const rest = childrenOf(draft.resources[parent]!).filter((child) => child !== name);
  if (rest.length > 0) draft.resources[parent]!.group = rest;
  else removeEntry(draft, parent);
}

/** Removes a resource and the references to it. Its children stay. */
export function removeEntry(draft: Draft, name: string): void {
  detach(draft, name);
  delete draft.resources[name];
  for (const [kind, list] of Object.entries(draft.constraints ?? {})) {
    draft.constraints![kind] = list.filter((constraint) => !mentions(constraint, name));
  }
  for (const [tag, members] of Object.entries(draft.tags ?? {})) {
    if (mentions(members, name)) delete draft.tags![tag];
  }
}

/** Keeps the definition truthful: a service uses a mount only while a group orders it after that mount. */
export function dropUndeclaredMounts(draft: Draft): void {
  for (const [name, { params }] of Object.entries(draft.resources)) {
    if (params?.["mount"] === undefined) continue;
    const group = childrenOf(draft.resources[parentOf(draft, name) ?? name]!);
    const earlier = group.slice(0, group.indexOf(name)).map((each) => draft.resources[each]);
    if (!earlier.some((each) => each?.params?.["volume"] === params["mount"]))
      delete params["mount"];
  }
}
