import type { Millis } from "../../core/units.ts";
import { parseDuration } from "../../core/written-duration.ts";
import { plainValue } from "./plain-value.ts";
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

/** Allows three minutes per cycle of fencing, boot and loss. Most servers need less. */
const LIMIT = 5;
const WINDOW_MS: Millis = 15 * 60_000;

/** A new DC could not count higher: the CIB keeps 200 fencing records for all nodes together. */
export const FENCING_LOOP_LIMIT_MAX = 100;

/** Returns the configured limits, or the defaults. */
export function fenceLoopLimits(properties: readonly AttributeSet[]): FenceLoopLimits {
  const limit = Number(plainValue(properties, FENCING_LOOP_LIMIT) ?? Number.NaN);
  const window = plainValue(properties, FENCING_LOOP_WINDOW);
  return {
    limit: Number.isInteger(limit) ? Math.min(limit, FENCING_LOOP_LIMIT_MAX) : LIMIT,
    windowMs: (window === undefined ? undefined : parseDuration(window)) ?? WINDOW_MS,
  };
}
