import type { Millis } from "../../core/units.ts";
import { formatDuration } from "../../core/written-duration.ts";
import {
  FENCING_LOOP_LIMIT,
  FENCING_LOOP_LIMIT_MAX,
  FENCING_LOOP_WINDOW,
  fenceLoopLimits,
} from "../../model/definition/fence-loop.ts";
import { propertyOf } from "../../model/definition/property-values.ts";
import type { SafetyFacts, SafetyFinding } from "./safety-facts.ts";

/** A practical minimum for one cycle of fencing, verification, boot and new failure. */
const ROUND_MS: Millis = 30_000;

/**
 * Rejects a limit that exceeds the fencing history, and warns of one that is unlikely to be
 * reached.
 */
export function fencingLoopFindings(facts: SafetyFacts): SafetyFinding[] {
  if (facts.simulation) return [];
  const given = propertyOf(facts, FENCING_LOOP_LIMIT);
  if (given > FENCING_LOOP_LIMIT_MAX) {
    return [
      {
        severity: "error",
        code: "FENCING_LOOP_LIMIT",
        span: facts.propertySpans.get(FENCING_LOOP_LIMIT),
        message: `${FENCING_LOOP_LIMIT} is higher than ${FENCING_LOOP_LIMIT_MAX}, the number of fencings that are remembered for each node`,
        hint: `${FENCING_LOOP_LIMIT_MAX} or less; 0 turns the limit off`,
      },
    ];
  }
  const { limit, windowMs } = fenceLoopLimits(facts.properties);
  if (windowMs >= limit * ROUND_MS) return [];
  const name = [FENCING_LOOP_WINDOW, FENCING_LOOP_LIMIT].find((each) =>
    facts.propertySpans.has(each),
  );
  const round = formatDuration(Math.round(windowMs / limit / 1_000) * 1_000);
  return [
    {
      severity: "warning",
      code: "FENCING_LOOP_UNSEEN",
      span: name === undefined ? undefined : facts.propertySpans.get(name),
      message:
        `fencing loops are not stopped: for ${limit} fencings within ${formatDuration(windowMs)}, ` +
        `a node would have to boot and fail every ${round}`,
      hint:
        `${FENCING_LOOP_WINDOW}: at least ${FENCING_LOOP_LIMIT} times the time that your slowest node takes ` +
        `to boot; ${FENCING_LOOP_LIMIT}: 0 confirms that loops should not be stopped`,
    },
  ];
}
