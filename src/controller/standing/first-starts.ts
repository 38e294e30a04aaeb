import type { Plan, PlanAction } from "../../model/reports/plan.ts";
import { isLight, LIGHT_PER_HEAVY } from "../../transition/light-action.ts";
import type { TransitionLimits } from "../../transition/transition-events.ts";

/** The most starts that one member holds for one loss, regardless of other limits. */
const STARTS_MAX = 200;

/**
 * The first starts in the plan for the loss of a node, by target node. They start resources that ran only on the
 * lost node, and depend on no other agent run, directly or through pseudo-actions.
 */
export function firstStarts(
  lost: string,
  now: Pick<Plan, "placements">,
  then: Pick<Plan, "actions">,
): ReadonlyMap<string, readonly PlanAction[]> {
  const found = new Map<string, PlanAction[]>();
  const ranThere = new Set(
    now.placements
      .filter(({ next }) => next.nodes.length === 1 && next.nodes[0] === lost)
      .map(({ resource }) => resource),
  );
  const isFirst = startsFirst(then.actions);
  for (const action of then.actions) {
    const { node, operation, resource = "", recordedAs } = action;
    // Only the DC places clone instances.
    if (operation !== "start" || node === undefined || node === lost) continue;
    if ((recordedAs ?? resource) !== resource || !ranThere.has(resource)) continue;
    if (isFirst(action)) found.set(node, [...(found.get(node) ?? []), action]);
  }
  return found;
}

/**
 * Limits the starts to as many as a transition would begin at once. The rest wait for the DC's next plan. That
 * costs more than light starts do, so a node's load does not limit those.
 */
export function withinLimits(
  starts: ReadonlyMap<string, readonly PlanAction[]>,
  { batchLimit, nodeLimit, nodeLimits }: TransitionLimits,
): ReadonlyMap<string, readonly PlanAction[]> {
  const allowed = new Map<string, readonly PlanAction[]>();
  let room = batchLimit > 0 ? batchLimit : Number.POSITIVE_INFINITY;
  for (const [node, actions] of starts) {
    const limit = nodeLimits?.get(node) ?? nodeLimit;
    const light = actions.filter(isLight).slice(0, nodeLimit * LIGHT_PER_HEAVY);
    const heavy = actions.filter((action) => !isLight(action)).slice(0, limit);
    const taken = [...light, ...heavy].slice(0, Math.min(room, STARTS_MAX));
    room -= taken.length;
    if (taken.length > 0) allowed.set(node, taken);
  }
  return allowed;
}

/** Returns a test for actions that depend on no agent run, directly or through pseudo-actions. */
function startsFirst(actions: readonly PlanAction[]): (action: PlanAction) => boolean {
  const byId = new Map(actions.map((action) => [action.id, action]));
  const known = new Map<number, boolean>();
  const isFree = (id: number): boolean => {
    const action = byId.get(id);
    return action === undefined || (action.kind === "pseudo" && isFirst(action));
  };
  const isFirst = (action: PlanAction): boolean => {
    const before = known.get(action.id);
    if (before !== undefined) return before;
    // Graphs are acyclic, but an action on a cycle would not count as first.
    known.set(action.id, false);
    const result = action.after.every(isFree);
    known.set(action.id, result);
    return result;
  };
  return isFirst;
}
