import type { Diagnostic } from "../../model/definition/diagnostic.ts";

/** A range of character offsets in the source; `end` is exclusive. */
export interface Span {
  readonly start: number;
  readonly end: number;
}

/** Turns offsets of a text into lines and columns. */
export class SourceText {
  readonly text: string;
  readonly file: string | undefined;
  readonly #lineStarts: number[] = [0];

  constructor(text: string, file?: string) {
    this.text = text;
    this.file = file;
    for (let at = text.indexOf("\n"); at >= 0; at = text.indexOf("\n", at + 1)) {
      this.#lineStarts.push(at + 1);
    }
  }

  /** Returns a span's position. The length is limited to its first line, and is at least 1. */
  locate(span: Span): NonNullable<Diagnostic["at"]> {
    const start = Math.max(0, Math.min(span.start, this.text.length));
    const { line, column } = this.positionAt(start);
    const lineEnd = this.#lineStarts[line - 1]! + this.line(line).length;
    const length = Math.max(1, Math.min(span.end, lineEnd) - start);
    const at = { line, column, length };
    return this.file === undefined ? at : { file: this.file, ...at };
  }

  /** Returns a line (counted from 1) without its line break, or "" if it does not exist. */
  line(number: number): string {
    const start = this.#lineStarts[number - 1];
    if (start === undefined) return "";
    const next = this.#lineStarts[number] ?? this.text.length + 1;
    return this.text.slice(start, next - 1).replace(/\r$/, "");
  }

  /** Returns the line and column of an offset, both counted from 1. */
  positionAt(offset: number): { line: number; column: number } {
    let low = 0;
    let high = this.#lineStarts.length - 1;
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if (this.#lineStarts[middle]! <= offset) low = middle;
      else high = middle - 1;
    }
    return { line: low + 1, column: offset - this.#lineStarts[low]! + 1 };
  }
}
