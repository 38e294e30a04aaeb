import type { Millis } from "../../core/units.ts";
import type { ControlClient } from "../../io/control/control-client.ts";
import type { Override } from "../../model/cluster/cib.ts";
import type { SummaryRow } from "../../model/reports/plan.ts";
import { changesView } from "../../views/explain/changes-view.ts";
import type { CliContext } from "../common/cli-context.ts";
import { CliError, shownError } from "../common/cli-error.ts";
import { overrideFor } from "../common/override-change.ts";
import { rowsOf } from "../common/report-names.ts";
import { verifyStopped } from "../common/resource-verdicts.ts";
import { settle } from "../common/settle.ts";
import type { ApplySteps } from "../config/carry-out.ts";

/** Stops several running instances before they are removed, so that a failed stop deletes nothing. */
export function afterStopping(
  context: CliContext,
  ids: readonly string[],
  timeoutMs: Millis,
): NonNullable<ApplySteps["commit"]> {
  return async (client, send) => {
    const report = await client.request({ method: "status" });
    const running = (id: string) =>
      rowsOf(report, id).filter(({ nodes, managed }) => managed && nodes.length > 0);
    if (ids.flatMap(running).length < 2) return await send({});
    // A deletion that would be refused must not stop anything.
    await send({ dryRun: true });
    const targets = ids.filter((id) => running(id).length > 0);
    const stops = targets.map((target) => ({
      ...overrideFor(context, { kind: "stop", target }, { reason: "delete" }),
      // This takes effect only if the command is killed.
      expires: report.at + timeoutMs * 2,
    }));
    const replaced = report.overrides.filter(
      ({ kind, target }) => (kind === "start" || kind === "stop") && targets.includes(target),
    );
    const undo = () =>
      client.request({ method: "override-remove", ids: stops.map(({ id }) => id) });
    if (!context.json) context.out(`stopping ${targets.join(", ")} first\n`);
    const result = await stopAll(context, client, stops, timeoutMs)
      .then(async (stoppedFirst) => ({ ...(await send({})), stoppedFirst }))
      .catch(async (error: unknown) => {
        await undo();
        for (const { at: _, ...override } of replaced)
          await client.request({ method: "override-set", override });
        throw error;
      });
    await undo();
    return result;
  };
}

async function stopAll(
  context: CliContext,
  client: ControlClient,
  stops: readonly Omit<Override, "at">[],
  timeoutMs: Millis,
): Promise<SummaryRow[]> {
  const shown: SummaryRow[] = [];
  try {
    for (const override of stops) {
      const { changes } = await client.request({ method: "override-set", override });
      shown.push(...changes);
      if (!context.json)
        for (const line of changesView(changes, context.paint)) context.out(`${line}\n`);
    }
    const report = await settle(client, timeoutMs);
    for (const verdict of stops.map(({ target }) => verifyStopped(target)(report))) {
      if (verdict instanceof CliError) throw verdict;
    }
    return shown;
  } catch (error) {
    const { code, message } = shownError(error);
    throw new CliError(code, `nothing was deleted: ${message}`, "see: paceline status");
  }
}
