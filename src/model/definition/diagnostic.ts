/** An error or warning about an input. Diagnostics are collected, never thrown. */
export interface Diagnostic {
  /** Stable, upper case, such as UNKNOWN_KEY. */
  readonly code: string;
  readonly severity: "error" | "warning";
  readonly message: string;
  /** 1-based position in the source, where there is one. `length`: how much to underline. */
  readonly at?: {
    readonly file?: string;
    readonly line: number;
    readonly column: number;
    readonly length: number;
  };
  /** A suggested correction, or advice. */
  readonly hint?: string;
}
