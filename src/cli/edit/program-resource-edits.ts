import type { OptionSpec } from "../common/command-maker.ts";
import { type EditGroup, isListWord, listing } from "./edit-group.ts";

const POSITION: readonly OptionSpec[] = [
  ["--before <resource>", "put it before this member of the group"],
  ["--after <resource>", "put it after this member of the group"],
];

/** The subcommands of `paceline resource` that come from pcs. */
export function addResourceEdits(resource: EditGroup): void {
  resource.pcs(
    "create <name> <agent> [settings...]",
    "add a resource: NAME=VALUE … op monitor interval=10s meta NAME=VALUE … clone",
    {
      options: [
        ["--group <group>", "add it to this group, which is created if it is missing"],
        ...POSITION,
        ["--disabled", "keep it stopped"],
      ],
    },
  );
  resource.pcs(
    "update <resource> <settings...>",
    "change parameters, operations or meta attributes; an empty value removes one",
  );
  resource.pcs("meta <resource> <name=value...>", "the same as update with meta");
  resource.pcs(
    "utilization [resource] [name=value...]",
    "show or set the capacity that a resource needs",
    { query: (args) => args.length < 2 && listing("utilization values") },
  );
  resource.pcs("disable <resource...>", "stop resources by target-role in the definition");
  resource.pcs("enable <resource...>", "undo disable and stop");
  resource
    .change(
      "rename <old> <new>",
      "rename a resource or service with its references, overrides and records; a running primitive restarts",
      async (...call) => (await import("./rename-command.ts")).renameCommand(...call),
    )
    .allowUnknownOption(false);
  resource
    .pcs("delete <resource...>", "stop and remove resources, with their members and constraints")
    .alias("remove");
  addContainerEdits(resource);
  const op = resource.group("op", "add and remove operations, and set their defaults");
  op.pcs("add <resource> <operation> [name=value...]", "add an operation");
  op.pcs("remove <resource> [operation] [name=value...]", "remove the operations that match").alias(
    "delete",
  );
  for (const [parent, noun] of [
    [resource, "resource"],
    [op, "operation"],
  ] as const) {
    parent.pcs("defaults [name=value...]", `show or set the default options of all ${noun}s`, {
      query: (args) => isListWord(args) && listing(`${noun} defaults`),
    });
  }
  addQueries(resource);
}

function addContainerEdits(resource: EditGroup): void {
  resource.pcs(
    "clone <resource> [settings...]",
    "run a resource or group on every node: [ID] NAME=VALUE …",
  );
  resource.pcs("promotable <resource> [settings...]", "the same as clone with promotable=true");
  resource.pcs("unclone <resource>", "remove a clone and its constraints, and keep its resource");
  resource.pcs("ungroup <group> [resource...]", "take members out of a group (default: all)");
  const group = resource.group("group", "change the members of groups");
  group.pcs(
    "add <group> <resource...>",
    "put resources into a new or existing group, or reorder them",
    { options: POSITION },
  );
  group.pcs("remove <group> [resource...]", "the same as ungroup").alias("delete");
  group.list("list", "list the groups with their members", listing("groups"));
}

function addQueries(resource: EditGroup): void {
  resource.list("config [resource...]", "show the definition of resources", listing("resources"));
  resource.list("status [resource]", "show where resources run", async (context, args, options) =>
    options.f === undefined
      ? (await import("../resource/resource-status.ts")).resourceStatus(context, args[0])
      : listing("resources")(context, args, options),
  );
  const agents = () => import("../agent/pcs-agent-queries.ts");
  for (const [spec, list, description] of [
    ["list [filter]", "resources", "list the installed agents whose names contain this text"],
    ["standards", "standards", "list the classes of agents"],
    ["providers", "providers", "list the providers of OCF agents"],
  ] as const) {
    resource.add(spec, description, async (context, [filter]) =>
      (await agents()).printAgentList(context, list, filter),
    );
  }
  resource.add("describe <agent>", "the same as agent info", async (context, [name = ""]) =>
    (await agents()).describeResourceAgent(context, name),
  );
}
