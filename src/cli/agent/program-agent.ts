import type { Command } from "commander";
import { type CommandMaker, commandGroup } from "../common/command-maker.ts";
import { YES } from "../common/program-options.ts";
import type { TestOptions } from "./agent-test-command.ts";

const load = () => import("./agent-command.ts");

/** `paceline agent …`: needs no cluster. */
export function addAgentCommands(program: Command, maker: CommandMaker): void {
  const agent = commandGroup(program, "agent", "resource agents on this machine");
  maker.add(
    agent,
    "list [class]",
    "agents that are installed: all, or of a class or provider (ocf, ocf:heartbeat, systemd …)",
    async (context, [filter]) => (await load()).listAgents(context, filter),
  );
  maker.add(
    agent,
    "info <agent>",
    "what an agent does, its parameters and operations",
    async (context, [name]) => (await load()).agentInfo(context, name ?? ""),
  );
  maker.add<TestOptions>(
    agent,
    "test [agent] [params...]",
    "start, monitor and stop an agent on this machine (parameters: NAME=VALUE), and explain each answer",
    async (context, words, options) => {
      const { testAgent } = await import("./agent-test-command.ts");
      return await testAgent(context, words, options);
    },
    [
      ["--resource <id>", "the agent and parameters of a resource, which must not be active"],
      ["--file <path>", "take the resource from this definition, not from the one in force"],
      YES,
    ],
  );
}
