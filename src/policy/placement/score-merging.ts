import { INFINITY_SCORE } from "../../model/definition/score.ts";
import { MergeTrace } from "../explain/merge-trace.ts";
import type { Colocation, Resource } from "../state/entities.ts";
import { anyAllowed } from "../state/nodes.ts";
import type { ScoreTable } from "../state/score-table.ts";
import type { Work } from "../state/work.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { hasInfluence } from "./colocation.ts";
import { thisWithColocations, withThisColocations } from "./colocation-lists.ts";
import { type Chain, mergeMatching, restoreUnusable } from "./merge-matching.ts";

/**
 * Merges the node preferences of direct and indirect dependents into a resource's scores. Each step
 * along a colocation chain scales them by the colocation's score.
 */

/**
 * Limits the merge steps per plan, because dense colocations have exponentially many chains. The
 * limit is thirty times the need of the largest realistic cluster. Beyond it only direct dependents
 * contribute preferences; mandatory colocations are still enforced.
 */
const MERGES_MAX = 1_000_000;

/**
 * Limits the merge steps between two yields to five times the number that such a cluster needs to
 * assign one resource and its dependencies. This takes 16 ms with 32 nodes.
 */
const MERGES_AT_ONCE = 10_000;

/** Limits the length of a chain, to avoid a stack overflow. */
const CHAIN_MAX = 500;

/** The cost of one merge step per node, in units of work. */
const UNITS_PER_SCORE = 1 / 200;

/** Returns the units of work since the last yield. The caller must yield next. */
export function mergingUnits(ws: WorkingSet): number {
  const steps = ws.merges - ws.mergesBeforePause;
  ws.mergesBeforePause = ws.merges;
  return steps * ws.nodes.length * UNITS_PER_SCORE;
}

/** Adds the preferences of a dependent, and of its dependents, to the scores of the primary. */
export function* addDependentScores(
  ws: WorkingSet,
  colocation: Colocation,
  target: Resource,
): Work {
  if (!hasInfluence(colocation)) return;
  const before = target.assignment.allowed;
  const trace = before.parts && new MergeTrace();
  const nonNegative = target.variant === "clone";
  const chain = { ws, target, thisWith: false, nonNegative, active: true, trace };
  const merged = mergeScores(chain, colocation.dependent, colocation, before);
  if (merged !== before) {
    trace?.explain(ws.nodes, before, merged, colocation);
    target.assignment.allowed = merged;
  }
  yield mergingUnits(ws);
}

/**
 * Merges the scores of a resource and its colocated resources into a table. Returns the new table,
 * or the original if the merge would leave no usable node.
 */
export function mergeScores(
  chain: Chain,
  source: Resource,
  colocation: Colocation,
  table: ScoreTable,
): ScoreTable {
  return mergeFrom(chain, source, colocation, weaker(1, colocation), table);
}

/** Returns a resource's scores merged with those of its primaries. A group uses its last member. */
export function scoresWithPrimaries(ws: WorkingSet, resource: Resource): ScoreTable | undefined {
  const target = resource.variant === "group" ? resource.children.at(-1) : resource;
  if (target === undefined) return undefined;
  const chain = { ws, target, thisWith: true, nonNegative: false, active: false };
  const table = target.assignment.allowed.copy();
  target.assignment.mergingScores = true;
  const merged = anyAllowed(ws, table) ? followChain(chain, target, 1, table) : table;
  target.assignment.mergingScores = false;
  return merged;
}

function weaker(factor: number, { score }: Colocation): number {
  return Math.fround(Math.fround(factor * score) / INFINITY_SCORE);
}

/** A group is represented by its first member; resources that are already in the chain are skipped. */
function mergeFrom(
  chain: Chain,
  source: Resource,
  colocation: Colocation,
  factor: number,
  table: ScoreTable,
): ScoreTable {
  chain.ws.merges++;
  const representative = source.variant === "group" ? source.children[0] : source;
  if (representative === undefined || representative.assignment.mergingScores) return table;
  const leave = chain.trace?.enter(source);
  representative.assignment.mergingScores = true;
  const merged = mergeRepresentative(chain, representative, colocation, factor, table);
  representative.assignment.mergingScores = false;
  leave?.();
  return merged;
}

function mergeRepresentative(
  chain: Chain,
  source: Resource,
  colocation: Colocation,
  factor: number,
  table: ScoreTable,
): ScoreTable {
  const { ws, nonNegative, active } = chain;
  const mark = chain.trace?.length ?? 0;
  let work = table.copy();
  mergeMatching(chain, source, colocation, factor, work);
  if (anyAllowed(ws, work)) {
    work = followChain(chain, source, factor, work);
  } else if (active) {
    chain.trace?.undo(mark);
    return table;
  }
  if (nonNegative) restoreUnusable(work);
  return work;
}

function followChain(
  chain: Chain,
  source: Resource,
  factor: number,
  table: ScoreTable,
): ScoreTable {
  const { ws, thisWith } = chain;
  if (ws.merges > MERGES_MAX || ws.merges - ws.mergesBeforePause > MERGES_AT_ONCE) return table;
  if (ws.mergeDepth >= CHAIN_MAX) return table;
  ws.mergeDepth++;
  const deeper = chain.active ? chain : { ...chain, active: true };
  const list = thisWith ? thisWithColocations(source) : withThisColocations(source);
  let work = table;
  for (const colocation of list) {
    if (!thisWith && !hasInfluence(colocation)) continue;
    const other = thisWith ? colocation.primary : colocation.dependent;
    work = mergeFrom(deeper, other, colocation, weaker(factor, colocation), work);
  }
  ws.mergeDepth--;
  return work;
}
