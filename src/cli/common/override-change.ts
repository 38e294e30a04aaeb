import { untilText } from "../../core/time-text.ts";
import type { ControlClient } from "../../io/control/control-client.ts";
import type { Override, OverrideKind } from "../../model/cluster/cib.ts";
import { overrideId } from "../../model/cluster/override-id.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import { overrideRemoval } from "../../model/text/override-words.ts";
import { changesView } from "../../views/explain/changes-view.ts";
import { plain } from "../../views/format/paint.ts";
import { overrideText } from "../../views/status/failures-and-overrides.ts";
import { authorOf, type CliContext, printJson } from "./cli-context.ts";
import type { CliError } from "./cli-error.ts";
import { EXIT, type ExitCode } from "./cli-exit-codes.ts";
import { PlannedWait } from "./planned-wait.ts";
import { type OverrideOptions, waitMs } from "./program-options.ts";
import { settleAndVerify } from "./settle.ts";

/** The override that a command wants to set. */
export interface OverrideSpec {
  readonly kind: OverrideKind;
  readonly target: string;
  readonly node?: string;
  readonly role?: string;
}

/** Checks that a change had its intended effect. Returns a success message or an error. */
export type Verify = (report: StatusReport) => CliError | string;

/** Override kinds that are expected to take effect immediately. */
const MOVES: ReadonlySet<OverrideKind> = new Set(["migrate", "ban", "stop"]);

const NOTHING_TO_VERIFY: Verify = () => "nothing is left to do";

export function overrideFor(
  context: Pick<CliContext, "env" | "now">,
  { kind, target, node, role }: OverrideSpec,
  options: Pick<OverrideOptions, "reason" | "expires">,
): Omit<Override, "at"> {
  return {
    id: overrideId(kind, target, node),
    kind,
    target,
    author: authorOf(context),
    ...(node === undefined ? {} : { node }),
    ...(role === undefined ? {} : { role }),
    ...(options.reason === undefined ? {} : { reason: options.reason }),
    ...(options.expires === undefined ? {} : { expires: context.now() + options.expires }),
  };
}

/** Sets an override, prints its effect and how to undo it, and waits if `--wait` is given. */
export async function setOverride(
  context: CliContext,
  client: ControlClient,
  spec: OverrideSpec,
  options: OverrideOptions,
  verify: Verify = NOTHING_TO_VERIFY,
): Promise<ExitCode> {
  const { kind } = spec;
  const override = overrideFor(context, spec, options);
  const wait = await PlannedWait.begin(context, client, waitMs(options));
  const result = await client.request({ method: "override-set", override });
  if (!context.json) {
    const until =
      override.expires === undefined ? "" : ` ${untilText(override.expires, context.now())}`;
    context.out(`${overrideText(result.override)}${until}\n`);
    for (const line of changesView(result.changes, context.paint)) context.out(`${line}\n`);
    const report = kind === "maintenance" ? await client.request({ method: "status" }) : undefined;
    const removal = plain(overrideRemoval(result.override, report));
    context.out(`${context.paint("cyan", `→ to undo it: ${removal}`)}\n`);
  }
  if (wait !== undefined) await wait.finish({ changes: result.changes, verify });
  else if (MOVES.has(kind) && !context.json && result.changes.length === 0) {
    await sayWhyNothing(context, client, verify);
  }
  if (context.json)
    printJson(context, { ...result, settled: wait !== undefined, unplanned: wait?.unplanned });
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

/** Removes overrides that the caller found in a status report. */
export async function removeOverrides(
  context: CliContext,
  client: ControlClient,
  overrides: readonly Override[],
  options: OverrideOptions,
  verify: Verify = NOTHING_TO_VERIFY,
): Promise<ExitCode> {
  const ids = overrides.map((each) => each.id);
  const result = await client.request({ method: "override-remove", ids });
  if (!context.json) {
    for (const each of overrides) context.out(`undone: ${overrideText(each)}\n`);
  }
  const timeoutMs = waitMs(options);
  if (timeoutMs !== undefined) await settleAndVerify(context, client, timeoutMs, verify);
  if (context.json) printJson(context, { ...result, settled: timeoutMs !== undefined });
  return EXIT.ok;
}

/** Reports that the requested state already holds. Repeating a command is not an error. */
export function nothingToDo(context: CliContext, message: string): ExitCode {
  if (context.json) printJson(context, { removed: [], message });
  else context.out(`${message}\n`);
  return EXIT.ok;
}
