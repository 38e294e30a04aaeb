import type { DrillLeg } from "../../views/reports/drill-view.ts";
import type { CliContext } from "../common/cli-context.ts";
import { Interruption } from "../common/interruption.ts";
import { measured, type Observers } from "./drill-leg.ts";

export interface DrillLegs {
  readonly away: DrillLeg;
  readonly back: DrillLeg;
}

/** How the cluster is brought to fail over, and how all is put back. */
export interface DrillMoves {
  away(interruption: Interruption): Promise<void>;
  /** Also after `away` has failed halfway. */
  back(): Promise<void>;
}

/** Moves away and back; whatever happens meanwhile, all that was changed is put back. */
export async function runDrill(
  context: CliContext,
  moves: DrillMoves,
  observers: Observers,
): Promise<DrillLegs> {
  const interruption = new Interruption();
  try {
    const away = await measured(observers, interruption, () => moves.away(interruption)).catch(
      async (error: unknown) => {
        await moves.back();
        context.err("the drill was ended, and everything is where it was\n");
        throw error;
      },
    );
    return { away, back: await measured(observers, interruption, () => moves.back()) };
  } finally {
    interruption.end();
  }
}
