import type { XmlElement } from "./xml-element.ts";

/**
 * A small XML 1.0 reader for CIBs and agent meta-data. It returns elements and attributes with
 * their positions, and optionally text. Comments, processing instructions and a DOCTYPE are
 * skipped. A general DOM would need seconds and hundreds of megabytes for a status section of tens
 * of megabytes.
 */
export interface XmlResult {
  readonly root?: XmlElement;
  readonly error?: XmlError;
}

export interface XmlOptions {
  /** Fills in the `text` of elements. A CIB keeps everything in attributes. */
  readonly keepText?: boolean;
  /**
   * Accepts the usual errors of hand-written XML: a bare `&`, and attributes without quotes,
   * an equals sign, a value, or a space between them.
   */
  readonly lenient?: boolean;
}

export interface XmlError {
  readonly message: string;
  readonly offset: number;
  readonly hint?: string;
}

/** Deeper nesting than any CIB has; stops documents made to exhaust memory. */
const DEPTH_MAX = 200;
/** Bounds the quadratic check for duplicates. CIB elements have about a dozen attributes. */
const ATTRIBUTES_MAX = 500;

/** Reads a document. It never throws: a malformed one gives `error`, and no root. */
export function readXml(text: string, options: XmlOptions = {}): XmlResult {
  try {
    return { root: new XmlReader(text, options).document() };
  } catch (error) {
    if (error instanceof XmlProblem) return { error: error.detail };
    throw error;
  }
}

/** Internal: unwinds the reader; caught in readXml. */
class XmlProblem extends Error {
  readonly detail: XmlError;
  constructor(detail: XmlError) {
    super(detail.message);
    this.detail = detail;
  }
}

interface OpenElement extends XmlElement {
  readonly children: XmlElement[];
  text?: string;
}

const ENTITIES: Readonly<Record<string, string>> = {
  amp: "&",
  lt: "<",
  gt: ">",
  quot: '"',
  apos: "'",
};

