import { type Command, Option } from "commander";
import { usageError } from "../common/cli-error.ts";
import {
  type Action,
  type CommandMaker,
  commandGroup,
  type OptionSpec,
} from "../common/command-maker.ts";
import { DRY_RUN, readCount, WAIT, YES } from "../common/program-options.ts";
import type { ClusterOptions } from "./cluster-command.ts";
import type { DefinitionPart } from "./definition-listings.ts";
import type { AddNodeOptions } from "./node-edit-commands.ts";
import type { EditOptions } from "./pcs-edit.ts";

export type Edit = Action<ClusterOptions & AddNodeOptions & EditOptions>;

const APPLY: readonly OptionSpec[] = [
  ["--comment <text>", "a description of the change, kept in the history"],
  ["--base <version>", "refuse unless this version is in force", readCount],
  DRY_RUN,
  YES,
  WAIT,
];

export const BATCH: OptionSpec = [
  "-f <file>",
  "use this file from paceline cluster cib, and not the cluster",
];

/** Adds subcommands that change or show the definition to one command. */
export class EditGroup {
  readonly #command: Command;
  readonly #maker: CommandMaker;
  readonly #path: readonly string[];

  constructor(command: Command, maker: CommandMaker, path: readonly string[] = []) {
    this.#command = command;
    this.#maker = maker;
    this.#path = path;
  }

  /** Creates the group, unless it exists. */
  group(name: string, description = ""): EditGroup {
    const found = this.#command.commands.find((each) => each.name() === name);
    return new EditGroup(found ?? commandGroup(this.#command, name, description), this.#maker, [
      ...this.#path,
      name,
    ]);
  }

  add<Options>(
    spec: string,
    description: string,
    action: Action<Options>,
    options?: readonly OptionSpec[],
  ): Command {
    return this.#maker.add(this.#command, spec, description, action, options);
  }

  /** A command that applies a new definition. */
  change(
    spec: string,
    description: string,
    action: Edit,
    options: readonly OptionSpec[] = [],
  ): Command {
    return (
      this.add(spec, description, rejectingOptions(action), [...options, ...APPLY])
        // Scores such as -INFINITY look like options.
        .allowUnknownOption()
        .addHelpText("after", "\nSyntax and examples: paceline help definition")
    );
  }

  /** A command of the pcs interpreter. `query` returns an action for arguments that only ask for something. */
  pcs(
    spec: string,
    description: string,
    more: {
      readonly options?: readonly OptionSpec[];
      readonly query?: (args: readonly string[]) => Edit | false;
    } = {},
  ): Command {
    const name = [...this.#path, spec.split(" ")[0]!];
    const edit: Edit = async (context, args, options) =>
      (await import("./pcs-edit.ts")).runEdit(context, [...name, ...args], options);
    const action: Edit = (context, args, options) =>
      (more.query?.(args) || edit)(context, args, options);
    return this.change(spec, description, action, [...(more.options ?? []), BATCH]);
  }

  /** A command that reads the definition, or the file of `-f`. */
  list(spec: string, description: string, action: Edit): Command {
    return this.add(spec, description, action, [BATCH]).addOption(new Option("--full").hideHelp());
  }
}

/** Lists the entries that the arguments name, or all. */
export function listing(part: DefinitionPart): Edit {
  return async (context, names, options) =>
    (await import("./definition-listings.ts")).listPart(context, part, names, options);
}

export function isListWord(args: readonly string[]): boolean {
  return /^(list|show|config)?$/.test(args.join(" "));
}

/** Options of pcs that have no effect here. In particular, --force does not bypass any check. */
const IGNORED = ["--force", "--no-default-ops", "--future", "--agent-validation", "--full"];

function rejectingOptions(action: Edit): Edit {
  return (context, given, options) => {
    // pcs 0.9 writes these keywords as options.
    const args = given
      .filter((arg) => !IGNORED.includes(arg))
      .map((arg) => arg.replace(/^--(clone|master|promotable)$/, "$1"));
    const unknown = args.find((arg) => /^-(?!\d|inf)/i.test(arg));
    if (unknown !== undefined)
      throw usageError(`unknown option ${unknown}`, "--help lists the options");
    return action(context, args, options);
  };
}
