import { type ActionWait, awaitedWords } from "../../model/reports/plan-waits.ts";
import { listed } from "../../model/text/obstacles.ts";
import { plain } from "../format/paint.ts";

/** The actions that are planned, each with what it waits for. */
export function waitLines(actions: readonly ActionWait[]): string[] {
  return actions
    .filter(({ waitsFor }) => waitsFor.length > 0)
    .map((action) => {
      const { operation, intervalMs, resource, node, reason } = action;
      const what = operation === "monitor" && intervalMs === 0 ? "probe" : operation;
      const where = node === undefined ? "" : ` on ${node}`;
      const why = reason === undefined ? "" : ` (${reason})`;
      return plain(`  ${what} of ${resource}${where}${why} waits for ${waitWords(action)}`);
    });
}

/** More than two probes are summarised as a count. */
function waitWords({ waitsFor, awaits }: ActionWait): string {
  if (awaits === undefined) return listed(waitsFor);
  const probes = awaits.filter(({ kind }) => kind === "probe").map(awaitedWords);
  const others = awaits.filter(({ kind }) => kind !== "probe").map(awaitedWords);
  const shown = probes.length > 2 ? [...others, `${probes.length} probes`] : [...others, ...probes];
  return listed(shown);
}
