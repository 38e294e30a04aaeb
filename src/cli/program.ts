import { Command } from "commander";
import { VERSION_WITH_COMMIT } from "../core/version.ts";
import { addAdoptCommand } from "./adopt/program-adopt.ts";
import { addAgentCommands } from "./agent/program-agent.ts";
import { addAlertCommands } from "./alert/program-alert.ts";
import { addCheckCommands } from "./check/program-check.ts";
import { EXIT_CODE_HELP } from "./common/cli-exit-codes.ts";
import { commandMaker, type ProgramHost, prepareCommand } from "./common/command-maker.ts";
import { addConfigCommands } from "./config/program-config.ts";
import { addDrbdCommands } from "./drbd/program-drbd.ts";
import { addDrillCommand } from "./drill/program-drill.ts";
import { addEditCommands } from "./edit/program-edit.ts";
import { addFenceCommands } from "./fence/program-fence.ts";
import { groupHelp } from "./grouped-help.ts";
import { addImportCommands } from "./import/program-import.ts";
import { addNodeCommands } from "./node/program-node.ts";
import { addHelpCommand, topicList } from "./program-help.ts";
import { addResourceCommands } from "./resource/program-resource.ts";
import { addServerCommands } from "./server/program-server.ts";
import { addSetupCommands } from "./setup/program-setup.ts";
import { addSimulateCommands } from "./simulate/program-simulate.ts";
import { addSiteCommands } from "./site/program-site.ts";
import { addStatusCommands } from "./status/program-status.ts";
import { addTicketCommands } from "./ticket/program-ticket.ts";

/** The whole command line. Each command family has its own folder. */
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
  addSiteCommands(program, maker);
  addResourceCommands(program, maker);
  addConfigCommands(program, maker);
  addEditCommands(program, maker);
  addFenceCommands(program, maker);
  addDrbdCommands(program, maker);
  addServerCommands(program, maker);
  addTicketCommands(program, maker);
  addDrillCommand(program, maker);
  addAlertCommands(program, maker);
  addCheckCommands(program, maker);
  addAgentCommands(program, maker);
  addSimulateCommands(program, maker);
  addImportCommands(program, maker);
  addAdoptCommand(program, maker);
  addSetupCommands(program, maker);
  addHelpCommand(program, programHost);
  groupHelp(program);
  return program;
}
