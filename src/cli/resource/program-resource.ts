import type { Command } from "commander";
import {
  type Action,
  type CommandMaker,
  commandGroup,
  type OptionSpec,
} from "../common/command-maker.ts";
import {
  DRY_RUN,
  OVERRIDE,
  REMOVAL,
  readSpan,
  TEMPORARY,
  WAIT,
} from "../common/program-options.ts";
import type { PlaceOptions } from "./resource-command.ts";

const ENDS_WRITES = ["--force", "end a long write on the primary without asking"] as const;

const load = () => import("./resource-command.ts");

const ROLE = ["--role <role>", "Promoted: move only the promoted instance of a clone"] as const;

/** `paceline resource …`, with the verbs of crmsh. Most set or remove an override. */
export function addResourceCommands(program: Command, maker: CommandMaker): void {
  const resource = commandGroup(program, "resource", "move, stop, start and repair resources");
  const add = (
    spec: string,
    description: string,
    action: Action<PlaceOptions>,
    options: readonly OptionSpec[] = OVERRIDE,
  ) => maker.add<PlaceOptions>(resource, spec, description, action, options);
  add(
    "migrate <resource> [node]",
    "move a resource to a node (default: away from its current node)",
    async (context, [id, node], options) => (await load()).migrate(context, id, node, options),
    [ROLE, ...OVERRIDE],
  ).alias("move");
  add(
    "ban <resource> [node]",
    "keep a resource off a node (default: its current node)",
    async (context, [id, node], options) => (await load()).ban(context, id, node, options),
    [ROLE, ...OVERRIDE],
  );
  add(
    "clear <resource>",
    "undo migrate and ban: the definition decides again",
    async (context, [id], options) => (await load()).clear(context, id, options),
    [["--node <node>", "only the ban from this node"], ...REMOVAL],
  );
  add("stop <resource>", "stop, and keep stopped", async (context, [id], options) =>
    (await load()).stop(context, id, options),
  );
  add(
    "start <resource>",
    "undo a stop, or start a resource that the definition keeps stopped",
    async (context, [id], options) => (await load()).start(context, id, options),
  );
  addStepwiseVerbs(resource, maker);
  add(
    "unmanage <resource>",
    "keep monitoring a resource, but neither start nor stop it",
    async (context, [id], options) => (await load()).unmanage(context, id, options),
  );
  add(
    "maintenance <resource>",
    "do not start, stop or monitor a resource",
    async (context, [id], options) => (await load()).maintain(context, id, options),
  );
  add(
    "manage <resource>",
    "undo unmanage and maintenance",
    async (context, [id], options) => (await load()).manage(context, id, options),
    REMOVAL,
  );
  add(
    "cleanup [resource]",
    "forget failures, probe the real state, and try again",
    async (context, [id], options) => (await load()).cleanup(context, id, options),
    [["--node <node>", "only on this node"], ...REMOVAL],
  );
  addAgentVerbs(add);
}

/** Adds the commands that wait for each of their steps, and leave no override. */
function addStepwiseVerbs(resource: Command, maker: CommandMaker): void {
  maker.add<PlaceOptions & { readonly rolling?: boolean }>(
    resource,
    "restart <resource>",
    "stop and start a resource, waiting for each step",
    async (context, [id = ""], options) =>
      options.rolling === true
        ? (await import("./rolling-restart.ts")).rollingRestart(context, id, options)
        : (await import("./restart-command.ts")).restart(context, id, options),
    [
      ["--rolling", "restart a clone one node at a time, replicas first"],
      WAIT,
      DRY_RUN,
      ENDS_WRITES,
    ],
  );
  maker.add<PlaceOptions>(
    resource,
    "switchover <resource> [node]",
    "make a replica the primary (default: the one with the least to apply)",
    async (context, [id = "", node], options) =>
      (await import("./switchover-command.ts")).switchover(context, id, node, options),
    [WAIT, DRY_RUN, ENDS_WRITES],
  );
  maker.add<PlaceOptions & { readonly acceptLoss?: boolean }>(
    resource,
    "reinit <resource> <node>",
    "replace a replica's data with a new copy of the primary's; the old data is set aside",
    async (context, [id = "", node = ""], options) =>
      (await import("./reinit-command.ts")).reinit(context, id, node, options),
    [["--accept-loss", "even if that node has writes that no other has"], WAIT, DRY_RUN],
  );
  maker.add<PlaceOptions>(
    resource,
    "change-secret <resource>",
    "give a database's replication accounts a new password, without an outage",
    async (context, [id = ""], options) =>
      (await import("./change-secret-command.ts")).changeSecret(context, id, options),
    [WAIT, DRY_RUN],
  );
}

type Add = (
  spec: string,
  description: string,
  action: Action<PlaceOptions>,
  options?: readonly OptionSpec[],
) => Command;

/** Adds the commands for developing and debugging agents. */
function addAgentVerbs(add: Add): void {
  add(
    "trace <resource> <on|off>",
    "record what its agent does, on every node, for a day; nothing is restarted",
    async (context, [id = "", state], options) => {
      const { traceResource } = await import("./trace-command.ts");
      return await traceResource(context, id, state, options);
    },
    [
      ["--operation <name>", "trace only this operation: start, stop, monitor …"],
      ...TEMPORARY,
      DRY_RUN,
    ],
  );
  add(
    "confirm-stopped <resource>",
    "when status asks for it: confirm that nothing of a blocked resource runs",
    async (context, [id = ""], options) =>
      (await import("./confirm-stopped-command.ts")).confirmStopped(context, id, options),
    [["--node <node>", "only on this node"], WAIT, DRY_RUN],
  );
  add(
    "choose-data <resource> <node>",
    "when status asks for it: continue a database with the data on this node",
    async (context, [id = "", node = ""], options) => {
      const { chooseData } = await import("./choose-data-command.ts");
      return await chooseData(context, id, node, {
        ...options,
        acceptLoss: "acceptLoss" in options,
      });
    },
    [
      ["--accept-loss", "even if that node lacks confirmed writes"],
      [WAIT[0], "wait until that node is promoted (default: 60s)", readSpan],
      DRY_RUN,
    ],
  );
  add(
    "fail <resource>",
    "for tests: recover it as if its monitor had failed (restarts or moves it: on-fail, migration-threshold)",
    async (context, [id = ""], options) => {
      const { failResource } = await import("./fail-command.ts");
      return await failResource(context, id, options);
    },
    [
      ["--node <node>", "the node of the instance, if several are running"],
      ["--reason <text>", "the reason, which is shown with the failure"],
      WAIT,
      DRY_RUN,
    ],
  );
}
