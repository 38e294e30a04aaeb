import { dateProblem, daysInMonth, readDateTime } from "../../core/date-text.ts";
import type { DateExpression, Expression, Rule } from "../../model/definition/rule.ts";
import type { Span } from "../yaml/source-text.ts";
import type { LoadContext } from "./load-context.ts";

/** Reports a date that does not exist. A ban until that date would never end. */
export function checkDate(context: LoadContext, text: string, span: Span | undefined): void {
  const found = text.toLowerCase() === "now" ? undefined : dateProblem(text);
  if (found !== undefined) context.report.mistake("BAD_DATE", span, found.problem, found.hint);
}

/** Pacemaker Explained, "Date Specifications"; weeks and years as in ISO 8601. */
const LIMITS: Readonly<Record<string, readonly [min: number, max: number]>> = {
  months: [1, 12],
  monthdays: [1, 31],
  weekdays: [1, 7],
  yeardays: [1, 366],
  weeks: [1, 53],
  hours: [0, 23],
  minutes: [0, 59],
  seconds: [0, 59],
  moon: [0, 7],
  years: [1970, 9999],
  weekyears: [1970, 9999],
};

/** Users write 24:00 for the end of the day, which is treated as 23:59. */
const MAY_BE_ONE_MORE = ["hours", "minutes", "seconds"];

/** Reports date conditions that are out of range or can never match. */
export function checkDateExpression(
  context: LoadContext,
  expression: DateExpression,
  span: Span,
): void {
  const { start, end, spec = {}, duration } = expression;
  const report = (message: string, hint: string) =>
    context.report.mistake("BAD_DATE", span, message, hint);
  for (const [name, text] of Object.entries(spec)) {
    const found = rangeProblem(name, text);
    if (found !== undefined) report(found.problem, found.hint);
  }
  const [firstDay = 1] = rangeOf(spec["monthdays"]);
  const [firstMonth = 1, lastMonth = 12] = rangeOf(spec["months"]);
  const days = longest(firstMonth, lastMonth);
  if (firstDay <= 31 && firstDay > days && days > 0) {
    report(`none of months=${spec["months"]} has a day ${firstDay}`, "choose another day or month");
  }
  if (duration !== undefined && Object.values(duration).every((each) => Number(each) === 0)) {
    report("the duration is zero, so this never holds", "like days=1");
  }
  if (start !== undefined && end !== undefined && isBefore(end, start)) {
    report(`${end} is before ${start}`, "swap start and end");
  }
}

/** Reports `date gt A and date lt B` if B is before A. */
export function checkDateBounds(
  context: LoadContext,
  conditions: readonly (Rule | Expression)[],
  span: Span,
): void {
  const dates = conditions.flatMap((each) => ("kind" in each && each.kind === "date" ? each : []));
  if (dates.length < 2) return;
  const start = dates.flatMap((each) => each.start ?? []).reduce(later, "");
  const end = dates.flatMap((each) => each.end ?? []).reduce(earlier, "");
  if (start === "" || end === "" || !isBefore(end, start)) return;
  const message = `this never holds: ${end} is before ${start}`;
  context.report.mistake(
    "BAD_DATE",
    span,
    message,
    'write "or" instead of "and", or swap the two dates',
  );
}

function later(one: string, other: string): string {
  return one === "" || isBefore(one, other) ? other : one;
}

function earlier(one: string, other: string): string {
  return one === "" || isBefore(other, one) ? other : one;
}

function rangeProblem(name: string, text: string): { problem: string; hint: string } | undefined {
  const [min, max] = LIMITS[name] ?? [0, Number.MAX_SAFE_INTEGER];
  const [low = min, high = max] = rangeOf(text);
  const last = MAY_BE_ONE_MORE.includes(name) && low <= max ? max + 1 : max;
  if (low < min || high > last) {
    const hint = name === "weekdays" ? "from 1, which is Monday, to 7" : `from ${min} to ${max}`;
    return { problem: `${name}=${text} is out of range`, hint };
  }
  if (low <= high) return undefined;
  const hint = `date spec ${name}=${low}-${max} or date spec ${name}=${min}-${high}`;
  return { problem: `${name}=${text} never holds: it ends before it begins`, hint };
}

/** Parses `9-17`, `9`, `9-` or `-17`. An open end is undefined. */
function rangeOf(text = "-"): readonly (number | undefined)[] {
  const [low, high = low] = text.split("-");
  return [low, high].map((each) => (each === "" || each === undefined ? undefined : Number(each)));
}

/** Returns the length of the longest month in the range, in a leap year. */
function longest(first: number, last: number): number {
  const months = Array.from({ length: 12 }, (_, month) => month);
  const wanted = months.filter((month) => month + 1 >= first && month + 1 <= last);
  return Math.max(0, ...wanted.map((month) => daysInMonth(2024, month)));
}

/** Returns false if only one date has a UTC offset, because their order is then unknown. */
function isBefore(one: string, other: string): boolean {
  const [first, second] = [readDateTime(one), readDateTime(other)];
  if (first === undefined || second === undefined) return false;
  if ((first.offset === undefined) !== (second.offset === undefined)) return false;
  return instant(first) < instant(second);
}

function instant(read: NonNullable<ReturnType<typeof readDateTime>>): number {
  const { year, month, date, hour, minute, second, offset = 0 } = read;
  return Date.UTC(year, month, date, hour, minute, second) - offset * 1000;
}
