import type { KeepalivedRemarks } from "./keepalived-remarks.ts";
import type { KeepalivedBlock } from "./keepalived-text.ts";

/** The range that keepalived accepts. */
export type NumberRange = readonly [min: number, max: number];

/** Fractions such as 0.5 are allowed. */
export const SECONDS: NumberRange = [0, 4_000_000];
export const COUNT: NumberRange = [0, 2_147_483_647];

/**
 * Reads a numeric setting; the last valid occurrence wins. Invalid and out-of-range values are
 * ignored with a remark, as in keepalived (lib/parser.c, read_unsigned_strvec).
 */
export function numberOf(
  inner: readonly KeepalivedBlock[],
  name: string,
  [min, max]: NumberRange,
  remarks: KeepalivedRemarks,
): number | undefined {
  let found: number | undefined;
  for (const each of inner) {
    const [word, text = ""] = each.words;
    if (word !== name) continue;
    const value = /^[+-]?(\d+\.?\d*|\.\d+)$/.test(text) ? Number(text) : Number.NaN;
    if (value >= min && value <= max) found = value;
    else remarks.leaveOut(each, `"${text}" is not a number from ${min} to ${max}`);
  }
  return found;
}

/**
 * Converts a check's timeout, limiting it to the interval. `usual` has keepalived's defaults. The
 * timeout is omitted if it equals paceline's default of 2 s.
 */
export function timeoutIn(
  inner: readonly KeepalivedBlock[],
  name: string,
  usual: { readonly interval: number; readonly timeout: number },
  remarks: KeepalivedRemarks,
): { readonly timeout?: string } {
  const { interval } = usual;
  const wanted = numberOf(inner, name, SECONDS, remarks) || usual.timeout;
  if (wanted > interval) {
    const place = inner.findLast(({ words }) => words[0] === name);
    const why = `is ${interval}s here: a check must end before the next one begins`;
    if (place !== undefined) remarks.say(place, why);
  }
  const timeout = Math.min(wanted, interval);
  return timeout === Math.min(2, interval) ? {} : { timeout: `${timeout}s` };
}
