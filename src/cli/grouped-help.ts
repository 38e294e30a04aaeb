import type { Command, Help, Option } from "commander";
import { commandOf } from "./common/command-lookup.ts";
import { HELP_GROUPS, type HelpGroup } from "./help-groups.ts";

/** Only the layout changes: completion, suggestions and the man page still see every command. */
export function groupHelp(program: Command): void {
  for (const [path, groups] of Object.entries(HELP_GROUPS)) {
    const command = commandOf(program, path.split(" ").slice(1))!;
    command.configureHelp({
      ...command.configureHelp(),
      formatHelp: (_command, help) => groupedHelp(command, groups, help),
    });
  }
}

function groupedHelp(command: Command, groups: readonly HelpGroup[], help: Help): string {
  const options = [...help.visibleOptions(command), ...help.visibleGlobalOptions(command)];
  const optionRow = (option: Option): Row => [option.flags, help.optionDescription(option)];
  const sections = [
    `Usage: ${help.commandUsage(command)}`,
    help.commandDescription(command),
    ...groups.map((group) => groupText(command, group, help)),
    ["Options:", ...rowLines(options.map(optionRow), help)].join("\n"),
  ];
  return `${sections.join("\n\n")}\n`;
}

function groupText(parent: Command, { title, commands, example }: HelpGroup, help: Help): string {
  if (example === undefined)
    return help.boxWrap(`${title}: ${commands.join(", ")}`, help.helpWidth ?? WIDTH);
  const rows = commands.map((path): Row => {
    const command = commandOf(parent, path.split(" "))!;
    return [command.commands.length > 0 ? `${path} …` : path, command.description()];
  });
  return [`${title}:`, ...rowLines(rows, help), `  Example: ${example}`].join("\n");
}

type Row = readonly [term: string, description: string];

const WIDTH = 80;
const TERM_WIDTH = 16;

function rowLines(rows: readonly Row[], help: Help): string[] {
  return rows.map(([term, description]) => help.formatItem(term, TERM_WIDTH, description, help));
}
