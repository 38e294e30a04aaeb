import type { Command } from "commander";
import { type CommandMaker, commandGroup } from "../common/command-maker.ts";

/** `paceline alert …`. */
export function addAlertCommands(program: Command, maker: CommandMaker): void {
  const alert = commandGroup(program, "alert", "test the alerts of the definition");
  maker.add(
    alert,
    "test <name>",
    "send a sample message from this node, and report the result",
    async (context, [name = ""]) => (await import("./alert-command.ts")).testAlert(context, name),
  );
}
