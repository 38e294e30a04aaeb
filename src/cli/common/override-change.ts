import { untilText } from "../../core/time-text.ts";
import type { ControlClient } from "../../io/control/control-client.ts";
import type { Override, OverrideKind } from "../../model/cluster/cib.ts";
import { overrideId } from "../../model/cluster/override-id.ts";
import type { ControlResults } from "../../model/reports/control.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import { endedOverrideWords, overrideRemoval } from "../../model/text/override-words.ts";
import { plain } from "../../views/format/paint.ts";
import { overrideText } from "../../views/status/failures-and-overrides.ts";
import { type ChangePlan, endBeforeCommit, planChange, type WantedChange } from "./change-plan.ts";
import { authorOf, type CliContext, printJson } from "./cli-context.ts";
import type { CliError } from "./cli-error.ts";
import { EXIT, type ExitCode } from "./cli-exit-codes.ts";
import { showChanges } from "./dry-run.ts";
import { PlannedWait } from "./planned-wait.ts";
import { type OverrideOptions, type WaitOptions, waitMs } from "./program-options.ts";
import { settleAndVerify } from "./settle.ts";

/** The override that a command wants to set. */
export type OverrideSpec = Pick<Override, "kind" | "target" | "node" | "role" | "purpose">;

/** Checks that a change had its intended effect. Returns a success message or an error. */
export type Verify = (report: StatusReport) => CliError | string;

/** Override kinds that are expected to take effect immediately. */
const MOVES: ReadonlySet<OverrideKind> = new Set(["migrate", "ban", "stop"]);

const NOTHING_TO_VERIFY: Verify = () => "nothing is left to do";

export function overrideFor(
  context: Pick<CliContext, "env" | "now">,
  { kind, target, node, role, purpose }: OverrideSpec,
  options: Pick<OverrideOptions, "reason" | "expires">,
): Omit<Override, "at"> {
  return {
    id: overrideId(kind, target, node),
    kind,
    target,
    author: authorOf(context),
    ...(node === undefined ? {} : { node }),
    ...(role === undefined ? {} : { role }),
    ...(purpose && { purpose }),
    ...(options.reason === undefined ? {} : { reason: options.reason }),
    ...(options.expires === undefined ? {} : { expires: context.now() + options.expires }),
  };
}

/** Plans a change, and makes it unless this is a dry run or the operator declines. */
export async function changeOverrides(
  context: CliContext,
  client: ControlClient,
  { report, verify, ...wanted }: WantedChange & { report: StatusReport; verify?: Verify },
  options: OverrideOptions,
): Promise<ExitCode> {
  const plan = await planChange(client, report, wanted);
  return (
    (await endBeforeCommit(context, plan, options)) ??
    (await commitChange(context, client, plan, options, verify))
  );
}

/** Makes a planned change, prints its effect and how to undo it, and waits if `--wait` is given. */
export async function commitChange(
  context: CliContext,
  client: ControlClient,
  plan: Pick<ChangePlan, "override" | "remove" | "changes" | "report">,
  options: WaitOptions,
  verify: Verify = NOTHING_TO_VERIFY,
): Promise<ExitCode> {
  const { override, remove = [], changes } = plan;
  const timeoutMs = waitMs(options);
  if (override === undefined) {
    const result = await removeOverrides(context, client, remove);
    if (!context.json) showChanges(context.out, context.paint, changes);
    if (timeoutMs !== undefined) await settleAndVerify(context, client, timeoutMs, verify);
    if (context.json) printJson(context, { ...result, changes, settled: timeoutMs !== undefined });
    return EXIT.ok;
  }
  const wait = await PlannedWait.begin(context, client, timeoutMs);
  // The removals come first, so that a command that is killed in between leaves the resource a node.
  if (remove.length > 0) await removeOverrides(context, client, remove);
  const result = await client.request({ method: "override-set", override });
  // The removals may have begun a part of the plan already.
  const shown = remove.length > 0 ? changes : result.changes;
  if (!context.json) {
    const until =
      override.expires === undefined ? "" : ` ${untilText(override.expires, context.now())}`;
    context.out(`${overrideText(result.override)}${until}\n`);
    showChanges(context.out, context.paint, shown);
    const removal = plain(overrideRemoval(result.override, plan.report));
    context.out(`${context.paint("cyan", `→ to undo it: ${removal}`)}\n`);
  }
  if (wait !== undefined) await wait.finish({ changes: shown, verify });
  else if (MOVES.has(override.kind) && !context.json && shown.length === 0) {
    await sayWhyNothing(context, client, verify);
  }
  if (context.json) {
    const settled = wait !== undefined;
    printJson(context, { ...result, changes: shown, settled, unplanned: wait?.unplanned });
  }
  return EXIT.ok;
}

/** Tells a user who did not ask to wait that the override currently has no effect. */
async function sayWhyNothing(
  context: CliContext,
  client: ControlClient,
  verify: Verify,
): Promise<void> {
  const verdict = verify(await client.request({ method: "status" }));
  if (typeof verdict === "string") return;
  const hint = verdict.hint === undefined ? "" : ` (${verdict.hint})`;
  context.out(`nothing changes now: ${verdict.message}${hint}\n`);
}

/**
 * A status that includes every acknowledged change; fails without a quorum. A node that is cut off
 * answers `status` from its own copy, so an empty change, which every release knows, is committed first.
 */
export async function currentStatus(client: ControlClient): Promise<StatusReport> {
  await client.request({ method: "override-remove", ids: [] });
  return await client.request({ method: "status" });
}

/** Removes overrides that the caller found in a status report, and says so. */
export async function removeOverrides(
  context: CliContext,
  client: ControlClient,
  overrides: readonly Override[],
): Promise<ControlResults["override-remove"]> {
  const ids = overrides.map((each) => each.id);
  const result = await client.request({ method: "override-remove", ids });
  if (!context.json)
    for (const each of overrides) context.out(`${plain(endedOverrideWords(each))}\n`);
  return result;
}

/** Reports that the requested state already holds. Repeating a command is not an error. */
export function nothingToDo(context: CliContext, message: string): ExitCode {
  if (context.json) printJson(context, { removed: [], message });
  else context.out(`${message}\n`);
  return EXIT.ok;
}
