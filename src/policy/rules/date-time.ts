import { daysInMonth, readDateTime } from "../../core/date-text.ts";
import { momentIn, zoneOffset } from "./time-zone.ts";

/**
 * Dates and times as Pacemaker takes them (ISO 8601: calendar, ordinal and week dates). A time
 * without an offset is local time in a zone that the caller names. Times are seconds since the
 * epoch.
 */

/** A time split into the fields of a date specification. */
export interface CalendarTime {
  readonly years: number;
  readonly months: number;
  readonly monthdays: number;
  readonly hours: number;
  readonly minutes: number;
  readonly seconds: number;
  readonly yeardays: number;
  readonly weekyears: number;
  readonly weeks: number;
  /** 1 is Monday. */
  readonly weekdays: number;
}

const DAY_MS = 86_400_000;

export function calendarTime(seconds: number, zone: string): CalendarTime {
  const date = clockIn(zone, seconds);
  const [year, month, day] = [date.getUTCFullYear(), date.getUTCMonth(), date.getUTCDate()];
  const week = isoWeek(year, month, day);
  return {
    years: year,
    months: month + 1,
    monthdays: day,
    hours: date.getUTCHours(),
    minutes: date.getUTCMinutes(),
    seconds: date.getUTCSeconds(),
    yeardays: Math.round((Date.UTC(year, month, day) - Date.UTC(year, 0, 0)) / DAY_MS),
    ...week,
  };
}

/** Returns a Date whose UTC fields show the local time in the zone. */
function clockIn(zone: string, seconds: number): Date {
  return new Date((seconds + zoneOffset(zone, seconds)) * 1000);
}

/** ISO 8601 weeks begin on Monday; week 1 holds the year's first Thursday. */
function isoWeek(year: number, month: number, day: number) {
  const date = Date.UTC(year, month, day);
  const weekday = ((new Date(date).getUTCDay() + 6) % 7) + 1;
  const thursday = new Date(date + (4 - weekday) * DAY_MS);
  const first = Date.UTC(thursday.getUTCFullYear(), 0, 1);
  return {
    weekyears: thursday.getUTCFullYear(),
    weeks: 1 + Math.floor((thursday.getTime() - first) / (7 * DAY_MS)),
    weekdays: weekday,
  };
}

/** Reads a date with or without a time; undefined if it is not one. */
export function parseDateTime(text: string, zone: string): number | undefined {
  // "epoch" is 1970, whatever time follows.
  if (/^epoch(?=[T\s]|$)/i.test(text.trim())) return 0;
  const written = readDateTime(text);
  if (written === undefined) return undefined;
  const { year, month, date, hour, minute, second, offset } = written;
  const shown = Date.UTC(year, month, date, hour, minute, second) / 1000;
  return offset === undefined ? momentIn(zone, shown) : shown - offset;
}

/**
 * Adds a duration, largest unit first. A day beyond the end of the month is clamped to its last
 * day.
 */
export function addDuration(
  seconds: number,
  duration: Readonly<Record<string, string>>,
  zone: string,
): number | undefined {
  const amounts = new Map<string, number>();
  for (const unit of ["years", "months", "weeks", "days", "hours", "minutes", "seconds"]) {
    const text = duration[unit];
    if (text !== undefined && !/^\s*[+-]?\d+\s*$/.test(text)) continue;
    amounts.set(unit, Number(text ?? 0));
  }
  const amount = (unit: string) => amounts.get(unit) ?? 0;
  const start = clockIn(zone, seconds);
  const months = start.getUTCMonth() + amount("months") + 12 * amount("years");
  const first = new Date(start);
  first.setUTCDate(1);
  first.setUTCMonth(months);
  const last = daysInMonth(first.getUTCFullYear(), first.getUTCMonth());
  first.setUTCDate(Math.min(start.getUTCDate(), last) + amount("days") + 7 * amount("weeks"));
  if (Number.isNaN(first.getTime())) return undefined;
  const day = momentIn(zone, first.getTime() / 1000);
  const result = day + amount("hours") * 3600 + amount("minutes") * 60 + amount("seconds");
  return Number.isFinite(result) ? result : undefined;
}
