import { didYouMean } from "../../core/suggestion.ts";
import type { AttributeExpression, Expression, Rule } from "../../model/definition/rule.ts";
import { parseScore, type Score } from "../../model/definition/score.ts";
import type { Span } from "../yaml/source-text.ts";
import { checkDate, checkDateBounds, checkDateExpression } from "./date-checks.ts";
import { isDateOperator, parseDateCondition } from "./date-expression.ts";
import { freeId, type LoadContext } from "./load-context.ts";
import { type RuleWord, splitRule } from "./rule-tokens.ts";
import { quote, type Word } from "./value-readers.ts";

const COMPARISONS = ["lt", "gt", "lte", "gte", "eq", "ne"] as const;
const SYMBOLS: ReadonlyMap<string, string> = new Map([
  ["=", "eq"],
  ["==", "eq"],
  ["!=", "ne"],
  ["<", "lt"],
  [">", "gt"],
  ["<=", "lte"],
  [">=", "gte"],
]);
const TYPES = ["string", "integer", "number", "version"];
const NESTING_MAX = 16;
export const RULE_EXAMPLE = "defined ping and ping gt 0";

/** The optional prefix of a rule expression: `$role=Promoted 100: …`. */
export interface RuleHead {
  readonly id?: string;
  readonly role?: string;
  readonly score?: Score;
  readonly scoreAttribute?: string;
}

/** A rule that could not be read; caught in this file only. */
class RuleProblem extends Error {
  readonly at: { start: number; end: number };
  readonly hint: string;
  constructor(message: string, at: { start: number; end: number }, hint: string) {
    super(message);
    this.at = at;
    this.hint = hint;
  }
}

/**
 * Reads a rule in crmsh syntax: `CONDITION [and|or CONDITION …]`, with parentheses for nested
 * rules. A Pacemaker rule has one operator, so mixing both without parentheses is rejected as
 * ambiguous.
 */
export function readRule(
  context: LoadContext,
  word: Word,
  owner: string,
  head: RuleHead = {},
): Rule | undefined {
  try {
    return new RuleParser(context, word, owner).parse(head);
  } catch (problem) {
    if (!(problem instanceof RuleProblem)) throw problem;
    const span = innerSpan(context, word, problem.at);
    context.report.error("BAD_RULE", span, problem.message, problem.hint);
    return undefined;
  }
}

/** Locates part of a scalar. Falls back to the whole scalar if it has escapes or spans lines. */
function innerSpan(context: LoadContext, word: Word, at: { start: number; end: number }): Span {
  const written = context.text.slice(word.span.start, word.span.end);
  const offset = written.indexOf(word.text);
  if (offset < 0 || word.text === "") return word.span;
  const start = word.span.start + offset;
  return { start: start + at.start, end: start + Math.max(at.end, at.start + 1) };
}

class RuleParser {
  readonly #context: LoadContext;
  readonly #word: Word;
  readonly #owner: string;
  readonly #words: readonly RuleWord[];
  #next = 0;

  constructor(context: LoadContext, word: Word, owner: string) {
    this.#context = context;
    this.#word = word;
    this.#owner = owner;
    const words = splitRule(word.text);
    const all = { start: 0, end: word.text.length };
    if (words === undefined) {
      const hint = "close it after the value: ping eq 'a b'";
      throw new RuleProblem("a quote in the rule is not closed", all, hint);
    }
    if (words.length === 0) throw new RuleProblem("the rule is empty", all, RULE_EXAMPLE);
    this.#words = words;
  }

