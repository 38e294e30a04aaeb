import pino, { type Logger } from "pino";
import type { Note } from "../../core/note.ts";
import { LogOutput } from "./log-output.ts";
import { type LogEntry, logText, writesToJournal } from "./log-text.ts";

export type LogLevel = "error" | "warn" | "info" | "debug";

/** For people, or for log collectors. */
export type LogFormat = "text" | "json";

export interface LogOptions {
  readonly level: LogLevel;
  readonly format: LogFormat;
}

/**
 * Creates the daemon's log, which writes one line per note to standard output. `keep` receives each
 * entry as text, regardless of the format. `mask` is applied to each JSON line first.
 */
export function createLog(
  { level, format }: LogOptions,
  node: string,
  keep?: (text: string) => void,
  mask = (line: string) => line,
): Logger {
  const output = new LogOutput(1, (lines, cause) => {
    log.warn({ event: "log-lost", lines }, `${lines} lines of this log are lost: ${cause}`);
  });
  const write = writer(output, format, keep);
  const log = pino(
    {
      level,
      // Many notes use `node` for the node that they are about.
      base: { daemon: node },
      messageKey: "message",
      timestamp: pino.stdTimeFunctions.isoTime,
      formatters: { level: (label) => ({ level: label }) },
    },
    { write: (line) => write(mask(line)) },
  );
  return log;
}

function writer(
  output: LogOutput,
  format: LogFormat,
  keep?: (text: string) => void,
): (line: string) => void {
  const toJournal = writesToJournal(process.env);
  return (line) => {
    const isText = format === "text";
    const entry = isText || keep ? (JSON.parse(line) as LogEntry) : undefined;
    if (entry !== undefined) keep?.(logText(entry, false));
    output.write(isText && entry !== undefined ? logText(entry, toJournal) : line);
  };
}

/** Writes a note as one line, even if it quotes text with line breaks. */
export function logNote(log: Logger, entry: Note): void {
  const message = entry.message.trimEnd().replaceAll("\n", "\\n");
  log[entry.level]({ event: entry.event, ...entry.fields }, message);
}
