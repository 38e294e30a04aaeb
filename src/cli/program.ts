import { Command } from "commander";
import { VERSION_WITH_COMMIT } from "../core/version.ts";
import type { CliContext } from "./cli-context.ts";
import { EXIT_CODE_HELP, type ExitCode } from "./cli-exit-codes.ts";
import { commandMaker, prepareCommand } from "./command-maker.ts";
import { addAgentCommands } from "./program-agent.ts";
import { addAlertCommands } from "./program-alert.ts";
import { addCheckCommands } from "./program-check.ts";
import { addConfigCommands } from "./program-config.ts";
import { addDrillCommand } from "./program-drill.ts";
import { addFenceCommands } from "./program-fence.ts";
import { addHelpCommand, topicList } from "./program-help.ts";
import { addImportCommands } from "./program-import.ts";
import { addNodeCommands } from "./program-node.ts";
import { addResourceCommands } from "./program-resource.ts";
import { addServerCommands } from "./program-server.ts";
import { addSetupCommands } from "./program-setup.ts";
import { addSimulateCommands } from "./program-simulate.ts";
import { addStatusCommands } from "./program-status.ts";
import { addTicketCommands } from "./program-ticket.ts";
import type { CliProcess, GlobalOptions } from "./run-cli.ts";

export interface ProgramHost {
  readonly host: CliProcess;
  readonly makeContext: (globals: GlobalOptions) => CliContext;
  readonly setExit: (code: ExitCode) => void;
}

/** The whole command line. Each verb's work is in src/cli/commands. */
export function buildProgram(programHost: ProgramHost): Command {
  const program = new Command("paceline")
    .description("Operates a paceline cluster.")
    .version(VERSION_WITH_COMMIT)
    .option("--run-dir <dir>", "where the daemon's control socket is (default: /run/paceline)")
    .option("--json", "print JSON for programs")
    .option("--no-color", "no colours (also: NO_COLOR=1)")
    .showHelpAfterError("(paceline --help lists the commands)")
    .showSuggestionAfterError(true)
    .addHelpText("after", () => `\n${EXIT_CODE_HELP}\n\n${topicList()}`);
  prepareCommand(program, programHost);
  const maker = commandMaker(programHost);
  addStatusCommands(program, maker);
  addNodeCommands(program, maker);
  addResourceCommands(program, maker);
  addConfigCommands(program, maker);
  addFenceCommands(program, maker);
  addServerCommands(program, maker);
  addTicketCommands(program, maker);
  addDrillCommand(program, maker);
  addAlertCommands(program, maker);
  addCheckCommands(program, maker);
  addAgentCommands(program, maker);
  addSimulateCommands(program, maker);
  addImportCommands(program, maker);
  addSetupCommands(program, maker);
  addHelpCommand(program, programHost);
  return program;
}
