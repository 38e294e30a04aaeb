import { spanText } from "./span-text.ts";
import type { WallTime } from "./units.ts";

const SECOND = 1000;

/** Local time: `03:12:45` if it is the same day as `now`, else `Nov 21 03:12:45`. */
export function clockText(at: WallTime, now: WallTime): string {
  const date = new Date(at);
  const time = [date.getHours(), date.getMinutes(), date.getSeconds()]
    .map((part) => String(part).padStart(2, "0"))
    .join(":");
  if (date.toDateString() === new Date(now).toDateString()) return time;
  const sameYear = date.getFullYear() === new Date(now).getFullYear();
  const day = `${MONTHS[date.getMonth()]} ${date.getDate()}`;
  return sameYear ? `${day} ${time}` : `${day} ${date.getFullYear()} ${time}`;
}

const MONTHS = "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec".split(" ");

export function agoText(at: WallTime, now: WallTime): string {
  return now - at < SECOND ? "just now" : `${spanText(now - at)} ago`;
}

/**
 * The time left, such as `48 min`. It is rounded up, so that a limit of 2 h that was just set shows
 * as 2 h.
 */
export function remainingText(at: WallTime, now: WallTime): string {
  return spanText(Math.ceil((at - now) / SECOND) * SECOND);
}

/** `until 05:00:00, in 48 min`. */
export function untilText(at: WallTime, now: WallTime): string {
  return at <= now ? "over" : `until ${clockText(at, now)}, in ${remainingText(at, now)}`;
}
