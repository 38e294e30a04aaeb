import type { WallTime } from "../../core/units.ts";
import type { Definition } from "../../model/definition/definition.ts";
import { nextHolding } from "../../policy/rules/holding-times.ts";
import { plain } from "../../views/format/paint.ts";
import { clockText } from "../../views/format/time-text.ts";

const YEAR_SECONDS = 366 * 86_400;

/** When each drill of the definition is due next; null: not within a year. */
export function nextDrills(
  definition: Definition | undefined,
  now: WallTime,
): Readonly<Record<string, WallTime | null>> {
  const { timeZone } = Intl.DateTimeFormat().resolvedOptions();
  const times = (definition?.drills ?? []).map(({ name, schedule }) => {
    const next = nextHolding(schedule, Math.ceil(now / 1_000), YEAR_SECONDS, timeZone);
    return [name, next === undefined ? null : next * 1_000] as const;
  });
  return Object.fromEntries(times);
}

export function nextDrillLines(
  times: Readonly<Record<string, WallTime | null>>,
  now: WallTime,
): string[] {
  return Object.entries(times).map(([name, at]) => {
    const when =
      at === null
        ? "not due within a year"
        : at - now < 1_000
          ? "due now"
          : `next ${clockText(at, now)}`;
    return `drill ${plain(name)}: ${when}`;
  });
}
