import { DRY_RUN, YES } from "../common/program-options.ts";
import type { FenceOptions } from "../fence/fence-command.ts";
import { type EditGroup, listing } from "./edit-group.ts";

/** `paceline stonith …`: the definition of fence devices. `paceline fence` operates them. */
export function addStonithCommands(stonith: EditGroup): void {
  stonith.pcs(
    "create <name> <agent> [settings...]",
    "add a fence device: pcmk_host_list=NODE NAME=VALUE … op monitor interval=60s",
  );
  stonith.pcs(
    "update <device> <settings...>",
    "change a fence device; an empty value removes a setting",
  );
  stonith.pcs("meta <device> <name=value...>", "the same as update with meta");
  stonith.pcs("delete <device...>", "remove fence devices and their levels").alias("remove");
  stonith
    .list("config [device...]", "show the definition of fence devices", listing("fence devices"))
    .alias("show");
  stonith.list("status", "the same as fence status", async (context, args, options) =>
    options.f === undefined
      ? (await import("../fence/fence-command.ts")).fenceStatus(context, undefined)
      : listing("fence devices")(context, args, options),
  );
  const agents = () => import("../agent/pcs-agent-queries.ts");
  stonith.add("list [filter]", "list the installed fence agents", async (context, [filter]) =>
    (await agents()).printAgentList(context, "devices", filter),
  );
  stonith.add(
    "describe <agent>",
    "show the parameters of a fence agent",
    async (context, [name = ""]) => (await agents()).describeFenceAgent(context, name),
  );
  stonith.add<FenceOptions & { readonly off?: boolean }>(
    "fence <node>",
    "the same as fence reboot",
    async (context, [node = ""], options) =>
      (await import("../fence/fence-command.ts")).fenceNode(
        context,
        options.off ? "off" : "reboot",
        node,
        options,
      ),
    [["--off", "the same as fence off"], YES, DRY_RUN],
  );
  const level = stonith.group("level", "the order in which the devices of a node are tried");
  level.pcs("add <level> <node> <device...>", "add a level, in which all devices must succeed");
  level
    .pcs(
      "remove <level> [args...]",
      "remove a level: [target NODE] [stonith DEVICE …]; later ones move up",
    )
    .alias("delete");
  level.pcs("clear [args...]", "remove all levels, or those of target NODE or stonith DEVICE …");
  level.list("config", "list the levels of each node", listing("fencing levels"));
}
