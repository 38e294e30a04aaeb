import type { XmlElement } from "../../core/xml/xml-element.ts";
import { element, type Fields } from "../cib/cib-builder.ts";
import type { CrmWord } from "./crm-lines.ts";

/** A command that crmsh refuses, or that cannot be imported. `CrmSession` catches it. */
export class CrmSyntaxError extends Error {
  readonly offset: number;

  constructor(message: string, offset: number) {
    super(message);
    this.offset = offset;
  }
}

/** A cursor over the words of one command. */
export class CrmCursor {
  readonly #words: readonly CrmWord[];
  #at = 0;
  #last: number;

  constructor(words: readonly CrmWord[], offset = words[0]?.offset ?? 0) {
    this.#words = words;
    this.#last = offset;
  }

  get isDone(): boolean {
    return this.#at >= this.#words.length;
  }

  /** The offset of the next word, or of the last word at the end. */
  get offset(): number {
    return this.#words[this.#at]?.offset ?? this.#last;
  }

  get next(): string | undefined {
    return this.#words[this.#at]?.text;
  }

  get afterNext(): string | undefined {
    return this.#words[this.#at + 1]?.text;
  }

  /** Consumes the next word, and fails if there is none. */
  take(what: string): string {
    const word = this.#words[this.#at];
    if (word === undefined) return this.fail(`expected ${what} at its end`);
    this.#at++;
    this.#last = word.offset;
    return word.text;
  }

  /** Consumes the next word if it matches. */
  match(form: RegExp): RegExpExecArray | undefined {
    const found = this.next === undefined ? null : form.exec(this.next);
    if (found === null) return undefined;
    this.take("a word");
    return found;
  }

  /** Consumes all remaining words. */
  rest(): readonly CrmWord[] {
    const words = this.#words.slice(this.#at);
    this.#at = this.#words.length;
    return words;
  }

  /** Fails unless all words are consumed. */
  end(): void {
    if (!this.isDone) this.fail(`${this.next} is not allowed here`);
  }

  fail(message: string): never {
    throw new CrmSyntaxError(message, this.offset);
  }
}

/** Keywords that begin the next part of a command (TERMINATORS in crmsh/parse.py). */
const PARTS =
  /^(params|meta|utilization|operations|op|op_params|op_meta|rule|attributes|network|storage|primitive|to|select|\}|\{)$/i;

const OPERATORS = /^(?:(string|integer|number|version):)?(lt|gt|lte|gte|eq|ne)$/i;

const WORDS_FOR_SCORES: Readonly<Record<string, string>> = {
  advisory: "0",
  mandatory: "INFINITY",
};

/** `score`, or the attribute that holds it (validate_score in crmsh/parse.py). */
export function scoreFields(text: string): Fields {
  const word = WORDS_FOR_SCORES[text.toLowerCase()];
  if (word !== undefined) return { score: word };
  const [, sign = "", amount = ""] = /^([+-]?)(inf(?:inity)?|\d+)$/i.exec(text) ?? [];
  if (amount === "") return { "score-attribute": text };
  return { score: `${sign === "-" ? "-" : ""}${/^\d/.test(amount) ? amount : "INFINITY"}` };
}

/**
 * `[$id=ID | $id-ref=ID] [SCORE:] [rule …] [NAME=VALUE …]` (match_attr_list in crmsh/parse.py) as a block of
 * the given kind.
 */
export function readValues(words: CrmCursor, kind: string, ownId: string): XmlElement {
  const offset = words.offset;
  const reference = words.match(/^\$id-ref=(.*)$/i)?.[1];
  if (reference !== undefined) return element(kind, offset, { "id-ref": reference });
  const id = words.match(/^\$id=(.*)$/i)?.[1] ?? ownId;
  const score = words.match(/^([^:=]+):$/)?.[1];
  const rules = readRules(words, id);
  return element(kind, offset, { id, ...(score === undefined ? {} : scoreFields(score)) }, [
    ...rules,
    ...readPairs(words, id),
  ]);
}

