import { type Command, Option } from "commander";
import { usageError } from "../common/cli-error.ts";
import {
  type Action,
  type CommandMaker,
  commandGroup,
  type OptionSpec,
} from "../common/command-maker.ts";
import { readCount, WAIT, YES } from "../common/program-options.ts";
import type { ClusterOptions } from "./cluster-command.ts";
import type { RecoverOptions } from "./cluster-recover-command.ts";
import type { AddNodeOptions } from "./node-edit-commands.ts";
import type { CreateOptions } from "./resource-edits.ts";

type Edit = Action<ClusterOptions & AddNodeOptions & CreateOptions>;
type Add = (
  spec: string,
  description: string,
  action: Edit,
  options?: readonly OptionSpec[],
) => Command;

const APPLY: readonly OptionSpec[] = [
  ["--comment <text>", "a description of the change, kept in the history"],
  ["--base <version>", "refuse unless this version is in force", readCount],
  ["--dry-run", "only show what would change"],
  YES,
  WAIT,
];

/** The commands that edit the definition. The groups `resource` and `node` must exist. */
export function addEditCommands(program: Command, maker: CommandMaker): void {
  const below =
    (parent: Command): Add =>
    (spec, description, action, options = []) =>
      maker
        .add(parent, spec, description, rejectingOptions(action), [...options, ...APPLY])
        // Scores such as -INFINITY look like options.
        .allowUnknownOption()
        .addHelpText("after", "\nSyntax and examples: paceline help definition");
  const existing = (name: string) => program.commands.find((each) => each.name() === name)!;
  addResourceEdits(below(existing("resource")));
  const node = below(existing("node"));
  addMembershipEdits(node);
  node(
    "attribute [node] [name=value...]",
    "show or set attributes of a node; an empty value removes one",
    async (...call) => (await import("./node-edit-commands.ts")).attributeCommand(...call),
  );
  const constraint = commandGroup(program, "constraint", "list, add and remove constraints");
  addConstraintEdits(below(constraint));
  maker
    .add(constraint, "list", "list the constraints with their ids", async (context) =>
      (await constraints()).listConstraints(context),
    )
    .aliases(["config", "show"])
    .addOption(new Option("--full").hideHelp());
  const property = commandGroup(program, "property", "list and set cluster options");
  addPropertyEdits(below(property));
  maker
    .add(
      property,
      "list [name...]",
      "list the cluster options that are set",
      async (context, names) => (await properties()).listProperties(context, names),
    )
    .aliases(["config", "show"]);
  const cluster = commandGroup(program, "cluster", "stop, start or recover the cluster");
  for (const verb of ["stop", "start"] as const) {
    below(cluster)(
      verb,
      `${verb} paceline on this node`,
      async (context, _args, options) =>
        (await import("./cluster-command.ts")).clusterCommand(context, verb, options),
      [["--all", `instead, ${verb} the resources of all nodes, and wait up to 10min for that`]],
    ).allowUnknownOption(false);
  }
  addRecovery(cluster, maker);
  addMembershipEdits(
    below(commandGroup(cluster, "node", "the same as paceline node add and remove")),
  );
}

function addRecovery(cluster: Command, maker: CommandMaker): void {
  maker.add<RecoverOptions>(
    cluster,
    "recover [node...]",
    "continue without quorum, after you confirm that all absent nodes are off",
    async (...call) => (await import("./cluster-recover-command.ts")).recoverCluster(...call),
    [["--dry-run", "only show which state would be kept"], YES],
  );
}

const constraints = () => import("./constraint-edits.ts");
const properties = () => import("./property-commands.ts");

/** Options of pcs that have no effect here. In particular, --force does not bypass any check. */
const IGNORED = ["--force", "--no-default-ops", "--future", "--agent-validation", "--full"];

