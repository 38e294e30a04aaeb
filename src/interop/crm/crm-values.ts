/* Changes of the names and values in an element of a CIB. */
import { attribute, children, withAttribute, type XmlElement } from "../../core/xml/xml-element.ts";
import { element, valueSet } from "../cib/cib-builder.ts";

export type BlockKind = "instance_attributes" | "meta_attributes" | "utilization";

/** Returns a copy with an attribute changed or added. */
export function withField(own: XmlElement, name: string, value: string): XmlElement {
  return attribute(own, name) === undefined
    ? { ...own, attributes: [...own.attributes, name, value] }
    : withAttribute(own, name, value);
}

/** Returns a copy in which one descendant is replaced. */
export function replaced(root: XmlElement, old: XmlElement, by: XmlElement): XmlElement {
  if (root === old) return by;
  return { ...root, children: root.children.map((each) => replaced(each, old, by)) };
}

export function pairsNamed(owner: XmlElement, kind: BlockKind, name: string): XmlElement[] {
  return children(owner, kind).flatMap((block) => block.children.filter(isNamed(name)));
}

function isNamed(name: string | undefined): (pair: XmlElement) => boolean {
  return (pair) => pair.name === "nvpair" && attribute(pair, "name") === name;
}

/** Adds parts to a block. A later value replaces an earlier one. */
export function merged(block: XmlElement, parts: readonly XmlElement[]): XmlElement {
  const keyOf = (each: XmlElement) => (each.name === "nvpair" && attribute(each, "name")) || each;
  const added = new Map(parts.map((each) => [keyOf(each), each]));
  const kept = block.children.map((each) => {
    const key = keyOf(each);
    const later = added.get(key);
    if (later !== undefined) added.delete(key);
    return later ?? each;
  });
  return { ...block, children: [...kept, ...added.values()] };
}

/** Sets a value wherever the name occurs, or else in the first block without a rule. */
export function withValue(
  owner: XmlElement,
  kind: BlockKind,
  name: string,
  value: string,
): XmlElement {
  const known = pairsNamed(owner, kind, name);
  if (known.length > 0)
    return known.reduce((all, pair) => replaced(all, pair, withField(pair, "value", value)), owner);
  const id = `${attribute(owner, "id")}-${kind}`;
  const block = children(owner, kind).find(isPlainBlock);
  if (block === undefined) {
    const added = valueSet(kind, id, owner.offset, [[name, value]]);
    return { ...owner, children: [...owner.children, added] };
  }
  const pair = element("nvpair", owner.offset, { id: `${id}-${name}`, name, value });
  return replaced(owner, block, merged(block, [pair]));
}

export function isPlainBlock(block: XmlElement): boolean {
  return children(block, "rule").length === 0 && attribute(block, "id-ref") === undefined;
}

/** A block that becomes empty is removed too. */
export function withoutValue(owner: XmlElement, kind: BlockKind, name: string): XmlElement {
  const parts = owner.children.flatMap((block) => {
    if (block.name !== kind || !block.children.some(isNamed(name))) return block;
    const rest = block.children.filter((each) => !isNamed(name)(each));
    return rest.length === 0 ? [] : { ...block, children: rest };
  });
  return { ...owner, children: parts };
}

/** Whether `after` lacks or changes a value of `before`. */
export function overwrites(before: XmlElement, after: XmlElement): boolean {
  const valuesIn = (own: XmlElement): string[] => [
    ...(own.name === "nvpair" ? [`${attribute(own, "name")}=${attribute(own, "value")}`] : []),
    ...(own.name === "op" ? own.attributes : []),
    ...own.children.flatMap(valuesIn),
  ];
  const kept = new Set(valuesIn(after));
  return valuesIn(before).some((each) => !kept.has(each));
}
