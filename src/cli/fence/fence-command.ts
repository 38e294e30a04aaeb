import { spanText } from "../../core/span-text.ts";
import { agoText, clockText } from "../../core/time-text.ts";
import { mustStayOff } from "../../health/node-problems.ts";
import { isMember } from "../../health/redundancy.ts";
import type { FencingRecord } from "../../model/cluster/cib.ts";
import type { FenceReport } from "../../model/reports/control.ts";
import type {
  FencingDeviceReport,
  StatusReport,
  WatchdogReport,
} from "../../model/reports/status-report.ts";
import { heldBackText } from "../../model/text/status-words.ts";
import { columns } from "../../views/format/columns.ts";
import { plain, type Style } from "../../views/format/paint.ts";
import {
  authorOf,
  type CliContext,
  confirmOrThrow,
  printJson,
  withClient,
} from "../common/cli-context.ts";
import { CliError } from "../common/cli-error.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";
import { showChanges, showDryRun } from "../common/dry-run.ts";
import { currentStatus } from "../common/override-change.ts";
import type { DryRunOptions, YesOptions } from "../common/program-options.ts";
import { knownNode } from "../common/report-names.ts";
import { confirmRisks } from "./confirm-risks.ts";

/** The wait for a fencing if the daemon states no limit, and the longest that a timer allows. */
const FENCE_TIMEOUT_MS = 600_000;
const TIMER_MAX_MS = 2 ** 31 - 1;

/** `paceline fence history`, newest first. */
export async function fenceHistory(context: CliContext): Promise<ExitCode> {
  const history = await withClient(context, (client) =>
    client.request({ method: "fence-history" }),
  );
  if (context.json) {
    printJson(context, history);
    return EXIT.ok;
  }
  const newestFirst = [...history].sort((a, b) => b.startedAt - a.startedAt);
  const rows = newestFirst.map((record) => historyRow(context, record));
  for (const line of columns(rows)) context.out(`${line}\n`);
  if (rows.length === 0) context.out("no node has been fenced yet\n");
  return EXIT.ok;
}

const STYLES: Readonly<Partial<Record<FencingRecord["outcome"], Style>>> = {
  pending: "yellow",
  withdrawn: "yellow",
  failed: "red",
};

function historyRow(context: CliContext, record: FencingRecord): string[] {
  const style = record.isStillOff ? "yellow" : (STYLES[record.outcome] ?? "green");
  const took =
    record.finishedAt === undefined ? "" : `in ${spanText(record.finishedAt - record.startedAt)}`;
  const outcome = record.isStillOff ? "still off" : record.outcome.replaceAll("-", " ");
  return [
    clockText(record.startedAt, context.now()),
    plain(record.action),
    context.paint("bold", plain(record.target)),
    context.paint(style, outcome),
    took,
    record.device === undefined ? "" : plain(`by ${record.device}`),
    plain(record.reason),
    record.detail === undefined ? "" : context.paint("dim", plain(record.detail)),
  ];
}

/** `paceline fence status [node]`. */
export async function fenceStatus(
  context: CliContext,
  node: string | undefined,
): Promise<ExitCode> {
  if (node !== undefined) return await ask(context, "status", node);
  const { fencing, at, dc } = await withClient(context, (client) =>
    client.request({ method: "status" }),
  );
  if (context.json) {
    printJson(context, fencing);
    return EXIT.ok;
  }
  context.out(
    fencing.enabled ? "fencing is enabled\n" : "fencing is off (fencing-enabled: false)\n",
  );
  const held = heldBackText(fencing);
  if (held !== null) context.out(`held back: ${plain(held)}\n`);
  if (fencing.watchdog !== undefined) sayWatchdog(context, fencing.watchdog);
  const rows = fencing.devices.map((device) => deviceRow(context, device, at, dc));
  for (const line of columns(rows)) context.out(`${line}\n`);
  if (rows.length === 0 && fencing.watchdog === undefined) {
    context.out("no fencing device is defined (fencing.devices)\n");
  }
  return EXIT.ok;
}

