import type { Plan, PlanAction } from "../../model/reports/plan.ts";
import { isLight, LIGHT_PER_HEAVY } from "../../transition/light-action.ts";
import type { TransitionLimits } from "../../transition/transition-events.ts";

/** Starts that one member holds for one loss, whatever the limits allow. */
const STARTS_MAX = 200;

/**
 * What the plan for the loss of a node starts first, by node: of what ran there and nowhere else, the starts
 * that wait for no other agent, be it directly or through marks in the graph.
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
    // Which instance of a clone runs where is for the DC to say.
    if (operation !== "start" || node === undefined || node === lost) continue;
    if ((recordedAs ?? resource) !== resource || !ranThere.has(resource)) continue;
    if (isFirst(action)) found.set(node, [...(found.get(node) ?? []), action]);
  }
  return found;
}

/**
 * No more of them than a transition would begin at once. Those beyond wait for the DC's next plan, which costs more than
 * light starts do: so the load of a node does not hold these back.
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

/** Whether no agent must have run before an action, neither directly nor through marks in the graph. */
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
    // A graph has no circles; one that had would not be free.
    known.set(action.id, false);
    const result = action.after.every(isFree);
    known.set(action.id, result);
    return result;
  };
  return isFirst;
}
