import { splitList } from "../../core/listed-text.ts";
import { formatScore } from "../definition/score.ts";
import type { NodeScore, Placement, ScorePart } from "../reports/plan.ts";
import {
  awayWords,
  listed,
  obstacleOf,
  obstacleText,
  partWords,
  type StateOf,
  unplacedReason,
} from "./obstacles.ts";
import { stoppedList } from "./status-words.ts";

/**
 * Explains a placement in one or two sentences, the decisive reason first. With `node`, explains
 * why that node was or was not chosen. `held` is the reason why the change is delayed.
 */
export function placementWords(
  placement: Placement,
  stateOf: StateOf,
  node: string | undefined,
  held?: string,
): string[] {
  if (node !== undefined) return nodeWords(placement, stateOf, node);
  const chosen = placement.next.nodes[0];
  if (chosen === undefined || placement.next.role === "Stopped") {
    return nowhereWords(placement, stateOf);
  }
  const why = placement.blocked ? "blocked" : "unmanaged";
  if (!placement.managed) return [`it is ${why}, so it is left on ${chosen}`];
  const words = chosenWords(placement, stateOf, chosen);
  return held === undefined ? [words] : [`not yet (${held}): ${words}`];
}

function nodeWords(placement: Placement, stateOf: StateOf, node: string): string[] {
  if (placement.next.nodes.includes(node)) return [chosenWords(placement, stateOf, node)];
  const score = placement.scores.find((each) => each.node === node);
  if (score === undefined) return [`not on ${node}: it is not one of its possible nodes`];
  const hindrance = obstacleOf(score, stateOf);
  const obstacle = hindrance === undefined ? undefined : obstacleText(hindrance);
  // An unavailable node matters more than constraints, so it comes first.
  const away = awayWords(node, stateOf);
  const also = away === undefined || obstacle === away ? [] : [away];
  if (obstacle !== undefined) return [`not on ${node}: ${[...also, obstacle].join("; ")}`];
  const chosen = placement.scores.find((each) => placement.next.nodes.includes(each.node));
  if (chosen === undefined)
    return [`${node} is suitable; the reason why it is stopped is shown above`];
  const [here, there] = [formatScore(score.score), formatScore(chosen.score)];
  return chosen.score > score.score
    ? [
        `not on ${node}: it scores ${here} there and ${there} on ${chosen.node}${becauseOf(chosen, score)}`,
      ]
    : [
        `not on ${node}: it scores the same on ${chosen.node}, which runs fewer resources or comes first by name`,
      ];
}

function chosenWords({ current, scores }: Placement, stateOf: StateOf, chosen: string): string {
  const score = scores.find((each) => each.node === chosen);
  const verb = current.nodes.includes(chosen) ? "it stays on" : "it goes to";
  if (score === undefined) return `${verb} ${chosen}`;
  const rivals = scores.filter(
    (each) => each.node !== chosen && obstacleOf(each, stateOf) === undefined,
  );
  if (rivals.length === 0) return `${verb} ${chosen}: no other node may run it`;
  const best = rivals[0]!;
  if (best.score < score.score) {
    const difference = `${formatScore(score.score)} against ${formatScore(best.score)} on ${best.node}`;
    return `${verb} ${chosen}: it has the highest score, ${difference}${becauseOf(score, best)}`;
  }
  const equals = rivals.filter((each) => each.score === score.score).map((each) => each.node);
  const reason = current.nodes.includes(chosen)
    ? "and it is there already"
    : "and that node runs fewer resources or comes first by name";
  return `${verb} ${chosen}: it scores the same on ${listed(equals)}, ${reason}`;
}

/** Names the score component that differs most between two nodes. */
function becauseOf(ahead: NodeScore, behind: NodeScore): string {
  const [best] = [...ahead.parts, ...behind.parts]
    .map((part) => ({ part, lead: givenBy(part, ahead) - givenBy(part, behind) }))
    .toSorted((a, b) => b.lead - a.lead);
  if (best === undefined || best.lead <= 0) return "";
  const words = partWords(best.part);
  return best.part.score < 0 ? ` (against ${behind.node}: ${words})` : ` (${words})`;
}

/** The same source may give a score in several parts. */
function givenBy({ source }: ScorePart, { parts }: NodeScore): number {
  const same = parts.filter((each) => each.source === source);
  return same.reduce((sum, { score }) => sum + score, 0);
}

function nowhereWords(placement: Placement, stateOf: StateOf): string[] {
  const { headline, items } = splitList(stoppedList(unplacedReason(placement, stateOf)) ?? "");
  if (items.length < 2) return [[headline, ...items].join(": ")];
  return [`${headline}:`, ...items.map((item) => `  ${item}`)];
}