function sayWatchdog(context: CliContext, report: WatchdogReport): void {
  const { waitMs, here, state, counted, restartMs } = report;
  const who = counted.length === 0 ? "no node yet" : plain(counted.join(", "));
  context.out(
    `watchdog: a node without quorum resets itself; the others treat it as off after ${spanText(waitMs)}\n`,
  );
  context.out(`  relied on for: ${who}\n  this node: ${state}; ${plain(here)}\n`);
  if (restartMs !== undefined)
    context.out(
      `  if the daemon restarts while resources run, this node is reset unless it has quorum again within ${spanText(restartMs)}\n`,
    );
}

/** The results of device checks are lost when the DC changes. */
function deviceRow(
  context: CliContext,
  device: FencingDeviceReport,
  at: number,
  dc: string | null,
): string[] {
  const { lastCheck } = device;
  const state =
    lastCheck === null
      ? context.paint("dim", dc === null ? "not checked yet" : `not checked yet by ${plain(dc)}`)
      : context.paint(lastCheck.ok ? "green" : "red", lastCheck.ok ? "answers" : "FAILS");
  return [
    plain(device.name),
    plain(device.agent),
    plain(device.targets.join(", ")),
    state,
    lastCheck === null
      ? context.paint("dim", "paceline fence test NODE checks it now")
      : plain(`${agoText(lastCheck.at, at)}  ${lastCheck.detail}`),
  ];
}

/** `paceline fence test NODE`. */
export async function fenceTest(context: CliContext, node: string): Promise<ExitCode> {
  return await ask(context, "test", node);
}

export interface FenceOptions extends YesOptions, DryRunOptions {
  readonly unlessOff?: boolean;
  readonly staysOff?: boolean;
}

type Switching = "off" | "on" | "reboot" | "confirm";

const EFFECTS: Readonly<Record<Switching, string>> = {
  off: "is powered off",
  on: "is powered on",
  reboot: "has been powered off, and boots",
  confirm: "counts as off, so that its resources may start elsewhere",
};

/**
 * `paceline fence off|on|reboot|confirm NODE`: shows the consequences and asks for confirmation
 * first.
 */
export async function fenceNode(
  context: CliContext,
  action: Switching,
  name: string,
  options: FenceOptions,
): Promise<ExitCode> {
  const { report, isDone, changes } = await withClient(context, async (client) => {
    const report = await client.request({ method: "status" });
    const node = knownNode(report, name);
    const isOff = (current: StatusReport): boolean => isKnownOff(current, node);
    // The node may have returned since this one was cut off.
    const isDone =
      options.unlessOff === true &&
      isOff(report) &&
      (await currentStatus(client).then(isOff, () => false));
    const isShown = options.dryRun || (context.interactive && !options.yes);
    const isLost = isShown && !isDone && (action === "off" || action === "reboot");
    // Only the loss of a member can be predicted, and fencing must not depend on the planner.
    const outlook = isLost
      ? await client.request({ method: "what-if", lost: node }).catch(() => undefined)
      : undefined;
    return { report, isDone, changes: outlook?.changes };
  });
  if (isDone) {
    const result: FenceReport = {
      target: name,
      action,
      outcome: "succeeded",
      detail: "off already",
    };
    if (context.json) printJson(context, result);
    else context.out(`${name} is off already\n`);
    return EXIT.ok;
  }
  if (options.dryRun) refuseLikeDaemon(report, action, name);
  if (action === "confirm")
    for (const risk of confirmRisks(report, name)) context.err(`warning: ${plain(risk)}\n`);
  if (options.dryRun) {
    const cost = action === "off" || action === "reboot" ? quorumCost(report, name).trim() : "";
    const effects = [`${name} ${EFFECTS[action]}`, ...(cost === "" ? [] : [cost])];
    return showDryRun(context, effects, { target: name, action, ...(changes && { changes }) });
  }
  // An answer to the question is a promise too, but `--yes` is not.
  const staysOff =
    options.staysOff === true || (action === "confirm" && mustStayOff(report) && !options.yes);
  showChanges(context.err, context.paint, changes ?? []);
  const question = action === "confirm" ? offQuestion(name, staysOff) : cutQuestion(report, name);
  if (action !== "on" && !(await confirmOrThrow(context, question, options.yes === true))) {
    context.err("nothing was done\n");
    return EXIT.failed;
  }
  return await ask(context, action, name, staysOff);
}

