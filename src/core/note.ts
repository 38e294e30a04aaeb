/**
 * `error` needs an operator, `warn` may soon need one, `info` helps to analyse an incident, and
 * `debug` is for developers.
 */
export type NoteLevel = "error" | "warn" | "info" | "debug";

/** A log event. It also becomes one line of a scenario's output. */
export interface Note {
  readonly kind: "note";
  readonly level: NoteLevel;
  /** A stable, searchable code in kebab-case, such as `peer-lost`. */
  readonly event: string;
  /** One plain sentence. */
  readonly message: string;
  readonly fields?: Readonly<Record<string, unknown>>;
}

export function note(
  level: NoteLevel,
  event: string,
  message: string,
  fields?: Readonly<Record<string, unknown>>,
): Note {
  return fields === undefined
    ? { kind: "note", level, event, message }
    : { kind: "note", level, event, message, fields };
}
