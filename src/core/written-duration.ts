import type { Millis } from "./units.ts";

/** Pacemaker's units (Pacemaker Explained, "Time specification"); a bare number is seconds. */
const UNIT_MS: ReadonlyMap<string, number> = new Map([
  ["us", 0.001],
  ["usec", 0.001],
  ["ms", 1],
  ["msec", 1],
  ["", 1000],
  ["s", 1000],
  ["sec", 1000],
  ["m", 60_000],
  ["min", 60_000],
  ["h", 3_600_000],
  ["hr", 3_600_000],
]);

/** Units that Pacemaker does not accept. */
const MORE_UNITS_MS: ReadonlyMap<string, number> = new Map([
  ["second", 1000],
  ["minute", 60_000],
  ["hour", 3_600_000],
  ["d", 86_400_000],
  ["day", 86_400_000],
  ["w", 604_800_000],
  ["week", 604_800_000],
  // The micro sign, and the Greek letter that looks like it.
  ["µs", 0.001],
  ["μs", 0.001],
]);

/** Both signs for micro are escaped: a bundle that is all ASCII loads faster. */
const SIMPLE = /^(\d+|\d*\.\d+)\s*([a-z\u00b5\u03bc]*)$/;
/** Compound durations such as `1h30m`. */
const PARTS = /^(?:\d+(?:\.\d+)?\s*[a-z]+\s*){2,7}$/;
const ISO = /^P(?:(\d+)W|(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?(?:(\d+(?:\.\d+)?)S)?)?)$/;

export const DURATION_HINT =
  "write a number and a unit: 100ms, 0.5s, 10s, 5min, 1h, 2d (or ISO 8601: PT10S)";

/**
 * Parses a duration; undefined if it is invalid. ISO 8601 units are accepted up to weeks, since
 * months and years have no fixed length.
 */
export function parseDuration(text: string): Millis | undefined {
  const written = text.trim().toLowerCase();
  if (PARTS.test(written)) return sumOfParts(written);
  const simple = SIMPLE.exec(written);
  if (simple) {
    const unit = simple[2]!;
    const scale = UNIT_MS.get(unit) ?? MORE_UNITS_MS.get(unit.replace(/(?<=..)s$/, ""));
    // Round to microseconds to remove floating-point error.
    return scale === undefined ? undefined : Math.round(Number(simple[1]) * scale * 1000) / 1000;
  }
  const iso = ISO.exec(text.trim().toUpperCase());
  if (iso === null || /^(P|.*T)$/i.test(text.trim())) return undefined;
  const [weeks, days, hours, minutes, seconds] = iso.slice(1).map((part) => Number(part ?? 0));
  const wholeHours = (weeks! * 7 + days!) * 24 + hours!;
  return ((wholeHours * 60 + minutes!) * 60 + seconds!) * 1000;
}

/** Units must be in descending order: `5s 1h` is probably a mistake. */
function sumOfParts(text: string): Millis | undefined {
  let sum = 0;
  let last = Number.POSITIVE_INFINITY;
  for (const [part, unit = ""] of text.matchAll(/[\d.]+\s*([a-z]+)/g)) {
    const [ms, size] = [parseDuration(part), parseDuration(`1${unit}`)];
    if (ms === undefined || size === undefined || size >= last) return undefined;
    sum += ms;
    last = size;
  }
  return sum;
}

/**
 * Converts a duration to Pacemaker's syntax if necessary. The policy engine uses that syntax, which
 * has no fractions.
 */
export function plainDuration(text: string): string | undefined {
  const ms = parseDuration(text);
  const unit = /^\d+\s*([a-z]*)$/i.exec(text.trim())?.[1]?.toLowerCase();
  const isPlain = unit === undefined ? /^P[^.]*$/i.test(text.trim()) : UNIT_MS.has(unit);
  if (ms === undefined || isPlain) return ms === undefined ? undefined : text;
  return Number.isInteger(ms) ? formatDuration(ms) : `${Math.round(ms * 1000)}us`;
}

/** Writes a duration in the largest unit that divides it. */
export function formatDuration(ms: Millis): string {
  if (ms === 0) return "0s";
  if (ms % 3_600_000 === 0) return `${ms / 3_600_000}h`;
  if (ms % 60_000 === 0) return `${ms / 60_000}min`;
  return ms % 1000 === 0 ? `${ms / 1000}s` : `${ms}ms`;
}
