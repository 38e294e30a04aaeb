import type { Command } from "commander";
import type { CommandMaker } from "../common/command-maker.ts";
import { readCount, readSpan } from "../common/program-options.ts";
import { SIMULATED } from "../simulate/program-simulate.ts";
import type { ExplainOptions } from "./explain-command.ts";
import type { ReportOptions } from "./report-command.ts";
import type { StatusOptions } from "./status-command.ts";
import type { WaitCommandOptions } from "./wait-command.ts";

/** Adds the read-only commands: status, explain, history, report and wait. */
export function addStatusCommands(program: Command, maker: CommandMaker): void {
  maker.add<StatusOptions>(
    program,
    "status",
    "what is wrong, the nodes, the resources, and what was set by hand",
    async (context, _args, options) =>
      (await import("./status-command.ts")).statusCommand(context, options),
    [
      ["-w, --watch", "keep running and show every change"],
      ["--check", "exit with 1 if something is wrong, but not for warnings (for monitoring)"],
      ["-v, --verbose", "also how long each resource may be down at worst, and what takes longest"],
    ],
  );
  maker.add<ExplainOptions>(
    program,
    "explain <resource> [node]",
    "why a resource is where it is, why not elsewhere, why it does not start",
    async (context, [resource = "", node], options) =>
      (await import("./explain-command.ts")).explainCommand(context, resource, node, options),
    SIMULATED,
  );
  maker.add<{ limit?: number }>(
    program,
    "history",
    "incidents and changes, each with its timeline",
    async (context, _args, options) =>
      (await import("./history-command.ts")).historyCommand(context, options.limit),
    [["-n, --limit <count>", "how many entries (default: 100)", readCount]],
  );
  maker.add<ReportOptions>(
    program,
    "report",
    "how available each resource was and how long failovers took; with --bundle, a file for support",
    async (context, _args, options) =>
      (await import("./report-command.ts")).reportCommand(context, options),
    [
      ["--since <span>", "how far to look back: 12h, 7d … (default: 30d)", readSpan],
      ["--html", "print the report as an HTML page"],
      ["--bundle <file>", "write a .tar.gz to send to support, with secrets masked"],
    ],
  );
  maker.add<WaitCommandOptions>(
    program,
    "wait [timeout]",
    "wait until the cluster has settled (default timeout: 60s)",
    async (context, [timeout], options) =>
      (await import("./wait-command.ts")).waitCommand(context, timeout, options),
    [
      ["--check", "fail if something that should run does not"],
      ["--redundant", "also wait until every node and replica is back, as between two reboots"],
    ],
  );
}
