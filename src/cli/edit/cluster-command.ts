import { hostname } from "node:os";
import { setPairs } from "../../config/edit/plain-edits.ts";
import { isUnreachable } from "../../model/text/status-words.ts";
import { type CliContext, withClient } from "../common/cli-context.ts";
import { CliError, usageError } from "../common/cli-error.ts";
import type { ExitCode } from "../common/cli-exit-codes.ts";
import { verifyHealthy } from "../common/health-verdict.ts";
import type { Verify } from "../common/override-change.ts";
import type { ApplyOptions } from "../config/carry-out.ts";
import { editDefinition, STOP_WAIT_MS } from "./apply-draft.ts";
import { controlService } from "./local-service.ts";

export interface ClusterOptions extends ApplyOptions {
  readonly all?: boolean;
}

/** `paceline cluster stop|start`. With `--all` the daemons keep running, so that any node can undo a stop. */
export async function clusterCommand(
  context: CliContext,
  verb: "stop" | "start",
  node: string | undefined,
  options: ClusterOptions,
): Promise<ExitCode> {
  if (node !== undefined && options.all === true) throw usageError("give either a node or --all");
  if (node !== undefined) await requireLocal(context, verb, node);
  if (options.all !== true) return await controlService(context, verb, options);
  const isStop = verb === "stop";
  return await editDefinition(
    context,
    { wait: STOP_WAIT_MS, ...options },
    `cluster ${verb} --all`,
    ({ values, original }) => {
      setPairs(values, "properties", { "stop-all-resources": isStop ? "true" : "" });
      return {
        question: `This ${verb}s all resources of cluster ${original.cluster}. Continue?`,
        verify: isStop ? verifyAllStopped : verifyAllStarted,
      };
    },
  );
}

/** There is no counterpart of pcsd, which controls the services of other hosts. */
async function requireLocal(context: CliContext, verb: string, node: string): Promise<void> {
  const names = await withClient(context, (client) => client.request({ method: "status" })).then(
    (report) => [report.node],
    () => [hostname(), hostname().split(".")[0]],
  );
  if (names.includes(node)) return;
  const other =
    verb === "stop" ? `; to move its resources from here: paceline node standby ${node}` : "";
  throw usageError(`${node} is not this node`, `on ${node}: paceline cluster ${verb}${other}`);
}

const verifyAllStopped: Verify = ({ resources, nodes }) => {
  const active = resources.filter((row) => row.nodes.length > 0);
  if (active.length > 0) {
    const list = active.map(
      (row) => `${row.id} on ${row.nodes.join(", ")}${row.managed ? "" : " (unmanaged)"}`,
    );
    return new CliError(
      "NOT_REACHED",
      `still running: ${list.join("; ")}`,
      `paceline explain ${active[0]!.resource}`,
    );
  }
  const unknown = nodes
    .filter((node) => node.role === "full" && isUnreachable(node))
    .map(({ name }) => name);
  if (unknown.length > 0) {
    const message = `the reachable nodes have stopped their resources, but the state of ${unknown.join(", ")} is unknown`;
    return new CliError("NOT_REACHED", message, "see: paceline status");
  }
  return "all resources are stopped until paceline cluster start --all; the daemons keep running";
};

const verifyAllStarted: Verify = (report) => {
  if (!report.warnings.some(({ code }) => code === "ALL_STOPPED")) {
    return verifyHealthy("everything that should run is running")(report);
  }
  const hint = "it was set again, or by an agent with crm_attribute";
  return new CliError("NOT_REACHED", "stop-all-resources is still set", hint);
};
