import type { Command } from "commander";
import { type CommandMaker, commandGroup } from "../common/command-maker.ts";
import {
  DRY_RUN,
  type DryRunOptions,
  type OverrideOptions,
  PLAN,
  TEMPORARY,
} from "../common/program-options.ts";

const load = () => import("./server-command.ts");

const TAKEN_OUT = [
  ["drain", "send a server no new connections, and let the existing ones finish"],
  ["disable", "take a server out at once, and cut its connections"],
] as const;

/** `paceline server …`: the servers behind the services. */
export function addServerCommands(program: Command, maker: CommandMaker): void {
  const server = commandGroup(
    program,
    "server",
    "the servers that share the connections of each service",
  );
  maker.add(server, "list", "list all services and servers with their states", async (context) =>
    (await load()).listServers(context),
  );
  for (const [kind, description] of TAKEN_OUT) {
    maker.add<OverrideOptions>(
      server,
      `${kind} <server>`,
      description,
      async (context, [name = ""], options) =>
        (await load()).takeOutServer(context, kind, name, options),
      [...TEMPORARY, ...PLAN],
    );
  }
  maker.add<DryRunOptions>(
    server,
    "enable <server>",
    "send connections to a server again after drain or disable",
    async (context, [name = ""], options) => (await load()).enableServer(context, name, options),
    [DRY_RUN],
  );
}
