import { EditError } from "../../../config/edit/edit-error.ts";

export function refuse(why: string, hint?: string): never {
  throw new EditError("USAGE", why, hint);
}

/** The arguments of a command, after the words that name it. */
export interface PcsArguments {
  readonly words: readonly string[];
  /** Options such as `--group NAME`, without their dashes. */
  readonly options: ReadonlyMap<string, string>;
  readonly offset: number;
}

export type Values = Record<string, string>;

const VALUED = /^(f|u|p|group|before|after|name|node|transport|token|request-timeout)$/;

/** These affect only how pcs runs. */
const WITHOUT_EFFECT =
  /^(f|force|wait|debug|yes|start|enable|local|autocorrect|request-timeout|agent-validation|no-default-ops)$/;

/** Separates options from words. pcs 0.9 writes the keywords `clone` and `master` as options. */
export function readArguments(all: readonly string[], offset: number): PcsArguments {
  const words: string[] = [];
  const options = new Map<string, string>();
  for (let i = 0; i < all.length; i++) {
    const word = all[i]!;
    const [, long, value, short] = /^--([\w-]+)(?:=(.*))?$|^-([a-z])$/s.exec(word) ?? [];
    const name = long ?? short;
    if (name === "clone" || name === "master" || name === "promotable") words.push(name);
    else if (name !== undefined) {
      const given = value ?? (VALUED.test(name) ? all[++i] : undefined);
      if (!WITHOUT_EFFECT.test(name)) options.set(name, given ?? "");
    } else if (word !== "--") words.push(word);
  }
  return { words, options, offset };
}

export function isPair(word: string): boolean {
  return word.indexOf("=") > 0;
}

/** Reads `NAME=VALUE` words. A stray word is not quoted, because it may be part of a password. */
export function pairsOf(words: readonly string[]): Values {
  const pairs = words.map((word, i) => {
    if (!/^(?!__proto__=|<<=)[^=\s]+=/.test(word)) {
      const place =
        i === 0 ? `in place of "${word}"` : `after the value of ${words[i - 1]!.split("=")[0]}`;
      refuse(
        `expected NAME=VALUE ${place}`,
        "put no spaces around =, and quote a value that contains spaces",
      );
    }
    return [word.slice(0, word.indexOf("=")), word.slice(word.indexOf("=") + 1)];
  });
  return Object.fromEntries(pairs);
}

/** Separates the `NAME=VALUE` words from the others. */
export function namesAndPairs(words: readonly string[]): [names: string[], pairs: Values] {
  return [words.filter((word) => !isPair(word)), pairsOf(words.filter(isPair))];
}

/** Splits words at keywords. The first part has the keyword "". */
export function partsOf(words: readonly string[], keywords: RegExp): [string, string[]][] {
  const parts: [string, string[]][] = [["", []]];
  for (const word of words) {
    if (keywords.test(word)) parts.push([word, []]);
    else parts.at(-1)![1].push(word);
  }
  return parts;
}
