import type { Diagnostic } from "../../model/definition/diagnostic.ts";
import type { SourceText, Span } from "./source-text.ts";

/** More than anybody reads; a broken file of megabytes must not make megabytes of complaints. */
const DIAGNOSTICS_MAX = 200;

/** In the order of the file; what has no place comes last. */
export function inOrder(diagnostics: readonly Diagnostic[]): Diagnostic[] {
  const line = (each: Diagnostic) => each.at?.line ?? Number.MAX_SAFE_INTEGER;
  const column = (each: Diagnostic) => each.at?.column ?? 0;
  return [...diagnostics].sort((a, b) => line(a) - line(b) || column(a) - column(b));
}

/**
 * Collects what is wrong with a definition. Nothing is thrown, all of it is reported at once. Each
 * complaint has a hint, which tells what to write instead and does not repeat the message.
 */
export class DefinitionReport {
  readonly #source: SourceText;
  readonly #found: Diagnostic[] = [];
  readonly #seen = new Set<string>();
  /** The text is one that the cluster runs by, or did. */
  readonly inForce: boolean;
  #errors = 0;
  readonly #mistakes = new Set<string>();

  constructor(source: SourceText, inForce = false) {
    this.#source = source;
    this.inForce = inForce;
  }

  /** Some of the errors are such that a text in force may keep them. */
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

  /** It is full: callers need not search for a hint any more. */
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
   * What can't be meant, and was taken in silence by releases before. It is an error in a text that
   * somebody is about to apply. In one that the cluster runs by it is a warning, and means what it
   * always meant: no node may lose its definition to an upgrade.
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
    // Content that is used twice through an alias is complained of once.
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
