import type { ControlClient } from "../../io/control/control-client.ts";
import type { Override, OverrideKind } from "../../model/cluster/cib.ts";
import { overrideId } from "../../model/cluster/override-id.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import { type CliContext, printJson, withClient } from "../common/cli-context.ts";
import { CliError, usageError } from "../common/cli-error.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";
import { reviewDestinations } from "../common/destination-review.ts";
import { verifyHealthy } from "../common/health-verdict.ts";
import {
  currentStatus,
  nothingToDo,
  removeOverrides,
  setOverride,
} from "../common/override-change.ts";
import { reviewDemotion } from "../common/primary-moves.ts";
import { type OverrideOptions, waitMs } from "../common/program-options.ts";
import { activeNodes, knownNode, knownRows, rowsOf } from "../common/report-names.ts";
import {
  verifyNoFailures,
  verifyOffNode,
  verifyOnNode,
  verifyStarted,
  verifyStopped,
} from "../common/resource-verdicts.ts";
import { settleAndVerify } from "../common/settle.ts";

export interface PlaceOptions extends OverrideOptions {
  readonly role?: string;
  readonly node?: string;
}

type Id = string | undefined;

/**
 * Moves a resource to a node. Without a node, bans it from its current one, like `crm_resource
 * --move`.
 */
export async function migrate(
  context: CliContext,
  id: Id,
  node: Id,
  options: PlaceOptions,
): Promise<ExitCode> {
  if (node === undefined) return await ban(context, id, undefined, options);
  return await withReport(context, async (client, report) => {
    const target = id ?? "";
    const rows = knownRows(report, target);
    const to = knownNode(report, node);
    const role = roleOf(options);
    reviewDemotion(
      context,
      report,
      rows.filter(({ nodes }) => !nodes.includes(to)),
    );
    const spec = { kind: "migrate", target, node: to, ...role } as const;
    await reviewDestinations(context, client, report, spec, options);
    await dropContradiction(context, client, report, { kind: "ban", target, node: to });
    return await setOverride(context, client, spec, options, verifyOnNode(target, to, role.role));
  });
}

export async function ban(
  context: CliContext,
  id: Id,
  node: Id,
  options: PlaceOptions,
): Promise<ExitCode> {
  return await withReport(context, async (client, report) => {
    const target = id ?? "";
    const rows = knownRows(report, target);
    const role = roleOf(options);
    const from =
      node === undefined ? theNode(target, activeNodes(rows, role.role)) : knownNode(report, node);
    reviewDemotion(
      context,
      report,
      rows.filter(({ nodes }) => nodes.includes(from)),
    );
    const spec = { kind: "ban", target, node: from, ...role } as const;
    await reviewDestinations(context, client, report, spec, options);
    await dropContradiction(context, client, report, { kind: "migrate", target, node: from });
    return await setOverride(
      context,
      client,
      spec,
      options,
      verifyOffNode(target, from, role.role),
    );
  });
}

/** Removes migrate and ban overrides. */
export async function clear(context: CliContext, id: Id, options: PlaceOptions): Promise<ExitCode> {
  return await withReport(context, async (client, report) => {
    const found = report.overrides.filter(
      (each) =>
        each.target === id &&
        (each.kind === "ban" || (each.kind === "migrate" && options.node === undefined)) &&
        (options.node === undefined || each.node === options.node),
    );
    if (found.length > 0) {
      const verify = verifyHealthy("nothing is left to do", id);
      return await removeOverrides(context, client, found, options, verify);
    }
    knownRows(report, id ?? "");
    return nothingToDo(context, `${id} is neither moved nor banned by hand: nothing to clear`);
  });
}

export async function stop(
  context: CliContext,
  id: Id,
  options: OverrideOptions,
): Promise<ExitCode> {
  return await withReport(context, async (client, report) => {
    const target = id ?? "";
    const started = report.overrides.filter(
      (each) => each.kind === "start" && each.target === target,
    );
    if (started.length > 0 && !isDefined(report, target)) {
      return await removeOverrides(context, client, started, {});
    }
    knownRows(report, target);
    if (started.length > 0) {
      await client.request({ method: "override-remove", ids: started.map((each) => each.id) });
    }
    const spec = { kind: "stop", target } as const;
    return await setOverride(context, client, spec, options, verifyStopped(target));
  });
}