function rejectingOptions(action: Edit): Edit {
  return (context, given, options) => {
    // pcs 0.9 writes these keywords as options.
    const args = given
      .filter((arg) => !IGNORED.includes(arg))
      .map((arg) => arg.replace(/^--(clone|master|promotable)$/, "$1"));
    const unknown = args.find((arg) => /^-(?!\d|inf)/i.test(arg));
    if (unknown !== undefined)
      throw usageError(`unknown option ${unknown}`, "--help lists the options");
    return action(context, args, options);
  };
}

function addResourceEdits(add: Add): void {
  const edit =
    (verb: "create" | "update"): Edit =>
    async (context, args, options) => {
      const { editDefinition } = await import("./apply-draft.ts");
      const change = (await import("./resource-edits.ts"))[`${verb}Resource`];
      return await editDefinition(context, options, `resource ${verb} ${args[0]}`, (draft) =>
        change(draft, args, options),
      );
    };
  add(
    "create <name> <agent> [settings...]",
    "add a resource: NAME=VALUE … op monitor interval=10s meta NAME=VALUE … clone",
    edit("create"),
    [
      ["--group <group>", "add it to this group, which is created if it is missing"],
      ["--before <resource>", "put it before this member of the group"],
      ["--after <resource>", "put it after this member of the group"],
      ["--disabled", "keep it stopped"],
    ],
  );
  add(
    "update <resource> <settings...>",
    "change parameters, operations or meta attributes; an empty value removes one",
    edit("update"),
  );
  add(
    "meta <resource> <name=value...>",
    "the same as update with meta",
    (context, [id = "", ...rest], options) =>
      edit("update")(context, [id, "meta", ...rest], options),
  );
  add(
    "rename <old> <new>",
    "rename a resource or service with its references, overrides and records; a running primitive restarts",
    async (...call) => (await import("./rename-command.ts")).renameCommand(...call),
  ).allowUnknownOption(false);
  add(
    "delete <resource...>",
    "stop and remove resources, with their members and constraints",
    async (...call) => (await import("./resource-deletion.ts")).deleteCommand(...call),
  ).alias("remove");
}

function addMembershipEdits(add: Add): void {
  const load = () => import("./node-edit-commands.ts");
  add(
    "add <name> [address...]",
    "add a node, and write a join file for it",
    async (...call) => (await load()).addNodeCommand(...call),
    [
      ["--witness", "the node votes, but runs no resources"],
      ["--site <site>", "the node's site; required if the other nodes have one"],
      ["-o, --output <file>", "the join file (default: /etc/paceline/NAME.join)"],
    ],
  );
  add(
    "remove <node>",
    "remove a node whose daemon is stopped",
    async (context, [name = ""], options) =>
      (await load()).removeNodeCommand(context, name, options),
  )
    .alias("delete")
    .allowUnknownOption(false);
}

function addConstraintEdits(add: Add): void {
  add(
    "add <kind> <args...>",
    "add a location, colocation, order or ticket constraint, written as for pcs or crm",
    async (...call) => (await constraints()).addConstraints(...call),
  );
  add("remove <id...>", "remove constraints", async (...call) =>
    (await constraints()).removeCommand(...call),
  ).alias("delete");
  for (const kind of ["location", "colocation", "order", "ticket"]) {
    add(
      `${kind} [args...]`,
      `the same as pcs constraint ${kind}`,
      async (context, args, options) => {
        const commands = await constraints();
        const [verb = "list", ...rest] = args;
        if (/^(list|show|config)$/.test(verb) && rest.length === 0)
          return await commands.listConstraints(context, kind);
        if (/^(remove|delete)$/.test(verb))
          return await commands.removeCommand(context, [kind, ...rest], options);
        return await commands.addConstraints(context, [kind, ...args], options);
      },
    );
  }
}

function addPropertyEdits(add: Add): void {
  add("set <name=value...>", "set cluster options", async (...call) =>
    (await properties()).setProperties(...call),
  );
  add(
    "unset <name...>",
    "restore the defaults of cluster options",
    async (context, names, options) =>
      (await properties()).setProperties(
        context,
        names.map((name) => `${name.split("=")[0]}=`),
        options,
      ),
  );
}
