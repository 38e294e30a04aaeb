import { readFileSync } from "node:fs";
import type { Command, Option } from "commander";
import { packageFile } from "../../io/package-files.ts";
import { helpTopics } from "../common/help-topics.ts";

/** The source of completions for each argument name. */
const SOURCES: Readonly<
  Record<string, "nodes" | "sites" | "resources" | "servers" | "files" | "classes">
> = {
  node: "nodes",
  site: "sites",
  resource: "resources",
  "resource|node|site": "resources",
  server: "servers",
  file: "files",
  "name=file": "files",
  path: "files",
  dir: "files",
  class: "classes",
};

/**
 * The bash completion, made from the program itself so that it knows every command and option.
 * Names of nodes and resources come from the daemon when Tab is pressed.
 */
export function bashCompletion(program: Command): string {
  const cases = entries(program, []).map(([path, words, args, values]) => {
    const sources = args.length === 0 ? "" : ` args="${args.join(" ")}"`;
    return `    "${path}") words="${words.join(" ")}"${sources} values="${values.join(" ")}" ;;`;
  });
  const valued = [...new Set(valuedOptions(program))].sort().join(" | ");
  return readFileSync(packageFile("dist/cli/setup/completion.bash"), "utf8")
    .replace("# @CASES@", cases.join("\n"))
    .replace("@VALUED@", valued)
    .replace("@PAGES@", helpTopics().join(" "));
}

type Entry = readonly [
  path: string,
  words: readonly string[],
  args: readonly string[],
  values: readonly string[],
];

/** `FLAG:SOURCE` for each flag of an option whose value can be completed. */
function valueSources({ flags, long, short }: Option): string[] {
  const source = SOURCES[/<(.+)>/.exec(flags)?.[1] ?? ""];
  return [long, short].flatMap((flag) => (flag && source ? `${flag}:${source}` : []));
}

function entries(command: Command, path: readonly string[]): Entry[] {
  const visible = command.createHelp().visibleCommands(command);
  const commands = visible.filter((each) => each.name() !== "help");
  const options = command.options.map((option) => option.long ?? option.short ?? "");
  const args = command.registeredArguments.map(
    (argument) => (SOURCES[argument.name()] ?? "none") + (argument.variadic ? "..." : ""),
  );
  const values = [
    ...command.options,
    ...command.createHelp().visibleGlobalOptions(command),
  ].flatMap(valueSources);
  const words = [...commands.map((each) => each.name()), ...options];
  const below = commands.flatMap((each) => entries(each, [...path, each.name()]));
  return [[path.join(" "), words, args, values], ...below];
}

/** The options that take a value, which must not be counted as an argument. */
function valuedOptions(command: Command): string[] {
  const own = command.options.filter((option) => option.required);
  const names = own.flatMap(({ long, short }) => [long, short]).filter((name) => name != null);
  return [...names, ...command.commands.flatMap(valuedOptions)];
}