/**
 * Removes a stop override, or sets a start override if the definition keeps the resource stopped.
 */
export async function start(
  context: CliContext,
  id: Id,
  options: OverrideOptions,
): Promise<ExitCode> {
  return await withReport(context, async (client, report) => {
    const target = id ?? "";
    const stops = report.overrides.filter((each) => each.kind === "stop");
    const own = stops.filter((each) => each.target === target);
    if (own.length > 0 && !isDefined(report, target)) {
      return await removeOverrides(context, client, own, {});
    }
    const rows = knownRows(report, target);
    const verify = verifyStarted(target);
    if (own.length > 0) return await removeOverrides(context, client, own, options, verify);
    const above = stops.find((each) =>
      rows.every((row) => [row.group, row.clone].includes(each.target)),
    );
    if (above !== undefined) {
      const message = `${target} is stopped together with ${above.target}`;
      throw new CliError("STOPPED_ABOVE", message, `paceline resource start ${above.target}`);
    }
    const all = report.warnings.find(({ code }) => code === "ALL_STOPPED");
    if (all !== undefined) throw new CliError("NOT_REACHED", all.message, all.hint ?? undefined);
    if (rows.some((row) => row.targetRole === "Stopped")) {
      return await setOverride(context, client, { kind: "start", target }, options, verify);
    }
    const verdict = verify(report);
    if (verdict instanceof CliError) throw verdict;
    return nothingToDo(context, `${target} is not stopped: ${verdict}`);
  });
}

/** Stops and starts a resource. The stop override expires in case this command is killed. */
export async function restart(
  context: CliContext,
  id: Id,
  options: OverrideOptions,
): Promise<ExitCode> {
  const timeoutMs = waitMs(options) ?? RESTART_WAIT_MS;
  return await withClient(context, async (client) => {
    const report = await client.request({ method: "status" });
    const target = id ?? "";
    const rows = knownRows(report, target);
    if (rows.some((row) => !row.managed)) {
      const why = `${target} is unmanaged: it would not be stopped`;
      throw new CliError("UNMANAGED", why, `paceline explain ${target} shows why`);
    }
    const stopOptions = { reason: "restart", expires: timeoutMs * 2, wait: timeoutMs };
    const quiet = { ...context, json: false, out: () => undefined };
    const spec = { kind: "stop", target } as const;
    const stopId = overrideId("stop", target, undefined);
    try {
      await setOverride(quiet, client, spec, stopOptions, verifyStopped(target));
    } catch (error) {
      // The resource is meant to run, so a stop that failed now must not take effect later.
      await client.request({ method: "override-remove", ids: [stopId] }).catch(() => {
        const until = `the stop expires in ${timeoutMs / 500} s`;
        context.err(`${target} may stay stopped (${until}): paceline resource start ${target}\n`);
      });
      throw error;
    }
    if (!context.json) context.out(`${target} is stopped\n`);
    const now = await client.request({ method: "status" });
    const own = now.overrides.filter((each) => each.id === stopId);
    const startOptions = { wait: timeoutMs };
    return await removeOverrides(context, client, own, startOptions, verifyStarted(target));
  });
}

const RESTART_WAIT_MS = 120_000;

export async function unmanage(
  context: CliContext,
  id: Id,
  options: OverrideOptions,
): Promise<ExitCode> {
  return await setFor(context, "unmanage", id, options);
}

export async function maintain(
  context: CliContext,
  id: Id,
  options: OverrideOptions,
): Promise<ExitCode> {
  return await setFor(context, "maintenance", id, options);
}

/** Removes unmanage and maintenance overrides. */
export async function manage(
  context: CliContext,
  id: Id,
  options: OverrideOptions,
): Promise<ExitCode> {
  return await withReport(context, async (client, report) => {
    const found = report.overrides.filter(
      (each) => each.target === id && (each.kind === "unmanage" || each.kind === "maintenance"),
    );
    if (found.length > 0) {
      const verify = verifyHealthy("nothing is left to do", id);
      return await removeOverrides(context, client, found, options, verify);
    }
    const rows = knownRows(report, id ?? "");
    if (rows.every((row) => row.managed)) return nothingToDo(context, `${id} is managed`);
    throw new CliError(
      "IN_DEFINITION",
      `${id} is unmanaged by the definition, by its group or clone, or by its node`,
      "paceline status lists what was set by hand; paceline config edit changes the definition",
    );
  });
}

