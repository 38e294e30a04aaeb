/**
 * Local time in IANA time zones. The zone is an explicit input, so that the same status gives the
 * same plan on every machine. An unknown zone is treated as UTC.
 */

export const UTC = "UTC";

/** Caches one formatter per zone, because they are expensive to create. */
const formats = new Map<string, Intl.DateTimeFormat | undefined>();

function formatOf(zone: string): Intl.DateTimeFormat | undefined {
  if (formats.has(zone)) return formats.get(zone);
  let format: Intl.DateTimeFormat | undefined;
  try {
    format = new Intl.DateTimeFormat("en-US", {
      timeZone: zone,
      hourCycle: "h23",
      year: "numeric",
      month: "numeric",
      day: "numeric",
      hour: "numeric",
      minute: "numeric",
      second: "numeric",
    });
  } catch {
    format = undefined;
  }
  formats.set(zone, format);
  return format;
}

/** Seconds that clocks in a zone are ahead of UTC at a moment. */
export function zoneOffset(zone: string, seconds: number): number {
  const format = zone === UTC ? undefined : formatOf(zone);
  if (format === undefined) return 0;
  const parts = new Map(
    format.formatToParts(new Date(seconds * 1000)).map(({ type, value }) => [type, Number(value)]),
  );
  const part = (type: Intl.DateTimeFormatPartTypes) => parts.get(type) ?? 0;
  const shown = Date.UTC(
    part("year"),
    part("month") - 1,
    part("day"),
    part("hour"),
    part("minute"),
    part("second"),
  );
  return shown / 1000 - Math.floor(seconds);
}

/**
 * Converts the local time `shown`, encoded as if it were UTC, to epoch seconds. An ambiguous time
 * resolves to its first occurrence. A skipped time uses the offset from before the change.
 */
export function momentIn(zone: string, shown: number): number {
  const before = shown - zoneOffset(zone, shown - 86_400);
  if (before + zoneOffset(zone, before) === shown) return before;
  const after = shown - zoneOffset(zone, shown + 86_400);
  return after + zoneOffset(zone, after) === shown ? after : before;
}
