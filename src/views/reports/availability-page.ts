import { escapeMarkup } from "../../core/markup-text.ts";
import { clockText } from "../../core/time-text.ts";
import type { AvailabilityReport } from "../../monitoring/availability.ts";
import { coverage, sectionsOf } from "./availability-view.ts";

/** A printable style: one column, and no page break inside a table row. */
const STYLE = `body { font: 11pt/1.5 system-ui, sans-serif; max-width: 60rem; margin: 2rem auto; padding: 0 1rem; }
h1 { font-size: 1.5rem; } h2 { font-size: 1.1rem; margin-top: 2rem; }
table { border-collapse: collapse; width: 100%; }
td { border-bottom: 1px solid #bbb; padding: .3rem .8rem .3rem 0; vertical-align: top; }
tr { break-inside: avoid; } h2 { break-after: avoid; }`;

/** Renders the report as a self-contained, printable HTML page. */
export function availabilityPage(report: AvailabilityReport): string {
  // A printout needs the year, and passing 0 as the current time forces it.
  const at = clockText(report.at, 0);
  const title = `Availability of ${report.cluster}`;
  const sections = sectionsOf(report).map(({ title: heading, rows }) => {
    const lines = rows.map(
      (row) => `<tr>${row.map((cell) => `<td>${escapeMarkup(cell)}</td>`).join("")}</tr>`,
    );
    return `<h2>${escapeMarkup(heading)}</h2>\n<table>\n${lines.join("\n")}\n</table>`;
  });
  return `<!doctype html>
<html lang="en">
<head><meta charset="utf-8"><title>${escapeMarkup(title)}</title>
<style>
${STYLE}
</style></head>
<body>
<h1>${escapeMarkup(title)}</h1>
<p>At ${at}: ${escapeMarkup(coverage(report))}.</p>
${sections.join("\n")}
</body>
</html>
`;
}
