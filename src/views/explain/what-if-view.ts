import { spanText } from "../../core/span-text.ts";
import type { WhatIfReport } from "../../model/reports/control.ts";
import { nodeLossWords } from "../../model/text/loss-words.ts";
import { plain } from "../format/paint.ts";

/** The maximum number of unmeasured operations to list. */
const NAMED_MAX = 5;

/** Renders the quorum and the predicted duration of a what-if report. */
export function whatIfLines({
  changes,
  quorate,
  phases,
  unmeasured,
  nodeLoss,
}: WhatIfReport): string[] {
  const lines = changes.length === 0 ? ["nothing would move, start or stop"] : [];
  if (nodeLoss !== undefined) lines.push(plain(nodeLossWords([nodeLoss])));
  if (!quorate) lines.push("the remaining nodes would have no quorum: no-quorum-policy decides");
  if (phases.length > 0) {
    const total = phases.reduce((sum, { ms }) => sum + ms, 0);
    // The only time that is predicted for a decision is the wait for a release.
    const parts = phases
      .map(({ phase, ms }) => `${phase === "decision" ? "release" : phase} ${spanText(ms)}`)
      .join(", ");
    lines.push(`it would take about ${spanText(total)}: ${parts}`);
  }
  if (unmeasured.length > 0) {
    const named = unmeasured
      .slice(0, NAMED_MAX)
      .map(({ operation, of }) => `${operation} of ${of}`);
    const more = unmeasured.length - named.length;
    const all = more > 0 ? [...named, `${more} more`] : named;
    lines.push(plain(`not counted, because never measured: ${all.join(", ")}`));
  }
  return lines;
}
