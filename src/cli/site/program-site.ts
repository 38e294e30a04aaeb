import type { Command } from "commander";
import { type CommandMaker, commandGroup } from "../common/command-maker.ts";
import { OVERRIDE, type OverrideOptions, REMOVAL } from "../common/program-options.ts";

const load = () => import("./site-command.ts");

/** `paceline site …`. */
export function addSiteCommands(program: Command, maker: CommandMaker): void {
  const site = commandGroup(program, "site", "standby of all nodes of a site");
  maker.add<OverrideOptions>(
    site,
    "standby <site>",
    "move everything away from a site and keep it away; its nodes still vote",
    async (context, [name = ""], options) => (await load()).standbySite(context, name, options),
    OVERRIDE,
  );
  maker.add<OverrideOptions>(
    site,
    "online <site>",
    "end the standby of a site",
    async (context, [name = ""], options) => (await load()).onlineSite(context, name, options),
    REMOVAL,
  );
}
