import type { Command } from "commander";
import type { CliContext, CliProcess } from "./cli-context.ts";
import { EXIT, type ExitCode } from "./cli-exit-codes.ts";

export interface GlobalOptions {
  readonly runDir?: string;
  readonly json?: boolean;
  readonly color?: boolean;
}

export interface ProgramHost {
  readonly host: CliProcess;
  readonly makeContext: (globals: GlobalOptions) => CliContext;
  readonly setExit: (code: ExitCode) => void;
}

/** A command's handler. Handlers import their modules on demand to keep startup fast. */
export type Action<Options> = (
  context: CliContext,
  args: readonly string[],
  options: Options,
) => Promise<ExitCode | undefined>;

/** Registers commands with the program. */
export interface CommandMaker {
  /**
   * `spec` uses commander's syntax: `migrate <resource> [node]`. A command without a description is
   * internal, and hidden from the help.
   */
  add<Options>(
    parent: Command,
    spec: string,
    description: string | undefined,
    action: Action<Options>,
    options?: readonly OptionSpec[],
  ): Command;
}

/** Flags, description, and optionally how to read the value. */
export type OptionSpec = readonly [
  flags: string,
  description: string,
  read?: (value: string, previous: unknown) => unknown,
];

/** Makes commands that run in a context of their own and report an exit code. */
export function commandMaker(programHost: ProgramHost): CommandMaker {
  return {
    add(parent, spec, description, action, options = []) {
      const command = parent.command(spec, { hidden: description === undefined });
      if (description !== undefined) command.description(description);
      prepareCommand(command, programHost);
      for (const [flags, text, read] of options) {
        if (read === undefined) command.option(flags, text);
        else command.option(flags, text, read, undefined);
      }
      command.action(async () => {
        const given = command.optsWithGlobals();
        const context = programHost.makeContext(given);
        const args = command.processedArgs.flat().filter((arg) => arg !== undefined);
        const code = await action(context, args, given as Parameters<typeof action>[2]);
        programHost.setExit(code ?? EXIT.ok);
      });
      return command;
    },
  };
}

/** Adds a command that only has subcommands, such as `paceline node`. */
export function commandGroup(parent: Command, name: string, description: string): Command {
  const command = parent.command(name).description(description);
  command.copyInheritedSettings(parent);
  return command;
}

export function prepareCommand(command: Command, { host }: ProgramHost): void {
  command.exitOverride();
  command.configureOutput({ writeOut: host.out, writeErr: host.err });
  command.configureHelp({ showGlobalOptions: true });
}
