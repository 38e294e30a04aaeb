import type { Command } from "commander";
import type { CommandMaker, OptionSpec } from "../common/command-maker.ts";
import { collect } from "../common/program-options.ts";
import type { SimulateOptions } from "./simulate.ts";

/** The options that select a cluster and apply what-if changes to it. */
export const SIMULATED: readonly OptionSpec[] = [
  [
    "-f, --file <file>",
    "a cluster.yaml, taken as a healthy cluster (default: the running cluster)",
  ],
  ["--cib <file>", "a Pacemaker CIB, status section included"],
  ["--at <time>", "plan for this time (ISO 8601; default: the time in the CIB, or now)"],
  [
    "--node-fail <node>",
    "assume that this node is lost (can be repeated, like the other options below)",
    collect,
  ],
  ["--site-fail <site>", "assume that this site is lost, with its fence devices", collect],
  ["--node-up <node>", "assume that this node comes up", collect],
  ["--standby <node>", "assume that this node goes into standby", collect],
  [
    "--op-fail <operation>",
    "assume that RESOURCE_OPERATION_INTERVALMS@NODE[=EXITCODE] fails",
    collect,
  ],
  ["--ticket <change>", "assume TICKET=granted|revoked|standby|active", collect],
  ["--quorum <yes|no>", "assume that the cluster has or lacks quorum"],
  ["--utilization <change>", "assume the capacity NODE:NAME=NUMBER", collect],
];

const OPTIONS: readonly OptionSpec[] = [
  ...SIMULATED,
  [
    "--explain <resource[@node]>",
    "explain why the plan puts a resource where it is, or why not on that node",
  ],
  ["--dot", "the graph of actions for Graphviz"],
  ["--batch", "read lines of JSON ({cib, at}) and answer each with a line of JSON"],
];

/** `paceline simulate`. */
export function addSimulateCommands(program: Command, maker: CommandMaker): void {
  maker.add<SimulateOptions>(
    program,
    "simulate [file]",
    "show what a cluster would do, why, and the result; nothing is changed",
    async (context, [file], options) =>
      (await import("./simulate.ts")).simulateCommand(context, {
        ...options,
        ...(file && { file }),
      }),
    OPTIONS,
  );
}
