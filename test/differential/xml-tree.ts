import { attributeMap, type XmlElement } from "../../src/core/xml/xml-element.ts";
import { readXml } from "../../src/core/xml/xml-reader.ts";

/** An XML document that can be edited: elements and attributes, no text. */
export class XmlTree {
  readonly name: string;
  readonly attributes: Map<string, string>;
  children: XmlTree[];

  constructor(name: string, attributes: Readonly<Record<string, string>> = {}) {
    this.name = name;
    this.attributes = new Map(Object.entries(attributes));
    this.children = [];
  }

  static read(text: string): XmlTree {
    return XmlTree.#of(readXml(text).root!);
  }

  static #of(element: XmlElement): XmlTree {
    const tree = new XmlTree(element.name, Object.fromEntries(attributeMap(element)));
    tree.children = element.children.map((each) => XmlTree.#of(each));
    return tree;
  }

  get(name: string): string {
    return this.attributes.get(name) ?? "";
  }

  add(child: XmlTree): XmlTree {
    this.children.push(child);
    return child;
  }

  remove(child: XmlTree): void {
    this.children = this.children.filter((each) => each !== child);
  }

  /** The first child of that name, made where there is none. */
  child(name: string, attributes: Readonly<Record<string, string>> = {}): XmlTree {
    const found = this.children.find((each) => each.name === name);
    return found ?? this.add(new XmlTree(name, attributes));
  }

  /** It and everything below it of one of these names (none: all), parents first. */
  all(...names: readonly string[]): XmlTree[] {
    const below = this.children.flatMap((each) => each.all(...names));
    return names.length === 0 || names.includes(this.name) ? [this, ...below] : below;
  }

  toString(): string {
    const attributes = [...this.attributes].map(
      ([name, value]) => ` ${name}="${escapeXml(value)}"`,
    );
    return `<${this.name}${attributes.join("")}>${this.children.join("")}</${this.name}>`;
  }
}

function escapeXml(value: string): string {
  return value.replace(/[&<>"\n\t]/g, (letter) => `&#${letter.charCodeAt(0)};`);
}
