import { withList } from "../../core/listed-text.ts";
import { spanText } from "../../core/span-text.ts";
import type { NodeLoss } from "../reports/node-loss.ts";
import { listed } from "./obstacles.ts";

/** The number of different gaps that fit into the line. */
const GAPS_SHOWN = 3;

/** One line that says whether these losses would be survived, and if not, what would stop and why. */
export function nodeLossWords(losses: readonly NodeLoss[]): string {
  return [
    ...lossSentences(losses, (effects) => [effects.join(" and ")]),
    ...delaySentences(losses),
  ].join("; ");
}

/** The loss of a site repeats the delay of its node. */
function delaySentences(losses: readonly NodeLoss[]): string[] {
  const sentences = new Map<string, string>();
  for (const loss of losses) {
    for (const { resource, node, applySeconds } of loss.delays ?? []) {
      const time =
        applySeconds === undefined ? "an unknown time" : `about ${spanText(applySeconds * 1_000)}`;
      const effect = `${resource} would have no primary for ${time}, while ${node} applies its log`;
      if (!sentences.has(effect)) sentences.set(effect, `without ${lostName(loss)}, ${effect}`);
    }
  }
  return [...sentences.values()];
}

/** The same, with a list if there are several gaps. */
export function nodeLossList(losses: readonly NodeLoss[]): string {
  const sentences = lossSentences(losses, (effects) => effects);
  return sentences.length === 1
    ? sentences[0]!
    : withList("some resources could not fail over", sentences);
}

/** `divide` turns the effects of losing the same nodes into the objects of one or more sentences. */
function lossSentences(
  losses: readonly NodeLoss[],
  divide: (effects: string[]) => string[],
): string[] {
  const nodesByGap = new Map<string, string[]>();
  for (const loss of losses) {
    for (const { resources, reason } of loss.gaps) {
      const effect = `${listed(resources)} (${reason})`;
      nodesByGap.set(effect, [...(nodesByGap.get(effect) ?? []), lostName(loss)]);
    }
  }
  if (nodesByGap.size === 0) return [survivalWords(losses)];
  const effectsByLoss = new Map<string, string[]>();
  for (const [effect, nodes] of [...nodesByGap].slice(0, GAPS_SHOWN)) {
    const lost = nodes.join(" or ");
    effectsByLoss.set(lost, [...(effectsByLoss.get(lost) ?? []), effect]);
  }
  const sentences = [...effectsByLoss].flatMap(([lost, effects]) =>
    divide(effects).map((effect) => `the loss of ${lost} would stop ${effect}`),
  );
  const more = nodesByGap.size - GAPS_SHOWN;
  return [...sentences, ...(more > 0 ? [`and ${more} more`] : [])];
}

function survivalWords(losses: readonly NodeLoss[]): string {
  const any = losses.some(({ site }) => site !== undefined)
    ? "any one node or site"
    : "any one node";
  const which = losses.length === 1 ? lostName(losses[0]!) : any;
  const pinned = [...new Set(losses.flatMap((each) => each.pinned))];
  const exception = pinned.length === 0 ? "" : `, except for ${listed(pinned)} (pinned)`;
  return `the cluster would survive the loss of ${which}${exception}`;
}

function lostName({ node, site }: NodeLoss): string {
  return site === undefined ? node : `site ${site}`;
}

/** The option of `simulate` for the first loss that would not be survived. */
export function fatalLossOption(losses: readonly NodeLoss[]): string {
  const { node, site } = losses.find(({ survives }) => !survives) ?? {};
  return site === undefined ? `--node-fail ${node}` : `--site-fail ${site}`;
}
