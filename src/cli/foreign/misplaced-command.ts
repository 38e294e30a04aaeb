import type { Command } from "commander";
import { readableShellWord } from "../../core/shell-word.ts";
import { type CliError, usageError } from "../common/cli-error.ts";
import { commandOf, commandPath } from "../common/command-lookup.ts";

/**
 * The error for a subcommand that was typed without its group, or with another one, such as
 * `paceline migrate web`. It suggests each command of that name, with the same arguments.
 */
export function misplacedCommand(
  program: Command,
  args: readonly string[],
  start = "paceline",
): CliError | undefined {
  const path = commandPath(program, args);
  const [word, ...rest] = args.slice(path.length);
  if (word === undefined || path.at(-1)?.commands.length === 0) return undefined;
  const homes = [[], ...program.commands.map((group) => [group.name()])];
  const lines = homes.flatMap((home) => {
    const found = commandOf(program, [...home, word]);
    if (found === undefined || found.description() === "") return [];
    const line = [...home, word, ...rest].map(readableShellWord).join(" ");
    return [`${start} ${line}  # ${found.description()}`];
  });
  if (lines.length === 0) return undefined;
  const typed = args.slice(0, path.length + 1).join(" ");
  const question = lines.length === 1 ? "did you mean this one?" : "did you mean one of these?";
  return usageError(`there is no command "${typed}"; ${question}`, lines.join("\n  "));
}
