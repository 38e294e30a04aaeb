import type { Millis } from "../../core/units.ts";
import { propertyOf } from "./property-values.ts";
import type { AttributeSet } from "./rule.ts";

/**
 * A node that is fenced automatically `limit` times within `windowMs` has a fault that a reboot
 * does not fix. It is not fenced again until an operator acts or the window passes. A limit of 0
 * disables this.
 */
export interface FenceLoopLimits {
  readonly limit: number;
  readonly windowMs: Millis;
}

export const FENCING_LOOP_LIMIT = "fencing-loop-limit";
export const FENCING_LOOP_WINDOW = "fencing-loop-window";

/** A new DC could not count higher: the CIB keeps 200 fencing records for all nodes together. */
export const FENCING_LOOP_LIMIT_MAX = 100;

/** Returns the configured limits, or the defaults. */
export function fenceLoopLimits(properties: readonly AttributeSet[]): FenceLoopLimits {
  return {
    limit: Math.min(propertyOf({ properties }, FENCING_LOOP_LIMIT), FENCING_LOOP_LIMIT_MAX),
    windowMs: propertyOf({ properties }, FENCING_LOOP_WINDOW),
  };
}
