import type { Diagnostic } from "../../model/definition/diagnostic.ts";
import type { SourceText, Span } from "./source-text.ts";

/** Keeps a large broken file from producing megabytes of diagnostics. */
const DIAGNOSTICS_MAX = 200;

/** Sorts diagnostics by position. Those without a position come last. */
export function inOrder(diagnostics: readonly Diagnostic[]): Diagnostic[] {
  const line = (each: Diagnostic) => each.at?.line ?? Number.MAX_SAFE_INTEGER;
  const column = (each: Diagnostic) => each.at?.column ?? 0;
  return [...diagnostics].sort((a, b) => line(a) - line(b) || column(a) - column(b));
}

/**
 * Collects all diagnostics of a definition instead of throwing at the first. Each has a hint that
 * says what to write and does not repeat the message.
 */
export class DefinitionReport {
  readonly #source: SourceText;
  readonly #found: Diagnostic[] = [];
  readonly #seen = new Set<string>();
  /** True if the text is or was the active definition. */
  readonly inForce: boolean;
  #errors = 0;
  readonly #mistakes = new Set<string>();

  constructor(source: SourceText, inForce = false) {
    this.#source = source;
    this.inForce = inForce;
  }

  /** True if `mistake` was called, so the text may still load as an active definition. */
  get hasMistakes(): boolean {
    return this.#mistakes.size > 0;
  }

  isMistake({ message }: Diagnostic): boolean {
    return this.#mistakes.has(message);
  }

  get hasErrors(): boolean {
    return this.#errors > 0;
  }

  get errorCount(): number {
    return this.#errors;
  }

  /** True once the limit is reached. Callers can then skip computing hints. */
  get isFull(): boolean {
    return this.#found.length > DIAGNOSTICS_MAX;
  }

  error(code: string, span: Span | undefined, message: string, hint: string): void {
    this.#errors += 1;
    this.#add("error", code, span, message, hint);
  }

  warning(code: string, span: Span | undefined, message: string, hint: string): void {
    this.#add("warning", code, span, message, hint);
  }

  /**
   * Reports an error that earlier releases accepted silently. In an active definition it is only a
   * warning and the text keeps its old meaning, because an upgrade must not invalidate a stored
   * definition.
   */
  mistake(code: string, span: Span | undefined, message: string, hint: string): void {
    this.#mistakes.add(message);
    if (this.inForce) this.warning(code, span, message, hint);
    else this.error(code, span, message, hint);
  }

  diagnostics(): Diagnostic[] {
    return inOrder(this.#found);
  }

  #add(
    severity: Diagnostic["severity"],
    code: string,
    span: Span | undefined,
    message: string,
    hint: string,
  ): void {
    // Content that an alias repeats is reported once.
    const key = `${code} ${span?.start} ${message}`;
    if (this.#seen.has(key)) return;
    if (this.#found.length >= DIAGNOSTICS_MAX && severity === "warning") return;
    if (this.#found.length > DIAGNOSTICS_MAX) return;
    this.#seen.add(key);
    if (this.#found.length === DIAGNOSTICS_MAX) {
      const message = `more than ${DIAGNOSTICS_MAX} errors and warnings: the rest is not shown`;
      const first = "correct the first ones: others are often due to them";
      this.#found.push({ code: "TOO_MANY", severity: "error", message, hint: first });
      return;
    }
    this.#found.push({
      code,
      severity,
      message,
      ...(span === undefined ? {} : { at: this.#source.locate(span) }),
      hint,
    });
  }
}