export async function cleanup(
  context: CliContext,
  id: Id,
  options: PlaceOptions,
): Promise<ExitCode> {
  return await withClient(context, async (client) => {
    const report = await client.request({ method: "status" });
    if (id !== undefined) knownRows(report, id);
    const node = options.node === undefined ? {} : { node: knownNode(report, options.node) };
    const resource = id === undefined ? {} : { resource: id };
    const result = await client.request({ method: "cleanup", ...resource, ...node });
    // A partition without quorum may clean up its own nodes, but knows nothing of the others.
    if (result.cleaned.length === 0) await currentStatus(client);
    if (!context.json) {
      for (const resource of new Set(result.cleaned.map((each) => each.resource))) {
        const nodes = result.cleaned.filter((each) => each.resource === resource);
        const where = nodes.map((each) => each.node).join(", ");
        context.out(`${resource} is probed again on ${where}, and its failures are forgotten\n`);
      }
      if (result.cleaned.length === 0) context.out("there was nothing to probe again\n");
    }
    const timeoutMs = waitMs(options);
    if (timeoutMs !== undefined) {
      await settleAndVerify(context, client, timeoutMs, verifyNoFailures(id));
    }
    if (context.json) printJson(context, { ...result, settled: timeoutMs !== undefined });
    return EXIT.ok;
  });
}

async function setFor(
  context: CliContext,
  kind: OverrideKind,
  id: Id,
  options: OverrideOptions,
): Promise<ExitCode> {
  return await withReport(context, async (client, report) => {
    knownRows(report, id ?? "");
    return await setOverride(context, client, { kind, target: id ?? "" }, options);
  });
}

/** An override remains after its resource is deleted, and must still be removable. */
function isDefined(report: StatusReport, target: string): boolean {
  return rowsOf(report, target).some((row) => !row.orphan);
}

async function withReport(
  context: CliContext,
  use: (client: ControlClient, report: StatusReport) => Promise<ExitCode>,
): Promise<ExitCode> {
  return await withClient(context, async (client) => use(client, await currentStatus(client)));
}

/**
 * A ban and a move for the same node conflict. Removes the older one so that the newer one wins.
 */
async function dropContradiction(
  context: CliContext,
  client: ControlClient,
  report: StatusReport,
  { kind, target, node }: Required<Pick<Override, "kind" | "target" | "node">>,
): Promise<void> {
  const found = report.overrides.filter(
    (each) => each.kind === kind && each.target === target && each.node === node,
  );
  if (found.length === 0) return;
  await client.request({ method: "override-remove", ids: found.map((each) => each.id) });
  if (!context.json) context.out(`the earlier ${kind} of ${target} (${node}) is undone\n`);
}

function roleOf(options: PlaceOptions): { readonly role?: string } {
  if (options.role === undefined) return {};
  const role = ROLES[options.role.toLowerCase()];
  if (role === undefined) throw usageError(`there is no role ${options.role}`, "Promoted, Started");
  return role === "Started" ? {} : { role };
}

/** Includes Pacemaker's legacy role names. */
const ROLES: Readonly<Record<string, string>> = {
  promoted: "Promoted",
  master: "Promoted",
  unpromoted: "Unpromoted",
  slave: "Unpromoted",
  started: "Started",
};

/** The only node on which the resource is active. Throws if there are none or several. */
function theNode(target: string, nodes: readonly string[]): string {
  const [only, second] = nodes;
  if (only === undefined) {
    throw new CliError("NOT_ACTIVE", `${target} does not run anywhere now`, "name the node");
  }
  if (second !== undefined) {
    throw new CliError(
      "SEVERAL_NODES",
      `${target} runs on ${nodes.join(", ")}`,
      "name the node, or use --role Promoted for the promoted instance",
    );
  }
  return only;
}
