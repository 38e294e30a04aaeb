import type { ControlClient } from "../../io/control/control-client.ts";
import type { Override, OverrideKind } from "../../model/cluster/cib.ts";
import type { ResourceReport, StatusReport } from "../../model/reports/status-report.ts";
import {
  endBeforeCommit,
  planChange,
  reviewDestinations,
  type WantedChange,
} from "../common/change-plan.ts";
import { type CliContext, printJson, withClient } from "../common/cli-context.ts";
import { CliError, usageError } from "../common/cli-error.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";
import { reviewHandOver } from "../common/hand-over-review.ts";
import { verifyHealthy } from "../common/health-verdict.ts";
import {
  changeOverrides,
  commitChange,
  currentStatus,
  nothingToDo,
  type OverrideSpec,
  overrideFor,
  type Verify,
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
import { settleAndVerify, settleUntilStable } from "../common/settle.ts";
import { contradicted, planMove } from "./move-review.ts";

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
  return await withReport(context, async (client, first) => {
    const spec: Placing =
      node === undefined
        ? { ...placing(first, "ban", id, undefined, options), purpose: "move" }
        : placing(first, "migrate", id, node, options);
    const report = await reviewLeaving(context, client, first, spec, options);
    const move = overrideFor(context, spec, options);
    const plan = await planMove(context, client, { report, move }, options);
    return (
      (await endBeforeCommit(context, plan, options, plan.stopped)) ??
      (await commitChange(context, client, plan, options, verifyPlaced(spec)))
    );
  });
}

export async function ban(
  context: CliContext,
  id: Id,
  node: Id,
  options: PlaceOptions,
): Promise<ExitCode> {
  return await withReport(context, async (client, first) => {
    const spec = placing(first, "ban", id, node, options);
    const report = await reviewLeaving(context, client, first, spec, options);
    const override = overrideFor(context, spec, options);
    const remove = contradicted(report, override);
    const plan = await planChange(client, report, { override, remove });
    reviewDestinations(context, plan, options);
    return (
      (await endBeforeCommit(context, plan, options)) ??
      (await commitChange(context, client, plan, options, verifyPlaced(spec)))
    );
  });
}

type Placing = OverrideSpec & { readonly node: string };

/** Checks the names of a move or a ban. The node defaults to the one on which the resource runs. */
function placing(
  report: StatusReport,
  kind: "migrate" | "ban",
  id: Id,
  name: Id,
  options: PlaceOptions,
): Placing {
  const target = id ?? "";
  const rows = knownRows(report, target);
  const role = roleOf(options);
  const node = name === undefined ? theNode(target, rows, role.role) : knownNode(report, name);
  return { kind, target, node, ...role };
}

async function reviewLeaving(
  context: CliContext,
  client: ControlClient,
  report: StatusReport,
  { kind, target, node }: Placing,
  options: PlaceOptions,
): Promise<StatusReport> {
  const moved = rowsOf(report, target).map(({ resource }) => resource);
  const isLeaving = ({ resource, nodes }: ResourceReport): boolean =>
    moved.includes(resource) && nodes.includes(node) === (kind === "ban");
  const current = await reviewHandOver(context, client, report, isLeaving, options);
  const leaving = current.resources.filter(isLeaving);
  reviewDemotion(context, current, leaving, options.force ? "forced" : "checked");
  return current;
}

function verifyPlaced({ kind, target, node, role }: Placing): Verify {
  return (kind === "ban" ? verifyOffNode : verifyOnNode)(target, node, role);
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
      return await changeOverrides(context, client, { report, remove: found, verify }, options);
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
      return await changeOverrides(context, client, { report, remove: started }, options);
    }
    const rows = knownRows(report, target);
    const override = overrideFor(context, { kind: "stop", target }, options);
    const plan = await planChange(client, report, { override, remove: started });
    return (
      (await endBeforeCommit(context, plan, options, rows)) ??
      (await commitChange(context, client, plan, options, verifyStopped(target)))
    );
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
      return await changeOverrides(context, client, { report, remove: own }, options);
    }
    const rows = knownRows(report, target);
    const verify = verifyStarted(target);
    const above = stops.find((each) =>
      rows.every((row) => [row.group, row.clone].includes(each.target)),
    );
    const override = overrideFor(context, { kind: "start", target }, options);
    if (own.length > 0) {
      const isHeld = above === undefined && (await needsStart(client, report, own, override));
      const change = { report, remove: own, verify, ...(isHeld && { override }) };
      return await changeOverrides(context, client, change, options);
    }
    if (above !== undefined) {
      const message = `${target} is stopped together with ${above.target}`;
      throw new CliError("STOPPED_ABOVE", message, `paceline resource start ${above.target}`);
    }
    const all = report.warnings.find(({ code }) => code === "ALL_STOPPED");
    if (all !== undefined) throw new CliError("NOT_REACHED", all.message, all.hint ?? undefined);
    if (rows.some((row) => row.targetRole === "Stopped")) {
      return await changeOverrides(context, client, { report, override, verify }, options);
    }
    // It may be starting, because another command has ended its stop.
    const timeoutMs = options.dryRun ? undefined : waitMs(options);
    const verdict = verify(
      timeoutMs === undefined ? report : await settleUntilStable(client, timeoutMs),
    );
    if (verdict instanceof CliError) throw verdict;
    return nothingToDo(context, `${target} is not stopped: ${verdict}`);
  });
}

/** Whether the end of a stop is not enough, because the definition keeps the resource stopped too. */
async function needsStart(
  client: ControlClient,
  report: StatusReport,
  remove: readonly Override[],
  override: Omit<Override, "at">,
): Promise<boolean> {
  const runsAfter = async (change: WantedChange): Promise<boolean> => {
    const { changes } = await planChange(client, report, change);
    return rowsOf(report, override.target).some(({ id, nodes }) => {
      const planned = changes.filter(({ resource, blocked }) => resource === id && !blocked);
      return planned.length > 0
        ? planned.some(({ action }) => action !== "stop")
        : nodes.length > 0;
    });
  };
  return !(await runsAfter({ remove })) && (await runsAfter({ remove, override }));
}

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
      return await changeOverrides(context, client, { report, remove: found, verify }, options);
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
    const plan = await planChange(client, report, { cleanup: { ...resource, ...node } });
    const ended = await endBeforeCommit(context, plan, options);
    if (ended !== undefined) return ended;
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
    const override = overrideFor(context, { kind, target: id ?? "" }, options);
    return await changeOverrides(context, client, { report, override }, options);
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
function theNode(target: string, rows: readonly ResourceReport[], role?: string): string {
  const nodes = activeNodes(rows, role);
  const [only, second] = nodes;
  if (only === undefined) {
    const busy = rows.find(({ pending }) => pending !== null)?.pending;
    const message = busy
      ? `the ${busy.operation} of ${target} on ${busy.node} is still under way`
      : `${target} ${role === undefined ? "does not run" : `is not ${role.toLowerCase()}`} anywhere now`;
    const hint = busy
      ? "name the node, or repeat this command after: paceline wait"
      : "name the node";
    throw new CliError("NOT_ACTIVE", message, hint);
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
