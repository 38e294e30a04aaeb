import { formatScore, INFINITY_SCORE } from "../../model/definition/score.ts";
import type { NodeScore, Placement } from "../../model/reports/plan.ts";
import { awayWords, type StateOf } from "../../model/text/obstacles.ts";
import { columns } from "../format/columns.ts";
import { type Paint, plain } from "../format/paint.ts";

type Part = NodeScore["parts"][number];

/** A failure may be recorded under two names, and a repeated INFINITY adds nothing. */
function isRepeated({ score, source, detail }: Part, before: readonly Part[]): boolean {
  if (Math.abs(score) < INFINITY_SCORE) return false;
  return before.some((each) => {
    return each.score === score && each.source === source && each.detail === detail;
  });
}

/** Renders a node's score and its nonzero parts, largest first. */
export function scoreLines(
  score: NodeScore,
  { current, next }: Placement,
  stateOf: StateOf,
  paint: Paint,
): string[] {
  const { node } = score;
  const facts = [
    awayWords(node, stateOf) ?? "",
    next.nodes.includes(node) ? "chosen" : "",
    current.nodes.includes(node) ? "is here" : "",
    score.score <= -INFINITY_SCORE ? "may not run here" : "",
  ].filter((fact) => fact !== "");
  const note = facts.length === 0 ? "" : `  (${facts.join(", ")})`;
  return [`  ${plain(node)}  ${formatScore(score.score)}${note}`, ...partLines(score, paint)];
}

export function promotionScoreLines({ promotion }: Placement, paint: Paint): string[] {
  if (promotion === undefined) return [];
  const title = `  for promotion on ${plain(promotion.node)}  ${formatScore(promotion.score)}`;
  return [title, ...partLines(promotion, paint)];
}

function partLines(score: NodeScore, paint: Paint): string[] {
  const parts = score.parts.toSorted((a, b) => Math.abs(b.score) - Math.abs(a.score));
  const rows = parts
    .filter((part, index) => part.score !== 0 && !isRepeated(part, parts.slice(0, index)))
    .map((part) => [
      paint(part.score < 0 ? "red" : "green", formatScore(part.score).padStart(9)),
      plain(part.source),
      plain(part.detail ?? ""),
    ]);
  return columns(rows, "    ");
}
