/** Variable expansion as described in keepalived.conf(5), "Parameter substitution". */

/** The host for which a configuration is read. */
export interface KeepalivedPlace {
  /** The short host name, or the argument of `keepalived -i`. */
  readonly host: string;
  readonly environment: Readonly<Record<string, string | undefined>>;
}

const NAMED = /\$(?:\{(\w+)((?:[ \t]+\w+)*)\}|(\w+))/g;

export class KeepalivedVariables {
  readonly #place: KeepalivedPlace;
  readonly #values = new Map<string, string>();
  /** Remarks on guessed values, which the operator should review. */
  readonly guesses = new Set<string>();

  constructor(place: KeepalivedPlace) {
    this.#place = place;
  }

  set(name: string, value: string): void {
    this.#values.set(name, value);
  }

  /** Expands the known variables. `directory` is the file's directory on its original host. */
  replaceIn(text: string, directory: string): string {
    return text.replace(NAMED, (whole, braced: string, words: string, bare: string) => {
      const name = braced ?? bare;
      return this.#values.get(name) ?? this.#predefined(name, words, directory) ?? whole;
    });
  }

  /** keepalived's own definitions (lib/parser.c, set_std_definitions). */
  #predefined(name: string, words = "", directory: string): string | undefined {
    const [first = "", second] = words.trim().split(/[ \t]+/);
    switch (name) {
      case "_INSTANCE":
        return this.#place.host;
      case "_HASH":
        return "#";
      case "_BANG":
        return "!";
      case "_PWD":
        this.guesses.add(`\${_PWD} is ${directory} here: that is where the scripts must be`);
        return directory;
      case "_RANDOM":
        this.guesses.add(
          `\${_RANDOM} is always ${first || "0"} here: with ${second ?? "32767"} as the most, choose a number`,
        );
        return first || "0";
      case "_ENV": {
        const value = this.#place.environment[first];
        this.guesses.add(
          value === undefined
            ? `\${_ENV ${first}} is empty here: import again with the value that keepalived uses: ${first}=VALUE paceline import …`
            : `\${_ENV ${first}} is ${value} here, as in the environment of this command`,
        );
        return value ?? "";
      }
      default:
        return undefined;
    }
  }
}

/** A line that is read several times, with other values in these variables each time. */
export interface RepeatedLine {
  readonly names: readonly string[];
  readonly values: Iterable<readonly string[]>;
  readonly rest: string;
}

/**
 * `~SEQ(NAME, start, step, end) REST`, `~SEQx(…)` in hexadecimal, and `~LST({A, B}, {1, 2}, {3, 4}) REST`
 * (lib/parser.c, add_seq and add_lst); undefined if it is not well-formed.
 */
export function repeatedLine(content: string): RepeatedLine | undefined {
  const [, kind, inner = "", rest = ""] =
    /^~(SEQx?|LST)\s*\(([^()]*)\)\s*([\s\S]*)$/.exec(content) ?? [];
  if (kind === undefined) return undefined;
  if (kind === "LST") {
    const [names = [], ...values] = setsIn(inner);
    return names.length > 0 && values.length > 0 ? { names, values, rest } : undefined;
  }
  const [name = "", ...texts] = inner.split(",").map((text) => text.trim());
  const numbers = texts.map(numberOf);
  const range = rangeOf(numbers);
  if (name === "" || range === undefined || numbers.some(Number.isNaN)) return undefined;
  return { names: [name], values: sequence(range, kind === "SEQx" ? 16 : 10), rest };
}

/** Splits a list whose items are single words or tuples in braces. */
function setsIn(inner: string): string[][] {
  return [...inner.matchAll(/\{([^{}]*)\}|([^\s,{}]+)/g)].map(([, several, single]) => {
    return several === undefined ? [single!] : several.split(",").map((text) => text.trim());
  });
}

/** As strtol(3) with base 0. */
function numberOf(text: string): number {
  const [, sign, digits = ""] = /^([+-]?)(0x[\da-f]+|\d+)$/i.exec(text) ?? [];
  const value = /^0\d/.test(digits) ? Number.parseInt(digits, 8) : Number(digits || Number.NaN);
  return sign === "-" ? -value : value;
}

interface Range {
  readonly start: number;
  readonly step: number;
  readonly end: number;
}

function rangeOf(numbers: readonly number[]): Range | undefined {
  const [one = 0, two = 0, three = 0] = numbers;
  switch (numbers.length) {
    case 1:
      return { start: one < 0 ? -1 : 1, step: one < 1 ? -1 : 1, end: one };
    case 2:
      return { start: one, step: one <= two ? 1 : -1, end: two };
    case 3:
      return two !== 0 && (three - one) * two >= 0
        ? { start: one, step: two, end: three }
        : undefined;
    default:
      return undefined;
  }
}

function* sequence({ start, step, end }: Range, base: number): Generator<readonly string[]> {
  for (let n = start; step > 0 ? n <= end : n >= end; n += step) yield [n.toString(base)];
}
