import { definedWorld } from "../../controller/forecast/defined-world.ts";
import { completeForecast } from "../../controller/forecast/forecast-runner.ts";
import { forecastLosses } from "../../controller/forecast/loss-forecast.ts";
import { servedAfter } from "../../controller/forecast/plan-outcome.ts";
import type { WallTime } from "../../core/units.ts";
import type { Definition } from "../../model/definition/definition.ts";
import type { Diagnostic } from "../../model/definition/diagnostic.ts";
import { primitivesIn } from "../../model/definition/policy-definition.ts";
import type { LossForecast } from "../../model/reports/node-loss.ts";
import { fatalLossOption, nodeLossWords } from "../../model/text/loss-words.ts";
import { listed } from "../../model/text/obstacles.ts";

/** Limits the primitives times the nodes squared to a few seconds of planning. */
const SIZE_MAX = 5_000;

export interface DefinedLosses extends LossForecast {
  /** The verdict as in `status`. */
  readonly line: string;
  /** Present if the loss of some node or site would not be survived. */
  readonly gap?: Diagnostic;
}

/** Forecasts the loss of each node and site from the definition alone; undefined if the question does not apply. */
export function definedLosses(
  definition: Definition | undefined,
  file: string,
  now: WallTime,
): DefinedLosses | undefined {
  if (definition === undefined) return undefined;
  const ids = definition.policy.resources.flatMap(primitivesIn).map(({ id }) => id);
  if (ids.length * definition.nodes.length ** 2 > SIZE_MAX) return undefined;
  const world = definedWorld(definition, now, Intl.DateTimeFormat().resolvedOptions().timeZone);
  const forecast = completeForecast(forecastLosses(world), now);
  if (forecast === undefined) return undefined;
  const losses = [...forecast.nodeLosses, ...(forecast.siteLosses ?? [])];
  const served = servedAfter(world.plan);
  const idle = ids.filter((id) => !served.has(id));
  const rest =
    idle.length === 0
      ? ""
      : `; not judged, because the definition alone does not start it: ${listed(idle)}`;
  const line = `${nodeLossWords(losses)}${rest}`;
  if (losses.every(({ survives }) => survives)) return { ...forecast, line };
  const hint = `see what would happen: paceline simulate ${file} ${fatalLossOption(losses)}`;
  return {
    ...forecast,
    line,
    gap: { severity: "warning", code: "FAILOVER_GAP", message: line, hint },
  };
}