/** `NAME=VALUE`, `$ID:NAME=VALUE`, `@ID:NAME`, or `NAME` alone. */
export function readPairs(words: CrmCursor, owner: string): XmlElement[] {
  const pairs: XmlElement[] = [];
  while (words.next !== undefined && !PARTS.test(words.next)) {
    const offset = words.offset;
    const text = words.take("NAME=VALUE");
    const reference = /^@([^:]+)(?::(.+))?$/.exec(text);
    if (reference !== null) {
      pairs.push(element("nvpair", offset, { "id-ref": reference[1], name: reference[2] }));
      continue;
    }
    const [, ownId, name = text, value] = /^(?:\$([^:=]+):)?([^=]+)=(.*)$/s.exec(text) ?? [];
    pairs.push(element("nvpair", offset, { id: ownId ?? `${owner}-${name}`, name, value }));
  }
  return pairs;
}

/** `rule [$id=ID] [$role=ROLE] [SCORE:] EXPRESSION [and|or EXPRESSION …]`, any number of them. */
export function readRules(words: CrmCursor, owner: string): XmlElement[] {
  const rules: XmlElement[] = [];
  while (words.next?.toLowerCase() === "rule") {
    const offset = words.offset;
    words.take("rule");
    const [, isReference, given] = words.match(/^\$id(-ref)?=(.*)$/i) ?? [];
    const id = given ?? `${owner}-rule${rules.length === 0 ? "" : `-${rules.length}`}`;
    const role = words.match(/^\$?role=(.+)$/i)?.[1];
    if (isReference !== undefined) {
      rules.push(element("rule", offset, { "id-ref": id, role }));
      continue;
    }
    const score = words.match(/^([^:]+):$/)?.[1] ?? "INFINITY";
    const expressions = [readExpression(words, `${id}-1`)];
    let combined: string | undefined;
    for (let word = words.match(/^(and|or)$/i); word; word = words.match(/^(and|or)$/i)) {
      combined = word[1]!.toLowerCase();
      expressions.push(readExpression(words, `${id}-${expressions.length + 1}`));
    }
    const fields = { id, role, ...scoreFields(score), "boolean-op": combined };
    rules.push(element("rule", offset, fields, expressions));
  }
  return rules;
}

function readExpression(words: CrmCursor, id: string): XmlElement {
  const offset = words.offset;
  if (words.match(/^date$/i)) return readDate(words, id, offset);
  const unary = words.match(/^(defined|not_defined)$/i)?.[1]?.toLowerCase();
  const attribute = words.take("an attribute");
  if (unary !== undefined)
    return element("expression", offset, { id, attribute, operation: unary });
  const operator = words.match(OPERATORS);
  if (operator === undefined) {
    return words.fail(`expected lt, gt, lte, gte, eq or ne after ${attribute}`);
  }
  const written = words.take("a value");
  const [, source, inner] = /^(param|meta|literal)\{(\S+)\}$/.exec(written) ?? [];
  return element("expression", offset, {
    id,
    attribute,
    operation: operator[2]!.toLowerCase(),
    type: operator[1]?.toLowerCase(),
    value: inner ?? written,
    "value-source": source,
  });
}

/** `date lt|gt DATE`, `date in start=… end=…|DURATION`, `date spec hours=9-16` (match_date). */
function readDate(words: CrmCursor, id: string, offset: number): XmlElement {
  const kind = words.take("lt, gt, in or spec").toLowerCase();
  if (kind === "lt" || kind === "gt") {
    const edge = { [kind === "lt" ? "end" : "start"]: words.take("a date") };
    return element("date_expression", offset, { id, operation: kind, ...edge });
  }
  const isRange = /^in(_range)?$/.test(kind);
  if (!isRange && !/^(date_)?spec$/.test(kind)) return words.fail(`date ${kind} means nothing`);
  const fields: Record<string, string> = {};
  const parts: Record<string, string> = {};
  for (let pair = words.match(/^(\w+)=(.*)$/); pair; pair = words.match(/^(\w+)=(.*)$/)) {
    const isEdge = isRange && /^(start|end)$/.test(pair[1]!);
    (isEdge ? fields : parts)[pair[1]!] = pair[2]!;
  }
  const operation = isRange ? "in_range" : "date_spec";
  const inner = element(isRange ? "duration" : "date_spec", offset, { id: `${id}-date`, ...parts });
  const children = Object.keys(parts).length === 0 ? [] : [inner];
  return element("date_expression", offset, { id, operation, ...fields }, children);
}
