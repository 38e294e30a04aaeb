import type { KeepalivedRemarks } from "./keepalived-remarks.ts";
import type { KeepalivedBlock } from "./keepalived-text.ts";

/** The least and the most that keepalived takes. */
export type NumberRange = readonly [min: number, max: number];

/** Seconds, also 0.5. */
export const SECONDS: NumberRange = [0, 4_000_000];
export const COUNT: NumberRange = [0, 2_147_483_647];

/**
 * A setting that is a number; the last one counts. What is none, or out of its range, keepalived complains of and
 * passes over (lib/parser.c, read_unsigned_strvec), so it is remarked, and as if it were not there.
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
 * How long a check may take. Here it must end before the next one begins; `usual` is what keepalived takes where nothing
 * is said. 2 s are the default of our own checks.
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
