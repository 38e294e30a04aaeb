import { fstatSync } from "node:fs";

/** A parsed line from pino. */
export interface LogEntry {
  readonly level: string;
  readonly time: string;
  /** The node whose daemon wrote the entry. */
  readonly daemon: string;
  readonly event?: string;
  readonly message?: string;
  readonly [field: string]: unknown;
}

/** The priority prefixes for systemd's journal (sd-daemon(3)), which `journalctl -p` filters by. */
const PRIORITY: Readonly<Record<string, string>> = {
  error: "<3>",
  warn: "<4>",
  info: "<6>",
  debug: "<7>",
};

/** Characters that move a terminal's cursor, may end a line, or change the text direction. */
const UNSEEN = /[^\P{Cc}\n\t]|[\u061c\u200e\u200f\u2028\u2029\u202a-\u202e\u2066-\u2069]/gu;

const PLAIN = /^[\w.:/@%+-]+$/;

/**
 * Formats an entry for people: the message, then the event and its fields in brackets. Outside the
 * journal, which records them itself, the line starts with time, level and node. Continuation lines
 * are indented, so that quoted text cannot pass for a separate entry.
 */
export function logText(entry: LogEntry, toJournal: boolean): string {
  const { level, time, daemon, event, message = "", ...fields } = entry;
  const facts = Object.entries(fields).flatMap(([name, value]) =>
    isEmpty(value) ? [] : [`${name}=${fieldText(value)}`],
  );
  const code = [...(event === undefined ? [] : [event]), ...facts].join(" ");
  const whole = code === "" ? message : `${message} [${code}]`;
  const text = whole.replace(UNSEEN, escaped).replaceAll("\n", "\n  ");
  if (!toJournal) return `${time} ${level.padEnd(5)} ${daemon}: ${text}\n`;
  const lines = text.split("\n").map((line) => `${PRIORITY[level] ?? ""}${line}\n`);
  return lines.join("");
}

function escaped(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
}

/** The text format omits such fields; the JSON format keeps them. */
function isEmpty(value: unknown): boolean {
  return value === "" || value === false || (Array.isArray(value) && value.length === 0);
}

function fieldText(value: unknown): string {
  if (typeof value === "string" && PLAIN.test(value)) return value;
  return JSON.stringify(value);
}

/** Whether standard output goes to the journal (`JOURNAL_STREAM` in systemd.exec(5)). */
export function writesToJournal(environment: NodeJS.ProcessEnv): boolean {
  const { JOURNAL_STREAM: stream } = environment;
  if (stream === undefined) return false;
  try {
    const { dev, ino } = fstatSync(1, { bigint: true });
    return stream === `${dev}:${ino}`;
  } catch {
    return false;
  }
}
