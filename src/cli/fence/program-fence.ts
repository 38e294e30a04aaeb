import type { Command } from "commander";
import { type CommandMaker, commandGroup, type OptionSpec } from "../common/command-maker.ts";
import { DRY_RUN, type DryRunOptions, YES, type YesOptions } from "../common/program-options.ts";
import type { FenceOptions } from "./fence-command.ts";

const load = () => import("./fence-command.ts");

const UNLESS_OFF: OptionSpec = [
  "--unless-off",
  "do nothing if the node was already fenced after it was lost, or left cleanly",
];

const STAYS_OFF: OptionSpec = [
  "--stays-off",
  "also confirm that the node stays off until the arbiter or disk answers again",
];

/** `paceline fence …`. */
export function addFenceCommands(program: Command, maker: CommandMaker): void {
  const fence = commandGroup(
    program,
    "fence",
    "power nodes off and on, test the devices, show what was fenced",
  );
  maker.add(
    fence,
    "history",
    "list fencing actions with time, reason and outcome",
    async (context) => (await load()).fenceHistory(context),
  );
  maker.add(
    fence,
    "status [node]",
    "the fencing devices and their last check; or whether a node has power",
    async (context, [node]) => (await load()).fenceStatus(context, node),
  );
  maker.add(
    fence,
    "test <node>",
    "ask all devices of a node for its power state; switches nothing",
    async (context, [node]) => (await load()).fenceTest(context, node ?? ""),
  );
  const switching = [
    ["off", "cut a node's power", [UNLESS_OFF]],
    ["on", "power a node on", []],
    ["reboot", "cut a node's power and start it again", [UNLESS_OFF]],
    [
      "confirm",
      "confirm that a lost node is off, after you have checked; its resources then start elsewhere",
      [STAYS_OFF],
    ],
  ] as const;
  for (const [action, description, more] of switching) {
    maker.add<FenceOptions>(
      fence,
      `${action} <node>`,
      description,
      async (context, [node], options) =>
        (await load()).fenceNode(context, action, node ?? "", options),
      [YES, DRY_RUN, ...more],
    );
  }
  maker.add<YesOptions & DryRunOptions>(
    fence,
    "wipe-sbd <disk>",
    "erase a former SBD disk, so that the tie-breaker can use it",
    async (context, [disk], options) =>
      (await import("./wipe-sbd-command.ts")).wipeSbd(context, disk ?? "", options),
    [YES, DRY_RUN],
  );
}
