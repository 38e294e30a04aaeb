import type { WallTime } from "../../core/units.ts";

/** A line with a timestamp, and its continuation lines. */
export interface LoggedMessage {
  readonly at: WallTime;
  readonly text: string;
}

/** The timestamps of the daemon and of `journalctl --output=short-iso-precise`. */
const TIME = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d[.\d]*(?:Z|[+-]\d\d:?\d\d)) /;

/** The timestamp of the first line, if it has one. */
export function timeOfLine(text: string): WallTime | undefined {
  const [, time] = TIME.exec(text) ?? [];
  return time === undefined ? undefined : Date.parse(time);
}

/** Splits a log into its messages and the text before the first one. */
export function parseLog(log: string): { preface: string; messages: LoggedMessage[] } {
  const messages: { at: WallTime; text: string }[] = [];
  let preface = "";
  for (const line of log.split(/(?<=\n)/)) {
    const at = timeOfLine(line);
    const last = messages.at(-1);
    if (at !== undefined) messages.push({ at, text: line });
    else if (last === undefined) preface += line;
    else last.text += line;
  }
  return { preface, messages };
}

export function logBetween(log: string, from: WallTime, to: WallTime): string {
  const { messages } = parseLog(log);
  return messages.flatMap(({ at, text }) => (at >= from && at <= to ? [text] : [])).join("");
}
