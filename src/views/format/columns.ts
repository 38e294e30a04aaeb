import { stripVTControlCharacters } from "node:util";

/**
 * Aligns rows in columns separated by two spaces. A row with one cell is a heading, and does not
 * affect the widths. Empty columns are omitted.
 */
export function columns(rows: readonly (readonly string[])[], indent = ""): string[] {
  const widths: number[] = [];
  for (const row of rows.filter((each) => each.length > 1)) {
    row.forEach((cell, i) => {
      widths[i] = Math.max(widths[i] ?? 0, width(cell));
    });
  }
  return rows.map((row) => {
    const cells =
      row.length === 1
        ? row
        : row
            .map((cell, i) => cell + " ".repeat((widths[i] ?? 0) - width(cell)))
            .filter((_cell, i) => (widths[i] ?? 0) > 0);
    return `${indent}${cells.join("  ")}`.trimEnd();
  });
}

function width(cell: string): number {
  return [...stripVTControlCharacters(cell)].length;
}
