import { SourceText } from "../../config/yaml/source-text.ts";
import type { XmlElement } from "../../core/xml/xml-element.ts";
import { DEFINITIONS_MAX, ImportRefusal } from "../import-refusal.ts";

/** A CIB built from another format, with notes on the parts that could not be converted. */
export interface ForeignCib {
  /** Element offsets refer to the original text. */
  readonly cib: XmlElement;
  /** `line 12: …`, in the order of the text. */
  readonly notes: readonly string[];
  /** Those of the notes that report a dropped resource, constraint or group member. */
  readonly losses: readonly string[];
}

const SECTIONS = [
  "crm_config",
  "rsc_defaults",
  "op_defaults",
  "nodes",
  "resources",
  "constraints",
  "fencing-topology",
  "tags",
  "acls",
  "alerts",
] as const;

export type SectionName = (typeof SECTIONS)[number];

/** The attributes of an element; those that are undefined are left out. */
export type Fields = Readonly<Record<string, string | undefined>>;

/** Assembles a CIB from the elements that the readers of other formats produce. */
export class CibBuilder {
  readonly #sections = new Map<SectionName, XmlElement[]>();
  readonly #notes: { readonly offset: number; readonly text: string; readonly isLoss?: true }[] =
    [];
  readonly #lines: SourceText;

  constructor(text: string) {
    this.#lines = new SourceText(text);
  }

  add(section: SectionName, ...elements: readonly XmlElement[]): void {
    const known = this.#sections.get(section);
    if (known === undefined) this.#sections.set(section, [...elements]);
    else for (const each of elements) known.push(each);
    const excess = this.of(section)[DEFINITIONS_MAX];
    if (excess === undefined) return;
    const { line } = this.#lines.positionAt(excess.offset);
    throw new ImportRefusal(line, `more than ${DEFINITIONS_MAX} entries in the section ${section}`);
  }

  /** Returns the elements added to a section so far. */
  of(section: SectionName): readonly XmlElement[] {
    return this.#sections.get(section) ?? [];
  }

  /** Records a note for the user, usually about an omitted setting and its alternative. */
  note(offset: number, text: string): void {
    this.#notes.push({ offset, text });
  }

  /** Like `note`, for something without which the cluster behaves differently. */
  lose(offset: number, text: string): void {
    this.#notes.push({ offset, text, isLoss: true });
  }

  build(): ForeignCib {
    const sections = SECTIONS.filter((name) => this.of(name).length > 0);
    const children = sections.map((name) => element(name, 0, {}, this.of(name)));
    const sorted = this.#notes.toSorted((a, b) => a.offset - b.offset);
    const notes = sorted.map(
      ({ offset, text }) => `line ${this.#lines.positionAt(offset).line}: ${text}`,
    );
    // These formats name no schema. Use the newest one whose legacy spellings are upgraded.
    const schema = { "validate-with": "pacemaker-2.10" };
    const cib = element("cib", 0, schema, [element("configuration", 0, {}, children)]);
    return { cib, notes, losses: notes.filter((_, at) => sorted[at]!.isLoss) };
  }
}

export function element(
  name: string,
  offset: number,
  fields: Fields,
  children: readonly XmlElement[] = [],
): XmlElement {
  const attributes = Object.entries(fields).flatMap(([key, value]) =>
    value === undefined ? [] : [key, value],
  );
  return { name, attributes, children, offset };
}

/** A block of names and values, such as `instance_attributes`. */
export function valueSet(
  kind: string,
  id: string,
  offset: number,
  values: Iterable<readonly [name: string, value: string | undefined]>,
): XmlElement {
  const pairs = [...values].map(([name, value]) =>
    element("nvpair", offset, { id: `${id}-${name}`, name, value }),
  );
  return element(kind, offset, { id }, pairs);
}

/** Like `valueSet`, but omits empty values, and the whole block if no value remains. */
export function givenValues(
  kind: string,
  id: string,
  offset: number,
  values: Fields,
): XmlElement[] {
  const given = Object.entries(values).filter(([, value]) => value);
  return given.length === 0 ? [] : [valueSet(kind, id, offset, given)];
}
