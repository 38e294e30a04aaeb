/** An error makes `status --check` fail. */
export type Severity = "error" | "warn" | "info";

/** `outage`: clients are affected now. `at-risk`: the next fault may not be recovered. */
export type Impact = "outage" | "at-risk" | "none";

/** One kind of problem. Its code and its values reach other releases, so neither may be renamed. */
export interface Entry<Values> {
  /** The severity and the impact are those of the worst case. */
  readonly severity: Severity;
  readonly impact: Impact;
  /** For the reference page. */
  readonly meaning: string;
  readonly message: (values: Values) => string;
  /** A command that may do harm must be preceded by the condition under which it is safe. */
  readonly remedy?: (values: Values) => string | undefined;
  /** The values with which the reference page shows the remedy. */
  readonly example: Values;
}

export function entry<Values extends object>(fields: Entry<Values>): Entry<Values> {
  return fields;
}

export function withDetail(message: string, detail: string | null): string {
  return detail ? `${message}: ${detail}` : message;
}
