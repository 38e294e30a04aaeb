import type { Rule } from "../../model/definition/rule.ts";
import { evaluateRule } from "./evaluate.ts";

/** Finds the periods in which a date-only rule holds. Times are seconds since the epoch. */

/** Limits the search to about three years in hourly steps. */
const STEPS_MAX = 27_000;

export interface HoldingAt {
  readonly holds: boolean;
  /** The next time at which `holds` may change. */
  readonly next: number;
}

export function holdingAt(rule: Rule, nowSeconds: number, timeZone: string): HoldingAt {
  let next = Number.POSITIVE_INFINITY;
  const onChange = (seconds: number): void => {
    if (seconds > nowSeconds) next = Math.min(next, seconds);
  };
  const holds = evaluateRule(rule, { nowSeconds, timeZone, onChange });
  return { holds, next };
}

/** Returns the first time at or after `from` at which the rule holds, if any within the limit. */
export function nextHolding(
  rule: Rule,
  from: number,
  withinSeconds: number,
  timeZone: string,
): number | undefined {
  for (let at = from, step = 0; at <= from + withinSeconds && step < STEPS_MAX; step++) {
    const { holds, next } = holdingAt(rule, at, timeZone);
    if (holds) return at;
    at = next;
  }
  return undefined;
}

/** Whether the rule has held continuously. */
export function hasHeldSince(rule: Rule, since: number, now: number, timeZone: string): boolean {
  for (let at = since, step = 0; at <= now && step < STEPS_MAX; step++) {
    const { holds, next } = holdingAt(rule, at, timeZone);
    if (!holds) return false;
    at = next;
  }
  return true;
}
