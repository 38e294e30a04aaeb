import { withList } from "../../core/listed-text.ts";
import { formatScore, INFINITY_SCORE } from "../definition/score.ts";
import type { NodeScore, Placement, ScorePart } from "../reports/plan.ts";
import type { Obstacle, StoppedReason } from "../reports/status-codes.ts";

/** Finds and describes the reasons why a resource cannot run on a node. */

/** Returns a node's state, such as "online", "standby" or "offline". */
export type StateOf = (node: string) => string | undefined;

/** The reason why a resource is assigned to no node. */
export function unplacedReason(
  { scores, managed }: Placement,
  stateOf: StateOf,
): Extract<StoppedReason, { code: "UNMANAGED" | "NO_CANDIDATE" | "NO_NODE" | "HELD_BACK" }> {
  if (!managed) return { code: "UNMANAGED" };
  if (scores.length === 0) return { code: "NO_CANDIDATE" };
  const everywhere = bansEverywhere(scores);
  if (everywhere.length > 0) {
    const nodes = scores.map((each) => each.node);
    return { code: "NO_NODE", obstacles: [{ nodes, bans: everywhere }] };
  }
  const alike = new Map<string, Obstacle>();
  for (const score of scores) {
    const why = obstacleOf(score, stateOf) ?? {};
    const key = obstacleText(why);
    alike.set(key, { ...why, nodes: [...(alike.get(key)?.nodes ?? []), score.node] });
  }
  const obstacles = [...alike.values()].sort((a, b) => b.nodes.length - a.nodes.length);
  const isHeldBack = obstacles.some(isNone);
  return { code: isHeldBack ? "HELD_BACK" : "NO_NODE", obstacles };
}

/** Lists the obstacles of an unplaced resource, the most frequent first. */
export function obstacleList(obstacles: readonly Obstacle[]): string {
  const [first] = obstacles;
  const isSuitable = obstacles.some(isNone);
  const headline = isSuitable
    ? "nodes are suitable, but something else keeps it from starting"
    : "no node may run it";
  if (first === undefined || obstacles.length > 1)
    return withList(headline, obstacleRows(obstacles));
  if (isSuitable) return headline;
  const { state } = first;
  if (state !== undefined) return withList(headline, [`every node is ${stateText(state)}`]);
  return withList(headline, [
    hasFailed(first)
      ? `it has failed on ${first.nodes.length > 1 ? "every node" : first.nodes[0]}`
      : obstacleText(first),
  ]);
}

function obstacleRows(obstacles: readonly Obstacle[]): string[] {
  return obstacles.map((each) => `${listed(each.nodes)}: ${obstacleText(each)}`);
}

function hasFailed({ bans = [] }: Hindrance): boolean {
  return bans.some(isFailure);
}

function isFailure({ cause }: ScorePart): boolean {
  return cause?.code === "FAILED";
}

type Hindrance = Omit<Obstacle, "nodes">;

function isNone({ bans, state, low }: Hindrance): boolean {
  return bans === undefined && state === undefined && low === undefined;
}

export function obstacleText({ bans, state, low }: Hindrance): string {
  if (bans !== undefined) return bans.map(partWords).join(", and ");
  if (state !== undefined) return `the node is ${stateText(state)}`;
  return low === undefined ? "it is suitable" : `${formatScore(low.score)} by ${partWords(low)}`;
}

function stateText(state: string): string {
  return state === "standby" || state === "maintenance" ? `in ${state}` : state;
}

/** A ban that applies to every node is a sufficient explanation, so other obstacles are omitted. */
function bansEverywhere(scores: readonly NodeScore[]): ScorePart[] {
  const [first = [], ...others] = scores.map(bansOf);
  const isIn = (bans: readonly ScorePart[], ban: ScorePart) =>
    bans.some((each) => partWords(each) === partWords(ban));
  return first.filter((ban) => others.every((bans) => isIn(bans, ban))).slice(0, 2);
}

/** Returns the distinct bans. */
function bansOf({ parts }: NodeScore): ScorePart[] {
  const bans = parts.filter((part) => part.score <= -INFINITY_SCORE);
  return [...new Map(bans.map((part) => [partWords(part), part])).values()];
}

/** Describes the state of an unavailable node; undefined if it is online. */
export function awayWords(node: string, stateOf: StateOf): string | undefined {
  const state = awayState(node, stateOf);
  return state === undefined ? undefined : obstacleText({ state });
}

function awayState(node: string, stateOf: StateOf): string | undefined {
  const state = stateOf(node);
  return state === "online" ? undefined : state;
}

/** Returns undefined if the resource could run on the node. */
export function obstacleOf(score: NodeScore, stateOf: StateOf): Hindrance | undefined {
  const bans = bansOf(score);
  // Other bans often follow from a failure, such as that of a group that has moved away.
  const failure = bans.find(isFailure);
  if (failure !== undefined) return { bans: [failure] };
  if (bans.length > 0) return { bans: bans.slice(0, 2) };
  const state = awayState(score.node, stateOf);
  if (state !== undefined) return { state };
  if (score.score >= 0) return undefined;
  const worst = score.parts.toSorted((a, b) => a.score - b.score)[0];
  return { low: worst ?? { source: "all scores combined", score: score.score } };
}

export function partWords({ source, detail }: ScorePart): string {
  return detail === undefined ? source : `${source}, ${detail}`;
}

/** Lists the first few names and counts the rest. */
export function listed(names: readonly string[]): string {
  if (names.length <= 4) return names.join(", ");
  return `${names.slice(0, 3).join(", ")} and ${names.length - 3} more`;
}
