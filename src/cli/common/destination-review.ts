import { findUnreadyMove, hasUnreadyNode } from "../../health/unready-moves.ts";
import type { ControlClient } from "../../io/control/control-client.ts";
import { overrideId } from "../../model/cluster/override-id.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import type { CliContext } from "./cli-context.ts";
import { CliError } from "./cli-error.ts";
import { type OverrideSpec, overrideFor } from "./override-change.ts";
import type { OverrideOptions } from "./program-options.ts";

/** Refuses an override that would move a resource to a node that is unready for it. `--force` only warns. */
export async function reviewDestinations(
  context: CliContext,
  client: ControlClient,
  report: StatusReport,
  spec: OverrideSpec,
  { force }: OverrideOptions,
): Promise<void> {
  if (!hasUnreadyNode(report)) return;
  const override = overrideFor(context, spec, {});
  // A move ends a ban from its destination.
  const remove = spec.kind === "migrate" ? [overrideId("ban", spec.target, spec.node)] : [];
  const { changes } = await client.request({ method: "what-if", override, remove });
  const move = findUnreadyMove(report, changes);
  if (move === undefined) return;
  const hint = `${move.hint}; or risk an outage with --force`;
  if (!force) throw new CliError("NO_SUCCESSOR", `nothing was done: ${move.message}`, hint);
  context.err(`warning: ${move.message}\n`);
}
