/** A date and time as written, before a time zone is applied. */
export interface WrittenDateTime {
  readonly year: number;
  /** From 0. */
  readonly month: number;
  readonly date: number;
  readonly hour: number;
  readonly minute: number;
  readonly second: number;
  /** Seconds east of UTC; undefined means local time. */
  readonly offset: number | undefined;
}

const TIME = /^(\d{1,2})(?::?(\d{2}))?(?::?(\d{2}))?(?:[.,]\d+)?\s*(Z|[+-]\d{2}(?::?\d{2})?)?$/i;

/**
 * Parses a date with an optional time as Pacemaker does (ISO 8601 calendar, ordinal and week
 * dates). Returns undefined for malformed or nonexistent dates.
 */
export function readDateTime(text: string): WrittenDateTime | undefined {
  const [, dateText, timeText] = /^([^T\s]+)(?:[T\s]\s*(.+))?$/i.exec(text.trim()) ?? [];
  const day = dateText === undefined ? undefined : readDate(dateText);
  const time = TIME.exec(timeText ?? "00:00:00");
  if (day === undefined || time === null) return undefined;
  const [hour, minute, second] = [Number(time[1]), Number(time[2] ?? 0), Number(time[3] ?? 0)];
  if (hour > 24 || minute > 59 || second > 60) return undefined;
  return { ...day, hour, minute, second, offset: offsetSeconds(time[4]) };
}

function offsetSeconds(text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  if (/^z$/i.test(text)) return 0;
  const [, sign, hours, minutes] = /^([+-])(\d{2}):?(\d{2})?$/.exec(text) ?? [];
  return (sign === "-" ? -1 : 1) * (Number(hours) * 3600 + Number(minutes ?? 0) * 60);
}

type Day = Pick<WrittenDateTime, "year" | "month" | "date">;

/** Year, month from 0 and day of the month; days past the month's end are refused. */
function readDate(text: string): Day | undefined {
  const week = /^(\d{4})-?W(\d{1,2})(?:-?(\d))?$/i.exec(text);
  if (week) return weekDate(Number(week[1]), Number(week[2]), Number(week[3] ?? 1));
  const ordinal = /^(\d{4})-?(\d{3})$/.exec(text);
  if (ordinal) return ordinalDate(Number(ordinal[1]), Number(ordinal[2]));
  const calendar = /^(\d{4})(?:-(\d{1,2})(?:-(\d{1,2}))?|(\d{2})(\d{2}))$/.exec(text);
  if (calendar === null) return undefined;
  const year = Number(calendar[1]);
  const month = Number(calendar[2] ?? calendar[4]) - 1;
  const date = Number(calendar[3] ?? calendar[5] ?? 1);
  if (month < 0 || month > 11 || date < 1 || date > daysInMonth(year, month)) return undefined;
  return { year, month, date };
}

function ordinalDate(year: number, day: number): Day | undefined {
  if (day < 1 || day > 366) return undefined;
  return utcParts(Date.UTC(year, 0, day));
}

function weekDate(year: number, week: number, weekday: number): Day | undefined {
  if (week < 1 || week > 53 || weekday < 1 || weekday > 7) return undefined;
  const fourth = Date.UTC(year, 0, 4);
  const offset = (new Date(fourth).getUTCDay() + 6) % 7;
  return utcParts(fourth + ((week - 1) * 7 + weekday - 1 - offset) * 86_400_000);
}

function utcParts(ms: number): Day {
  const date = new Date(ms);
  return { year: date.getUTCFullYear(), month: date.getUTCMonth(), date: date.getUTCDate() };
}

/** `month` from 0. */
export function daysInMonth(year: number, month: number): number {
  return new Date(Date.UTC(year, month + 1, 0)).getUTCDate();
}

const LIKE = "like 2026-12-31 or 2026-12-31T08:00Z";

/** Explains why a date is invalid, and suggests a correction. */
export function dateProblem(text: string): { problem: string; hint: string } | undefined {
  const read = readDateTime(text);
  if (read !== undefined) return oddity(text, read);
  const [, year, month, date] = /^(\d{4})-?(\d{2})-?(\d{2})(?!\d)/.exec(text) ?? [];
  if (month !== undefined && (Number(month) < 1 || Number(month) > 12)) {
    return { problem: `there is no date ${text}: ${month} is not a month`, hint: LIKE };
  }
  const last = month === undefined ? 0 : daysInMonth(Number(year), Number(month) - 1);
  if (Number(date) < 1 || Number(date) > last) {
    const hint = `did you mean ${year}-${month}-${Number(date) < 1 ? "01" : last}?`;
    return { problem: `there is no date ${text}: ${year}-${month} has ${last} days`, hint };
  }
  return { problem: `${text} is not a date with a time of day`, hint: LIKE };
}

/** Detects dates that parse, but overflow into another day or hour. */
function oddity(text: string, read: WrittenDateTime): ReturnType<typeof dateProblem> {
  const { hour, minute, second, offset = 0 } = read;
  if (hour === 24 && minute + second > 0) {
    return { problem: `${text} has no valid time of day`, hint: "24:00 is the latest" };
  }
  // From UTC-12 to UTC+14 (time zone database, Etc/GMT+12 and Pacific/Kiritimati).
  if (offset < -12 * 3600 || offset > 14 * 3600) {
    return { problem: `no time zone is as far from UTC as that of ${text}`, hint: LIKE };
  }
  const [, year, day, week] = /^(\d{4})-?(?:(\d{3})(?!\d)|W(\d{2}))/i.exec(text) ?? [];
  if (day !== undefined && read.year !== Number(year)) {
    return { problem: `there is no date ${text}: ${year} has 365 days`, hint: "365 is the last" };
  }
  const isLastWeek = week === "53" && weekDate(Number(year), 53, 4)?.year !== Number(year);
  if (!isLastWeek) return undefined;
  return { problem: `there is no date ${text}: ${year} has 52 weeks`, hint: "W52 is the last" };
}

/** Converts an unambiguous date in another notation to ISO 8601. */
export function respelledDate(text: string): string | undefined {
  const parts = /^(\d{4})([-/.])(\d{1,2})\2(\d{1,2})(.*)$/.exec(text.trim());
  const dotted = /^(\d{1,2})\.(\d{1,2})\.(\d{4})(.*)$/.exec(text.trim());
  const [year, month, date, rest] = parts
    ? [parts[1], parts[3], parts[4], parts[5]]
    : [dotted?.[3], dotted?.[2], dotted?.[1], dotted?.[4]];
  if (year === undefined) return undefined;
  const day = [year, month?.padStart(2, "0"), date?.padStart(2, "0")].join("-");
  const time = /^(?:[T\s]+(\d{1,2})[:.](\d{2})\s*(Z|[+-]\d{2}:?\d{2})?)?[\s,;]*$/i.exec(rest ?? "");
  if (time === null) return undefined;
  const [, hour, minute, zone = ""] = time;
  const written = hour === undefined ? day : `${day}T${hour.padStart(2, "0")}:${minute}${zone}`;
  return readDateTime(written) === undefined ? undefined : written;
}
