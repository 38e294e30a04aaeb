import { addScores, INFINITY_SCORE } from "../../model/definition/score.ts";
import type { MergeTrace } from "../explain/merge-trace.ts";
import type { Assignment, Colocation, Resource } from "../state/entities.ts";
import { isAvailable } from "../state/nodes.ts";
import { isBundled } from "../state/resource-state.ts";
import { ROLE } from "../state/roles.ts";
import type { ScoreTable } from "../state/score-table.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { colocationValue, hasInfluence, sameValue } from "./colocation.ts";

/** One step along a colocation chain: merges the scores of a single resource into a table. */

/** The settings shared by all steps of a chain. */
export interface Chain {
  readonly ws: WorkingSet;
  /** The resource whose table receives the scores. */
  readonly target: Resource;
  /** Follow "this with" (for ordering resources by utilization) instead of "with this". */
  readonly thisWith: boolean;
  /** Ignore changes that would make a node's score negative. */
  readonly nonNegative: boolean;
  /** Roll back a merge that leaves no allowed node. Always set after the first step. */
  readonly active: boolean;
  /** Records the origin of each change; set only while explaining. */
  readonly trace?: MergeTrace | undefined;
}

/** Marks a node whose merged score would turn negative. It is skipped, but not banned. */
const UNUSABLE = -100 * INFINITY_SCORE;

/** Adds the scores of one resource, multiplied by the factor, to the target's for nodes that match. */
export function mergeMatching(
  { ws, target, nonNegative, trace }: Chain,
  source: Resource,
  colocation: Colocation,
  factor: number,
  work: ScoreTable,
): void {
  const attribute = colocation.nodeAttribute;
  const byName = attribute === "#uname" && !isBundled(source) && !isBundled(target);
  const scores = scoresForMerge(ws, source, colocation);
  for (const node of ws.nodes) {
    const index = node.index;
    if (!work.has(index)) continue;
    let score: number;
    if (byName) score = isAvailable(node) ? scores.get(index) : -INFINITY_SCORE;
    else {
      const value = colocationValue(node, attribute, target);
      score = bestScoreMatching(ws, source, scores, attribute, value);
    }
    if (factor < 0 && score < 0) {
      // The negative scores of an anti-colocated dependent do not attract the primary, unless the
      // dependent has only one allowed node left.
      const sticky = colocation.primary.config.stickiness >= -score;
      if (sticky || !hasInfluence(colocation) || !allowedOnOne(ws, colocation.dependent.assignment))
        continue;
    }
    const before = work.scores[index]!;
    if (before === UNUSABLE) continue;
    const exact = Math.fround(factor * score);
    let delta = Math.trunc(exact < 0 ? exact - 0.5 : exact + 0.5);
    if (delta === 0 && score !== 0) delta = Math.sign(factor);
    const after = addScores(delta, before);
    if (nonNegative && after < 0 && before > 0) work.set(index, UNUSABLE);
    else if (nonNegative && after < 0 && before === 0) continue;
    else work.set(index, after);
    trace?.add(index, work.scores[index]! - before);
  }
}

/** Makes skipped nodes eligible again, with the lowest positive score. */
export function restoreUnusable(work: ScoreTable): void {
  const { scores } = work;
  for (let i = 0; i < scores.length; i++) if (scores[i] === UNUSABLE) scores[i] = 1;
}

/**
 * The scores that a dependent brings into a merge. A group's location constraints count only for
 * its first member; for another member that is itself named in a colocation they are added here.
 */
function scoresForMerge(ws: WorkingSet, source: Resource, colocation: Colocation): ScoreTable {
  const group = source.parent;
  const named = source === colocation.dependent && colocation.explicit;
  if (!named || group?.variant !== "group" || group.children[0] === source)
    return source.assignment.allowed;
  const table = source.assignment.allowed.copy();
  for (const use of ws.locations) {
    if (use.resource !== group || use.roleFilter > ROLE.unknown) continue;
    for (const { node, score } of use.scores) table.add(node.index, score, "");
  }
  return table;
}

function bestScoreMatching(
  ws: WorkingSet,
  source: Resource,
  table: ScoreTable,
  attribute: string,
  value: string | undefined,
): number {
  let best = -INFINITY_SCORE;
  for (const node of ws.nodes) {
    const score = table.scores[node.index]!;
    if (score <= best || !isAvailable(node)) continue;
    if (sameValue(colocationValue(node, attribute, source), value)) best = score;
  }
  return best;
}

function allowedOnOne(ws: WorkingSet, assignment: Assignment): boolean {
  let count = 0;
  for (const node of ws.nodes) if (assignment.allowed.scores[node.index]! >= 0) count++;
  return count === 1;
}
