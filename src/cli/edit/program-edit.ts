import type { Command } from "commander";
import type { CommandMaker, OptionSpec } from "../common/command-maker.ts";
import { YES } from "../common/program-options.ts";
import type { RecoverOptions } from "./cluster-recover-command.ts";
import { type Edit, EditGroup, isListWord, listing } from "./edit-group.ts";
import { addResourceEdits } from "./program-resource-edits.ts";
import { addStonithCommands } from "./program-stonith.ts";

const listings = () => import("./definition-listings.ts");

/** The commands that edit the definition, with the names of pcs. The groups `resource` and `node` must exist. */
export function addEditCommands(program: Command, maker: CommandMaker): void {
  const root = new EditGroup(program, maker);
  addResourceEdits(root.group("resource"));
  addNodeEdits(root.group("node"));
  addConstraintEdits(root.group("constraint", "list, add and remove constraints"));
  addPropertyEdits(root.group("property", "list and set cluster options"));
  addClusterCommands(
    root.group("cluster", "stop, start or recover the cluster; apply several edits at once"),
  );
  addStonithCommands(root.group("stonith", "list, add and remove fence devices and levels"));
}

function addClusterCommands(cluster: EditGroup): void {
  for (const verb of ["stop", "start"] as const) {
    cluster
      .change(
        `${verb} [node]`,
        `${verb} paceline on this node`,
        async (context, [node], options) =>
          (await import("./cluster-command.ts")).clusterCommand(context, verb, node, options),
        [["--all", `instead, ${verb} the resources of all nodes, and wait up to 10min for that`]],
      )
      .allowUnknownOption(false);
  }
  cluster.add<RecoverOptions>(
    "recover [node...]",
    "continue without quorum, after you confirm that all absent nodes are off",
    async (...call) => (await import("./cluster-recover-command.ts")).recoverCluster(...call),
    [["--dry-run", "only show which state would be kept"], YES],
  );
  addMembershipEdits(cluster.group("node", "the same as paceline node add and remove"));
  const batch = () => import("./batch-file.ts");
  const config: OptionSpec = ["--config", "as in pcs; the file never holds the status"];
  cluster.add(
    "cib [file...]",
    "save the definition in a file, for edits with -f",
    async (context, args) => (await batch()).saveBatch(context, args),
    [config],
  );
  cluster.change(
    "cib-push <file...>",
    "apply that file, unless the definition has changed since",
    async (...call) => (await batch()).pushBatch(...call),
    [config],
  );
  cluster.list("verify", "check the definition in force", async (context, _args, options) =>
    (await batch()).verifyDefinition(context, options),
  );
}

function addNodeEdits(node: EditGroup): void {
  addMembershipEdits(node);
  const isQuery = ([name, verb = "show"]: readonly string[]) =>
    verb === "show" && !name?.includes("=");
  const show: Edit = async (context, args, options) =>
    options.f === undefined
      ? (await import("./node-edit-commands.ts")).showAttributes(context, args[0], args.slice(2))
      : listing("node attributes")(context, args, options);
  node.pcs(
    "attribute [node] [name=value...]",
    "show or set attributes of a node; an empty value removes one",
    { query: (args) => isQuery(args) && show },
  );
  node.pcs("utilization [node] [name=value...]", "show or set the capacity of a node", {
    query: (args) => isQuery(args) && listing("node capacities"),
  });
}

function addMembershipEdits(node: EditGroup): void {
  const load = () => import("./node-edit-commands.ts");
  node.change(
    "add <name> [address...]",
    "add a node, and write a join file for it",
    async (...call) => (await load()).addNodeCommand(...call),
    [
      ["--witness", "the node votes, but runs no resources"],
      ["--site <site>", "the node's site; required if the other nodes have one"],
      ["-o, --output <file>", "the join file (default: /etc/paceline/NAME.join)"],
    ],
  );
  node
    .change(
      "remove <node>",
      "remove a node whose daemon is stopped",
      async (context, [name = ""], options) =>
        (await load()).removeNodeCommand(context, name, options),
    )
    .alias("delete")
    .allowUnknownOption(false);
}

function addConstraintEdits(constraint: EditGroup): void {
  constraint.pcs(
    "add <kind> <args...>",
    "add a location, colocation, order or ticket constraint, written as for pcs or crm",
  );
  constraint.pcs("remove <id...>", "remove constraints").alias("delete");
  for (const kind of ["location", "colocation", "order", "ticket"]) {
    const show: Edit = async (context, args, options) =>
      (await listings()).listConstraints(context, args.slice(2), options, kind);
    constraint.pcs(`${kind} [args...]`, `the same as pcs constraint ${kind}`, {
      query: (args) => isListWord(args[1] === "resources" ? args.slice(0, 1) : args) && show,
    });
  }
  const list: Edit = async (...call) => (await listings()).listConstraints(...call);
  constraint.list("list", "list the constraints with their ids", list).aliases(["config", "show"]);
  constraint.list("ref <resource...>", "list the constraints that name these resources", list);
}

function addPropertyEdits(property: EditGroup): void {
  property.pcs("set <name=value...>", "set cluster options");
  property.pcs("unset <name...>", "restore the defaults of cluster options");
  property
    .list("list [name...]", "list the cluster options that are set", async (...call) =>
      (await listings()).listProperties(...call),
    )
    .aliases(["config", "show"]);
}