  parse(given: RuleHead): Rule {
    const head = { ...given, ...this.#head() };
    const id = freeId(this.#context, head.id ?? `${this.#owner}-rule`, this.#word.span);
    const rule = this.#alternatives(id, 0);
    if (this.#peek() !== undefined) {
      const hint = "remove it, or open a parenthesis before it";
      throw this.#problem("this does not belong to the rule", hint);
    }
    const { id: _, ...rest } = head;
    return { ...rule, ...rest };
  }

  /** Reads `$id=…`, `$role=…`, and a score or score attribute followed by a colon. */
  #head(): RuleHead {
    const head: { -readonly [Key in keyof RuleHead]: RuleHead[Key] } = {};
    for (let word = this.#peek(); word !== undefined; word = this.#peek()) {
      const setting = /^\$(id|role)=(.+)$/.exec(word.text);
      const score = /^(.+):$/.exec(word.text)?.[1];
      if (setting) head[setting[1] as "id" | "role"] = setting[2]!;
      else if (score !== undefined && !word.quoted) {
        const number = parseScore(score.replace(/^([+-]?)inf$/i, "$1INFINITY"));
        if (number === undefined) head.scoreAttribute = score;
        else head.score = number;
      } else return head;
      this.#next += 1;
    }
    return head;
  }

  #alternatives(id: string, depth: number): Rule {
    const conditions = [this.#condition(`${id}-1`, depth)];
    let operator: string | undefined;
    for (let word = this.#peek(); word !== undefined && word.text !== ")"; word = this.#peek()) {
      const found = word.quoted ? "" : word.text.toLowerCase();
      if (found !== "and" && found !== "or") {
        const message = `"and" or "or" is missing before ${quote(word.text)}`;
        throw this.#problem(message, "if it is part of a value, put the value in quotes");
      }
      if (operator !== undefined && operator !== found) {
        throw this.#problem('"and" and "or" are mixed', "add parentheses: a or (b and c)");
      }
      operator = found;
      this.#next += 1;
      conditions.push(this.#condition(`${id}-${conditions.length + 1}`, depth));
    }
    if (operator === "and") checkDateBounds(this.#context, conditions, this.#word.span);
    return { id, booleanOp: operator === "or" ? "or" : "and", conditions };
  }

  #condition(id: string, depth: number): Rule | Expression {
    const word = this.#take("a condition", `like ${RULE_EXAMPLE}`);
    const following = this.#peek();
    if (word.text === "(" && !word.quoted) return this.#nested(id, depth);
    if (word.quoted) return this.#comparison(id, word);
    if (word.text === "date" && following !== undefined && isDateOperator(following.text)) {
      return this.#date(id);
    }
    if (following !== undefined && this.#isComparison(following)) {
      return this.#comparison(id, word);
    }
    if (word.text === "defined" || word.text === "not_defined") {
      const name = this.#take("the name of a node attribute", "like defined ping");
      this.#use(name);
      return { kind: "attribute", id, attribute: name.text, operation: word.text };
    }
    if (word.text === "date") return this.#date(id);
    if (word.text === "resource") return this.#resource(id);
    if (word.text === "op") return this.#operation(id);
    return this.#comparison(id, word);
  }

  #nested(id: string, depth: number): Rule {
    if (depth >= NESTING_MAX) {
      throw this.#problem("the rule is nested too deeply", "split it into several rules");
    }
    const rule = this.#alternatives(id, depth + 1);
    const closing = this.#take("a closing parenthesis", "write ) where the nested part ends");
    if (closing.text !== ")") {
      throw this.#problemAt(closing, "a closing parenthesis is missing", "write ) before this");
    }
    return rule;
  }

  #comparison(id: string, left: RuleWord): AttributeExpression {
    const operator = this.#take(
      "a comparison (lt, gt, lte, gte, eq or ne)",
      `defined ${left.text}, or ${left.text} gt 0`,
    );
    const [operation, type] = operator.text.split(":").reverse() as [string, string?];
    if (!(COMPARISONS as readonly string[]).includes(operation)) {
      const meant = SYMBOLS.get(operation);
      const hint = meant
        ? `write ${meant}`
        : didYouMean(operation, COMPARISONS, COMPARISONS.join(", "));
      throw this.#problemAt(operator, `${quote(operator.text)} is not a comparison`, hint);
    }
    if (type !== undefined && !TYPES.includes(type)) {
      const hint = didYouMean(type, TYPES, TYPES.join(", "));
      throw this.#problemAt(operator, `${quote(type)} is not a type of comparison`, hint);
    }
    const right = this.#take("a value", `like ${left.text} ${operator.text} 1`);
    this.#use(left);
    return this.#compare(
      id,
      left.text,
      { operation, ...(type === undefined ? {} : { type }) },
      right,
    );
  }

  #use(attribute: RuleWord): void {
    const span = innerSpan(this.#context, this.#word, attribute);
    this.#context.attributeUses.push({ name: attribute.text, span });
  }

  #compare(
    id: string,
    attribute: string,
    how: { operation: string; type?: string },
    right: RuleWord,
  ): AttributeExpression {
    const source = right.quoted ? null : /^(param|meta)\((.+)\)$/.exec(right.text);
    const base = { kind: "attribute" as const, id, attribute, ...how };
    if (source) return { ...base, value: source[2]!, valueSource: source[1]! };
    const numeric = how.type === "number" || how.type === "integer";
    if (numeric && Number.isNaN(Number(right.text)) && !this.#context.simulation) {
      const hint = `digits, or ${attribute} ${how.operation} ${right.text} to compare texts`;
      throw this.#problemAt(right, `${quote(right.text)} is not a number`, hint);
    }
    if (how.type === undefined && /^[lg]te?$/.test(how.operation)) {
      this.#checkNumber(attribute, how.operation, right);
    }
    if (attribute === "#uname" && how.operation === "eq") {
      const span = innerSpan(this.#context, this.#word, right);
      const by = `the rule of ${this.#owner}`;
      this.#context.references.push({ kind: "node", name: right.text, span, by, soft: true });
    }
    return { ...base, value: right.text };
  }

  /** Warns of a non-numeric operand: without a type, lt and gt compare numbers. */
  #checkNumber(attribute: string, operation: string, right: RuleWord): void {
    const { text } = right;
    if (!Number.isNaN(Number(text))) return;
    const first = /^[+-]?\d+(\.\d+)?/.exec(text)?.[0];
    const isVersion = /^\d+(\.\d+){2,}/.test(text);
    const message =
      first === undefined
        ? `${quote(text)} is not a number, so ${attribute} is compared as text`
        : `of ${quote(text)} only ${first} is compared with ${attribute}`;
    const [type, what] = isVersion ? ["version", "versions"] : ["string", "texts"];
    const hint = `write a number, or ${type}:${operation} to compare ${what}`;
    const span = innerSpan(this.#context, this.#word, right);
    this.#context.report.warning("NOT_A_NUMBER", span, message, hint);
  }

  #date(id: string): Expression {
    const rest = this.#words.slice(this.#next);
    const result = parseDateCondition(id, rest);
    if ("problem" in result) {
      const at = result.at ?? this.#words.at(-1)!;
      throw this.#problemAt(at, result.problem, result.hint);
    }
    this.#next += result.used;
    const { start, end } = result.expression;
    for (const bound of [start, end]) {
      const word = rest.find(({ text }) => bound !== undefined && text.endsWith(bound));
      if (word === undefined || bound === undefined) continue;
      checkDate(this.#context, bound, innerSpan(this.#context, this.#word, word));
    }
    const first = innerSpan(this.#context, this.#word, rest[0]!);
    checkDateExpression(this.#context, result.expression, first);
    return result.expression;
  }

  #resource(id: string): Expression {
    const parts = this.#take("an agent", "resource ocf:heartbeat:IPaddr2").text.split(":");
    const [first, second, third] = parts.map((part) => (part === "" ? undefined : part));
    const provider = parts.length === 3 ? second : undefined;
    const type = parts.length === 3 ? third : second;
    return {
      kind: "resource",
      id,
      ...(first === undefined ? {} : { class: first }),
      ...(provider === undefined ? {} : { provider }),
      ...(type === undefined ? {} : { type }),
    };
  }

  #operation(id: string): Expression {
    const name = this.#take("an operation", "op monitor interval=10s").text;
    const interval = /^interval=(.+)$/.exec(this.#peek()?.text ?? "")?.[1];
    if (interval === undefined) return { kind: "operation", id, name };
    this.#next += 1;
    return { kind: "operation", id, name, interval };
  }

  #isComparison(word: RuleWord): boolean {
    if (word.quoted) return false;
    const operation = word.text.split(":").at(-1)!;
    return (COMPARISONS as readonly string[]).includes(operation) || SYMBOLS.has(operation);
  }

  #peek(): RuleWord | undefined {
    return this.#words[this.#next];
  }

  #take(expected: string, hint: string): RuleWord {
    const word = this.#peek();
    if (word === undefined) {
      const last = this.#words.at(-1)!;
      throw new RuleProblem(
        `the rule is incomplete: ${expected} is missing at its end`,
        last,
        hint,
      );
    }
    this.#next += 1;
    return word;
  }

  #problem(message: string, hint: string): RuleProblem {
    return this.#problemAt(this.#peek() ?? this.#words.at(-1)!, message, hint);
  }

  #problemAt(at: { start: number; end: number }, message: string, hint: string): RuleProblem {
    return new RuleProblem(message, at, hint);
  }
}
