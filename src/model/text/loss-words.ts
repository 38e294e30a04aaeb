import type { NodeLoss } from "../reports/node-loss.ts";
import { listed } from "./obstacles.ts";

/** The number of different gaps that fit into the line. */
const GAPS_SHOWN = 3;

/** One line that says whether these losses would be survived, and if not, what would stop and why. */
export function nodeLossWords(losses: readonly NodeLoss[]): string {
  const nodesByGap = new Map<string, string[]>();
  for (const { node, gaps } of losses) {
    for (const { resources, reason } of gaps) {
      const effect = `${listed(resources)} (${reason})`;
      nodesByGap.set(effect, [...(nodesByGap.get(effect) ?? []), node]);
    }
  }
  if (nodesByGap.size === 0) return survivalWords(losses);
  const gaps = [...nodesByGap].map(
    ([effect, nodes]) => `the loss of ${nodes.join(" or ")} would stop ${effect}`,
  );
  const more = gaps.length - GAPS_SHOWN;
  return [...gaps.slice(0, GAPS_SHOWN), ...(more > 0 ? [`and ${more} more`] : [])].join("; ");
}

function survivalWords(losses: readonly NodeLoss[]): string {
  const which = losses.length === 1 ? losses[0]!.node : "any one node";
  const pinned = [...new Set(losses.flatMap((each) => each.pinned))];
  const exception = pinned.length === 0 ? "" : `, except for ${listed(pinned)} (pinned)`;
  return `the cluster would survive the loss of ${which}${exception}`;
}
