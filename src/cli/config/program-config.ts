import type { Command } from "commander";
import { type CommandMaker, commandGroup, type OptionSpec } from "../common/command-maker.ts";
import { DRY_RUN, REVERT, readCount, WAIT, YES } from "../common/program-options.ts";
import type { ApplyOptions } from "./carry-out.ts";

const COMMENT: OptionSpec = [
  "--comment <text>",
  "a description of the change, kept in the history",
];

const load = () => import("./config-command.ts");

/** `paceline config …`. */
export function addConfigCommands(program: Command, maker: CommandMaker): void {
  const config = commandGroup(program, "config", "check, apply, show and roll back the definition");
  maker.add<{ strict?: boolean }>(
    config,
    "check [file]",
    "find every error in a file; needs no cluster (default: /etc/paceline/cluster.yaml)",
    async (context, [file], options) =>
      (await import("./config-check.ts")).checkConfig(context, file, options),
    [["--strict", "warnings count as errors"]],
  );
  maker.add<{ expanded?: boolean }>(
    config,
    "show [version]",
    "the definition in force, or an earlier one, as it was written",
    async (context, [version], options) => (await load()).showConfig(context, version, options),
    [["--expanded", "replace each database's short form with its resources and constraints"]],
  );
  maker.add(
    config,
    "diff [file]",
    "how a file differs from the definition in force",
    async (context, [file]) => (await load()).diffConfig(context, file),
  );
  maker.add(
    config,
    "plan [file]",
    "what applying a file would move, start and stop; changes nothing",
    async (context, [file]) => (await load()).applyConfig(context, file, { dryRun: true }),
  );
  maker.add<ApplyOptions>(
    config,
    "apply [file]",
    "make a file the definition of the whole cluster",
    async (context, [file], options) => (await load()).applyConfig(context, file, options),
    [
      COMMENT,
      ["--base <version>", "refuse unless this version is in force", readCount],
      DRY_RUN,
      YES,
      WAIT,
      REVERT,
    ],
  );
  addSetOffline(config, maker);
  maker.add(
    config,
    "schema",
    "print a JSON Schema of the definition, for editors",
    async (context) => (await import("./config-schema.ts")).printSchema(context),
  );
  maker.add(
    config,
    "history",
    "list earlier definitions with time, author and comment",
    async (context) => (await load()).configHistory(context),
  );
  maker.add<ApplyOptions>(
    config,
    "rollback <version>",
    "restore an earlier definition",
    async (context, [version], options) => (await load()).rollback(context, version, options),
    [DRY_RUN, YES, WAIT],
  );
  maker.add<ApplyOptions>(
    config,
    "edit",
    "edit the definition in force with $EDITOR, check it, apply it",
    async (context, _args, options) =>
      (await import("./config-edit.ts")).editConfig(context, options),
    [COMMENT, DRY_RUN, YES, WAIT, REVERT],
  );
}

function addSetOffline(config: Command, maker: CommandMaker): void {
  maker.add<{ stateDir?: string; dryRun?: boolean }>(
    config,
    "set-offline <name=value...>",
    "change the port or the key's path on this node, while all daemons are stopped",
    async (...call) => (await import("./set-offline-command.ts")).setOffline(...call),
    [["--state-dir <dir>", "the daemon's state directory (default: /var/lib/paceline)"], DRY_RUN],
  );
}
