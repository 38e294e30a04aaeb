import type { DrillOutcome } from "../../model/definition/drill-result.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { SummaryRow } from "../../model/reports/plan.ts";
import type { DrillLeg } from "../../views/reports/drill-view.ts";
import { authorOf, type CliContext, withClient } from "../common/cli-context.ts";
import { shownError } from "../common/cli-error.ts";
import { Interruption } from "../common/interruption.ts";
import { measureLeg, type Observers } from "./drill-leg.ts";

export interface DrillLegs {
  readonly away: DrillLeg;
  readonly back: DrillLeg;
}

/** The steps that cause a failover and reverse it. */
export interface DrillMoves {
  away(interruption: Interruption): Promise<void>;
  /** Also called after `away` has failed partway. */
  back(): Promise<void>;
}

/** Moves the resources away and back. The move back also runs after an error or a signal. */
export async function runDrill(
  context: CliContext,
  moves: DrillMoves,
  observers: Observers,
): Promise<DrillLegs> {
  const interruption = new Interruption();
  try {
    const away = await measureLeg(observers, interruption, () => moves.away(interruption)).catch(
      async (error: unknown) => {
        await moves.back();
        context.err("the drill was ended, and everything is where it was\n");
        throw error;
      },
    );
    return { away, back: await measureLeg(observers, interruption, () => moves.back()) };
  } finally {
    interruption.end();
  }
}

/** Records a drill's outcome in the timeline. A failure to do so does not change that outcome. */
export async function recordDrill(
  context: CliContext,
  name: string,
  outcome: DrillOutcome,
  detail: string,
  changes: readonly SummaryRow[] = [],
): Promise<void> {
  const moved = changes.flatMap(({ resource }) =>
    resource === undefined ? [] : resourceIdOf(resource),
  );
  const result = { name, outcome, resources: [...new Set(moved)] };
  const author = authorOf(context);
  try {
    await withClient(context, (client) =>
      client.request({ method: "drill", action: "record", result, detail, author }),
    );
  } catch (error) {
    context.err(`cannot record the result in the timeline: ${shownError(error).message}\n`);
  }
}
