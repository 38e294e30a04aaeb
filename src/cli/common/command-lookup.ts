import type { Command } from "commander";

/** The commands that the leading words name, from the outermost to the innermost. */
export function commandPath(parent: Command, [word = "", ...rest]: readonly string[]): Command[] {
  const found = parent.commands.find(
    (each) => each.name() === word || each.aliases().includes(word),
  );
  return found === undefined ? [] : [found, ...commandPath(found, rest)];
}

/** The command that all the words name. */
export function commandOf(parent: Command, words: readonly string[]): Command | undefined {
  return [parent, ...commandPath(parent, words)][words.length];
}