/** The refusals that a dry run can see in the status. The command itself leaves them to the daemon, which knows better. */
function refuseLikeDaemon({ nodes, fencing }: StatusReport, action: Switching, node: string): void {
  if (action === "confirm") {
    if (!nodes.some((each) => each.name === node && isMember(each))) return;
    const message = `${node} is a member of the cluster right now, so it is running`;
    throw new CliError("NODE_ALIVE", message, `to cut its power: paceline fence off ${node}`);
  }
  if (fencing.devices.length > 0 || (fencing.watchdog !== undefined && action === "reboot")) return;
  throw new CliError(
    "NO_FENCING",
    "this cluster has no fencing device",
    "see: paceline help fencing",
  );
}

function offQuestion(node: string, staysOff: boolean): string {
  const promise = staysOff ? ", and does it stay off until the tie-breaker answers" : "";
  return `Is ${node} really off${promise}? If it still runs, its resources will run twice and data may be lost.`;
}

function cutQuestion(report: StatusReport, node: string): string {
  const running = report.resources.filter(({ nodes }) => nodes.includes(node));
  const what =
    running.length === 0 ? "" : ` Active there: ${running.map((each) => each.id).join(", ")}.`;
  return `This cuts the power of ${node} at once.${what}${quorumCost(report, node)} Continue?`;
}

/** Whether the node was fenced after it was lost, or left after stopping all its resources. */
function isKnownOff({ nodes }: StatusReport, name: string): boolean {
  const node = nodes.find((each) => each.name === name);
  if (node?.state !== "offline") return false;
  const { why } = node;
  return why?.code === "FENCED" || (why?.code === "LEFT" && (why.active ?? []).length === 0);
}

/**
 * Warns if fencing the node would lose quorum. The cluster avoids that on its own, but an operator
 * may insist.
 */
function quorumCost({ nodes, quorum }: StatusReport, name: string): string {
  const node = nodes.find((each) => each.name === name);
  if (!quorum.quorate || node === undefined || node.incarnation === null) return "";
  const left = quorum.votes - node.votes;
  const isPair = quorum.options.includes("two-node") && left * 2 >= quorum.expected;
  if (left >= quorum.needed || isPair) return "";
  return ` Only ${left} of ${quorum.expected} votes would remain, and ${quorum.needed} are needed.`;
}

const FENCING_OFF = `warning: fencing is off, so the cluster itself never fences a lost node
→ paceline property unset fencing-enabled
`;

const MAY_WAIT = `note: this node has no quorum, so the other side may be about to fence it
  to keep both from losing power, the command may wait until about a minute after the split
`;

async function ask(
  context: CliContext,
  action: "off" | "on" | "reboot" | "confirm" | "status" | "test",
  target: string,
  staysOff = false,
): Promise<ExitCode> {
  const author = authorOf(context);
  const report = await withClient(context, async (client) => {
    const status = await client.request({ method: "status" });
    knownNode(status, target);
    const timeoutMs = Math.min(status.fencing.limitMs ?? FENCE_TIMEOUT_MS, TIMER_MAX_MS);
    const request = {
      method: "fence",
      action,
      target,
      author,
      ...(staysOff && { staysOff }),
    } as const;
    const mayWait = !status.quorum.quorate && (action === "off" || action === "reboot");
    if (mayWait && status.fencing.enabled) context.err(MAY_WAIT);
    const result = await client.request(request, { timeoutMs });
    const isMisleading =
      !status.fencing.enabled && action !== "confirm" && result.outcome !== "failed";
    if (isMisleading) context.err(FENCING_OFF);
    return result;
  });
  if (context.json) printJson(context, report);
  const detail = report.detail === undefined ? "" : `: ${plain(report.detail)}`;
  if (report.outcome === "failed") {
    const hint =
      "paceline fence status shows the devices; paceline fence history shows the attempts";
    throw new CliError("FENCING_FAILED", `${action} of ${target} failed${detail}`, hint);
  }
  if (!context.json) {
    const took = report.durationMs === undefined ? "" : ` in ${spanText(report.durationMs)}`;
    const by = report.device === undefined ? "" : ` by ${plain(report.device)}`;
    context.out(
      action === "confirm"
        ? `${plain(target)} counts as off now: ${plain(author)} confirmed it, so its resources may start elsewhere\n`
        : `${action} of ${plain(target)} ${report.outcome.replaceAll("-", " ")}${by}${took}${detail}\n`,
    );
  }
  return EXIT.ok;
}
