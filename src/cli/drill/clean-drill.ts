import type { ControlClient } from "../../io/control/control-client.ts";
import type { CliContext } from "../common/cli-context.ts";
import { CliError } from "../common/cli-error.ts";
import { overrideFor } from "../common/override-change.ts";
import { settle } from "../common/settle.ts";
import { OVERRIDE_LIFETIME_MS, restorePlacement, SETTLE_MS } from "./drill-return.ts";
import type { DrillMoves } from "./drill-run.ts";
import type { Drill } from "./drill-target.ts";

/** The moves of a clean drill, which sets the same override as an operator would. */
export function cleanMoves(context: CliContext, client: ControlClient, drill: Drill): DrillMoves {
  return {
    away: async (interruption) => {
      const options = { reason: "drill", expires: OVERRIDE_LIFETIME_MS };
      const override = overrideFor(context, drill.spec, options);
      await client.request({ method: "override-set", override });
      const verdict = drill.verify(await interruption.during(settle(client, SETTLE_MS)));
      if (verdict instanceof CliError) throw verdict;
    },
    back: () => restorePlacement(context, drill),
  };
}
