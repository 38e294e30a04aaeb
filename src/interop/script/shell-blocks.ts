/** A simple command, and the blocks that it is in. */
export interface PlacedCommand {
  readonly words: readonly string[];
  /** It may run never, or more than once. */
  readonly isConditional: boolean;
  readonly isInSubshell: boolean;
}

/** `body` is that of a condition, a loop or a function. */
type Block = "body" | "case" | "subshell" | "conditional subshell";

/** Follows the compound commands of a script: conditions, loops, functions and subshells. */
export class ShellBlocks {
  readonly #open: Block[] = [];
  #conditions = 0;

  /** Strips keywords and brackets from the words of a command. `isAlternative`: it follows `||` or the like. */
  place(written: readonly string[], isAlternative: boolean): PlacedCommand {
    const words = [...written];
    const isGuarded = isAlternative || /^(elif|function|[\w-]+\(\))$/.test(words[0] ?? "");
    let at = 0;
    for (let count = 1; count > 0; at += count) count = this.#keywordsAt(words, at, isGuarded);
    const isConditional = isGuarded || this.#conditions > 0;
    const isInSubshell = this.#open.length > this.#conditions;
    return { words: this.#withoutClosing(words.slice(at)), isConditional, isInSubshell };
  }

  /** Returns the number of words at this place that are syntax. */
  #keywordsAt(words: string[], at: number, isGuarded: boolean): number {
    const isPattern = this.#open.at(-1) === "case" && /^\(?[^(]*\)$/.test(words[at] ?? "");
    if (isPattern) return 1;
    const brackets = /^\(*/.exec(words[at] ?? "")![0].length;
    for (let i = 0; i < brackets; i++) this.#push(isGuarded ? "conditional subshell" : "subshell");
    if (brackets > 0) words[at] = words[at]!.slice(brackets);
    const word = words[at];
    if (word === undefined) return 0;
    if (word === "case" && words[at + 2] === "in") {
      this.#push("case");
      return 3;
    }
    const isNamed = word === "function" || /^\(\)\{?$/.test(words[at + 1] ?? "");
    if (/^(then|do|\{|[\w-]+\(\)\{)$/.test(word) || (isNamed && words[at + 1]?.endsWith("{")))
      this.#push("body");
    else if (/^(fi|elif|done|esac|\})$/.test(word)) this.#pop();
    else if (!isNamed && !/^(|if|else|while|until|!|[\w-]+\(\))$/.test(word)) return 0;
    return isNamed ? 2 : 1;
  }

  /** Removes the brackets that end subshells. */
  #withoutClosing(words: readonly string[]): string[] {
    let depth = 0;
    return words.flatMap((word) => {
      const bare = word.replace(/\\.|"[^"]*"|'[^']*'/gs, "_");
      depth += bare.split("(").length - bare.split(")").length;
      let end = word.length;
      for (; depth < 0 && word[end - 1] === ")" && this.#open.at(-1)?.endsWith("subshell"); end--) {
        this.#pop();
        depth++;
      }
      return end === 0 ? [] : word.slice(0, end);
    });
  }

  #push(block: Block): void {
    this.#open.push(block);
    if (block !== "subshell") this.#conditions++;
  }

  #pop(): void {
    if ((this.#open.pop() ?? "subshell") !== "subshell") this.#conditions--;
  }
}

/** Programs that run their arguments unchanged on this host, with those of their options that take a value. */
const WRAPPERS: Readonly<Record<string, string>> = {
  sudo: "ugpCDT",
  doas: "u",
  env: "uC",
  nice: "n",
  timeout: "sk",
  command: "",
  exec: "",
  nohup: "",
  time: "",
};

export function programName(word = ""): string {
  return word.slice(word.lastIndexOf("/") + 1);
}

/** Strips `NAME=VALUE`, `sudo -u root` and the like from the start of a command. */
export function withoutWrappers(words: readonly string[]): readonly string[] {
  let at = 0;
  for (;;) {
    while (/^\w+=(?!\$\()/.test(words[at] ?? "")) at++;
    const name = programName(words[at]);
    if (!Object.hasOwn(WRAPPERS, name)) return words.slice(at);
    for (at++; words[at]?.startsWith("-"); at++) {
      if (name === "command" && /v/i.test(words[at]!)) return [];
      if (/^-\w+$/.test(words[at]!) && WRAPPERS[name]!.includes(words[at]!.at(-1)!)) at++;
    }
    if (name === "timeout") at++;
  }
}
