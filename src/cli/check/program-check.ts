import type { Command } from "commander";
import { type CommandMaker, commandGroup } from "../common/command-maker.ts";

/** `paceline check …`. */
export function addCheckCommands(program: Command, maker: CommandMaker): void {
  const check = commandGroup(program, "check", "test the checks of the definition");
  maker.add(
    check,
    "test <name>",
    "run a check on this node, and show what its result would move",
    async (context, [name = ""]) => (await import("./check-command.ts")).testCheck(context, name),
  );
}
