import type { Command } from "commander";
import { type CommandMaker, commandGroup } from "../common/command-maker.ts";
import {
  DRY_RUN,
  type DryRunOptions,
  OVERRIDE,
  type OverrideOptions,
  REMOVAL,
  readSpan,
  YES,
  type YesOptions,
} from "../common/program-options.ts";
import type { NodeCheckOptions } from "./node-check.ts";

const load = () => import("./node-command.ts");

/** `paceline node …`, with the verbs of crmsh. The node defaults to the local one. */
export function addNodeCommands(program: Command, maker: CommandMaker): void {
  const node = commandGroup(
    program,
    "node",
    "standby, maintenance and fencing of nodes, and the network between them",
  );
  maker.add<OverrideOptions>(
    node,
    "standby [node]",
    "move everything off a node and keep it off",
    async (context, [name], options) => (await load()).standbyNode(context, name, options),
    OVERRIDE,
  );
  maker
    .add<OverrideOptions>(
      node,
      "online [node]",
      "end standby",
      async (context, [name], options) => (await load()).onlineNode(context, name, options),
      REMOVAL,
    )
    .alias("unstandby");
  maker.add<OverrideOptions>(
    node,
    "drain [node]",
    "standby, and wait until the node can be switched off (for a reboot or an upgrade)",
    async (context, [name], options) => (await load()).drainNode(context, name, options),
    OVERRIDE,
  );
  maker.add<OverrideOptions>(
    node,
    "maintenance [node]",
    "leave everything on a node as it is: nothing is started, stopped or checked there",
    async (context, [name], options) => (await load()).maintainNode(context, name, options),
    OVERRIDE,
  );
  maker
    .add<OverrideOptions>(
      node,
      "ready [node]",
      "end maintenance",
      async (context, [name], options) => (await load()).readyNode(context, name, options),
      REMOVAL,
    )
    .alias("unmaintenance");
  addRepairCommands(node, maker);
}

function addRepairCommands(node: Command, maker: CommandMaker): void {
  maker.add<YesOptions & DryRunOptions>(
    node,
    "recover",
    "stop waiting for lost state, and continue with the newest state that is left",
    async (context, _args, options) => (await load()).recoverNodes(context, options),
    [YES, DRY_RUN],
  );
  maker.add<YesOptions & DryRunOptions>(
    node,
    "choose-state <node>",
    "where the stored states contradict each other, keep that node's and save the others",
    async (context, [name], options) =>
      (await import("./state-commands.ts")).chooseState(context, name ?? "", options),
    [YES, DRY_RUN],
  );
  maker.add<DryRunOptions>(
    node,
    "acknowledge <node>",
    "end the report about the changes that a node set aside after a forced takeover",
    async (context, [name], options) =>
      (await import("./state-commands.ts")).acknowledgeState(context, name ?? "", options),
    [DRY_RUN],
  );
  maker.add<NodeCheckOptions>(
    node,
    "check [node]",
    "test the network to the other nodes, both ways: name, key, clock, port, datagram size, multicast",
    async (context, [name], options) =>
      (await import("./node-check.ts")).checkNodes(context, name, options),
    [
      ["--config <file>", "use this file (default: the definition in force)"],
      ["--as <name>", "this host's node name, before its daemon runs (default: the hostname)"],
      ["--wait <span>", "how long to retry nodes that do not answer", readSpan],
    ],
  );
  maker.add<YesOptions & DryRunOptions>(
    node,
    "fence <node>",
    "cut a node's power and start it again (the same as fence reboot)",
    async (context, [name], options) =>
      (await import("../fence/fence-command.ts")).fenceNode(context, "reboot", name ?? "", options),
    [YES, DRY_RUN],
  );
}