/** A value that lacks both quotes, or only the opening one. */
const UNQUOTED_VALUE = /^([^\s<>"']+?)(?:["']|(?=\s|\/?>))/;

class XmlReader {
  readonly #text: string;
  readonly #options: XmlOptions;
  #at: number;
  /** Interns names, which recur thousands of times. */
  readonly #names = new Map<string, string>();

  constructor(text: string, options: XmlOptions) {
    this.#options = options;
    this.#text = text;
    this.#at = text.charCodeAt(0) === 0xfeff ? 1 : 0;
  }

  document(): XmlElement {
    const open: OpenElement[] = [];
    let root: XmlElement | undefined;
    while (this.#toNextTag(open, root !== undefined)) {
      const start = this.#at;
      if (this.#text.charCodeAt(start + 1) === 47 /* / */) {
        this.#closeTag(open);
        continue;
      }
      const parent = open.at(-1);
      if (parent === undefined && root !== undefined) {
        this.#fail("a second root element", start, "a document has exactly one root element");
      }
      const { element, closed } = this.#openTag();
      if (parent === undefined) root = element;
      else parent.children.push(element);
      if (!closed) open.push(element);
      if (open.length > DEPTH_MAX) this.#fail(`elements nested deeper than ${DEPTH_MAX}`, start);
    }
    const last = open.at(-1);
    if (last !== undefined) {
      this.#fail(`element <${last.name}> is never closed`, last.offset, "is the file truncated?");
    }
    if (root === undefined) this.#fail("no element at all", 0, "a CIB begins with <cib>");
    return root;
  }

  /** Moves to the next start or end tag; false at the end of the text. */
  #toNextTag(open: readonly OpenElement[], hasRoot: boolean): boolean {
    for (;;) {
      const at = this.#text.indexOf("<", this.#at);
      const end = at < 0 ? this.#text.length : at;
      if (open.length === 0) this.#requireBlank(this.#at, end, hasRoot);
      if (at < 0) return false;
      if (this.#options.keepText) {
        appendText(open, this.#decode(this.#characters(this.#at, at), this.#at));
      }
      this.#at = at;
      const next = this.#text.charCodeAt(at + 1);
      if (next === 63 /* ? */) this.#skip("?>", "processing instruction");
      else if (next !== 33 /* ! */) return true;
      else if (this.#text.startsWith("<!--", at)) this.#skip("-->", "comment");
      else if (this.#text.startsWith("<![CDATA[", at)) this.#cdata(open);
      else if (this.#text.startsWith("<!DOCTYPE", at)) this.#skipDoctype();
      else this.#fail("unknown markup after <!", at);
    }
  }

  #cdata(open: readonly OpenElement[]): void {
    const start = this.#at + "<![CDATA[".length;
    this.#skip("]]>", "CDATA section");
    if (this.#options.keepText) appendText(open, this.#characters(start, this.#at - "]]>".length));
  }

  /** Returns character data with normalized line ends (XML 1.0, section 2.11). */
  #characters(start: number, end: number): string {
    return this.#text.slice(start, end).replace(/\r\n?/g, "\n");
  }

  #requireBlank(start: number, end: number, hasRoot: boolean): void {
    for (let i = start; i < end; i++) {
      if (isSpace(this.#text.charCodeAt(i))) continue;
      if (hasRoot)
        this.#fail(
          "text after the end of the XML",
          i,
          "remove it; it may be a copied shell prompt",
        );
      const hint =
        end < this.#text.length
          ? "remove the text before the first <"
          : "`cibadmin --query` prints a CIB; for other files: paceline import crm, pcs or corosync";
      this.#fail("this is not XML", i, hint);
    }
  }

  #skip(terminator: string, what: string): void {
    const end = this.#text.indexOf(terminator, this.#at + 2);
    if (end < 0) this.#fail(`${what} is never closed`, this.#at, `expected ${terminator}`);
    this.#at = end + terminator.length;
  }

  #skipDoctype(): void {
    const start = this.#at;
    const end = this.#text.indexOf(">", start);
    const bracket = this.#text.indexOf("[", start);
    if (end < 0) this.#fail("DOCTYPE is never closed", start);
    if (bracket >= 0 && bracket < end) {
      this.#fail("a DOCTYPE with declarations is not supported", start, "remove it");
    }
    this.#at = end + 1;
  }

  #closeTag(open: OpenElement[]): void {
    const start = this.#at;
    this.#at += 2;
    const name = this.#name();
    this.#space();
    if (this.#text.charCodeAt(this.#at) !== 62 /* > */) {
      this.#fail(`expected > after </${name}`, this.#at);
    }
    this.#at++;
    const last = open.pop();
    if (last === undefined) this.#fail(`</${name}> closes nothing`, start);
    if (last.name !== name) {
      this.#fail(
        `</${name}>, but </${last.name}> is expected`,
        start,
        "close the inner element first",
      );
    }
    if (last.text !== undefined) appendText(open, last.text);
  }

  #openTag(): { element: OpenElement; closed: boolean } {
    const offset = this.#at++;
    const name = this.#name();
    const attributes: string[] = [];
    for (;;) {
      const spaced = this.#space();
      const code = this.#text.charCodeAt(this.#at);
      if (code === 62 /* > */) {
        this.#at++;
        return { element: { name, attributes, children: [], offset }, closed: false };
      }
      if (code === 47 /* / */ && this.#endsEmptyTag()) {
        return { element: { name, attributes, children: [], offset }, closed: true };
      }
      if (Number.isNaN(code)) this.#fail(`tag <${name} is never closed`, offset);
      if (!spaced && !this.#options.lenient)
        this.#fail(`unexpected character in tag <${name}>`, this.#at);
      this.#attribute(name, attributes);
    }
  }

  /** Consumes `/>`, starting at the slash; returns false if no `>` follows. */
  #endsEmptyTag(): boolean {
    let end = this.#at + 1;
    while (this.#options.lenient && /[\s/]/.test(this.#text.charAt(end))) end++;
    if (this.#text[end] !== ">") return false;
    this.#at = end + 1;
    return true;
  }

  #attribute(element: string, attributes: string[]): void {
    const start = this.#at;
    const name = this.#name();
    if (attributes.length >= 2 * ATTRIBUTES_MAX) {
      this.#fail(`<${element}> has more than ${ATTRIBUTES_MAX} attributes`, start);
    }
    for (let i = 0; i < attributes.length; i += 2) {
      if (attributes[i] === name) this.#fail(`attribute ${name} is given twice`, start);
    }
    this.#space();
    if (this.#text.charCodeAt(this.#at) === 61 /* = */) {
      this.#at++;
      this.#space();
      attributes.push(name, this.#value(name));
    } else if (this.#options.lenient) {
      const hasValue = /["']/.test(this.#text.charAt(this.#at));
      attributes.push(name, hasValue ? this.#value(name) : name);
    } else this.#fail(`attribute ${name} of <${element}> has no value`, start, `write ${name}="…"`);
  }

  #value(name: string): string {
    const quote = this.#text[this.#at];
    if (quote !== '"' && quote !== "'") return this.#unquotedValue(name);
    const begin = this.#at + 1;
    const end = this.#text.indexOf(quote, begin);
    if (end < 0) this.#fail(`the value of ${name} is never closed`, begin, `expected ${quote}`);
    const raw = this.#text.slice(begin, end);
    const less = raw.indexOf("<");
    if (less >= 0) {
      this.#fail("< within a value", begin + less, "add the missing closing quote, or write &lt;");
    }
    this.#at = end + 1;
    return this.#decode(/[\t\n\r]/.test(raw) ? raw.replace(/\r\n|[\t\n\r]/g, " ") : raw, begin);
  }

  #unquotedValue(name: string): string {
    const begin = this.#at;
    const found = this.#options.lenient ? UNQUOTED_VALUE.exec(this.#text.slice(begin)) : null;
    if (found === null)
      this.#fail(`the value of ${name} is not in quotes`, begin, `write ${name}="…"`);
    this.#at += found[0].length;
    return this.#decode(found[1]!, begin);
  }

  /** Replaces character references and XML's predefined entities. */
  #decode(raw: string, begin: number): string {
    if (!raw.includes("&")) return raw;
    const reference = this.#options.lenient ? /&(#?\w+);?/g : /&([^;&\s]*);?/g;
    return raw.replace(reference, (found, entity, at) => {
      const text = found.endsWith(";") ? entityText(entity) : undefined;
      if (text === undefined) {
        this.#fail(`unknown entity ${found}`, begin + Number(at), "write & as &amp;");
      }
      return text;
    });
  }

  #name(): string {
    const start = this.#at;
    while (isNameCode(this.#text.charCodeAt(this.#at))) this.#at++;
    if (this.#at === start) this.#fail("expected a name", start, "write < as &lt;");
    const name = this.#text.slice(start, this.#at);
    const known = this.#names.get(name);
    if (known !== undefined) return known;
    this.#names.set(name, name);
    return name;
  }

  #space(): boolean {
    const start = this.#at;
    while (isSpace(this.#text.charCodeAt(this.#at))) this.#at++;
    return this.#at > start;
  }

  #fail(message: string, offset: number, hint?: string): never {
    throw new XmlProblem(hint === undefined ? { message, offset } : { message, offset, hint });
  }
}

function appendText(open: readonly OpenElement[], text: string): void {
  const element = open.at(-1);
  if (element !== undefined) element.text = (element.text ?? "") + text;
}

function isSpace(code: number): boolean {
  return code === 32 || code === 10 || code === 9 || code === 13;
}

/** Letters, digits and . - _ : and anything beyond ASCII, as XML 1.0 §2.3 in short. */
function isNameCode(code: number): boolean {
  return (
    (code >= 97 && code <= 122) ||
    (code >= 65 && code <= 90) ||
    (code >= 48 && code <= 58) ||
    code === 45 ||
    code === 95 ||
    code === 46 ||
    code > 127
  );
}

function entityText(entity: string): string | undefined {
  if (!entity.startsWith("#")) {
    return Object.hasOwn(ENTITIES, entity) ? ENTITIES[entity] : undefined;
  }
  const hex = /^#x([0-9a-fA-F]{1,6})$/.exec(entity);
  const decimal = /^#([0-9]{1,7})$/.exec(entity);
  const code = hex ? Number.parseInt(hex[1]!, 16) : decimal ? Number(decimal[1]) : Number.NaN;
  if (!(code > 0 && code <= 0x10ffff)) return undefined;
  return String.fromCodePoint(code);
}
