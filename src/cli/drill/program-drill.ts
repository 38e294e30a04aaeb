import type { Command } from "commander";
import type { CommandMaker } from "../common/command-maker.ts";
import { collect, DRY_RUN, YES } from "../common/program-options.ts";
import type { DrillOptions } from "./drill-command.ts";

/** `paceline drill`. */
export function addDrillCommand(program: Command, maker: CommandMaker): void {
  maker.add<DrillOptions>(
    program,
    "drill <resource|node|site>",
    "fail over on purpose: check that others can take over, move, measure the outage, and move back",
    async (context, [name = ""], options) =>
      (await import("./drill-command.ts")).drillCommand(context, name, options),
    [
      ["--probe <url>", "a service to probe during the drill: http://… or tcp:HOST:PORT", collect],
      ["--hard", "cut the node off from the others for a while, as if it had died"],
      ["--fence", "with --hard: allow fencing to power the machine off"],
      [
        "--as <name>",
        "name of the drill in the timeline, which then also records why a drill did not begin",
      ],
      YES,
      DRY_RUN,
    ],
  );
}
