import type { WallTime } from "../../core/units.ts";
import type { Failback } from "../../model/failback.ts";
import type { ScoreSource } from "../../model/plan.ts";
import type { Resource } from "../state/entities.ts";
import { isAvailable } from "../state/nodes.ts";
import { outermost, primitivesOf } from "../state/resource-state.ts";
import type { WorkingSet } from "../state/working-set.ts";

/**
 * `failback`: whether a resource goes back when a better node is fit again.
 *
 * `always` means no stickiness, `never` more stickiness than any wish has. With `after`, nodes are first assigned
 * as if nothing had to wait. What would go back then, and may not yet, gets the stickiness of `never`,
 * and nodes are assigned anew: so what is colocated with it waits, too, and a ban moves it at once.
 */

/** Where the stickiness of a resource comes from. */
export function stickinessSource({ config }: Resource): ScoreSource {
  const isPlain = config.failbackMs === undefined;
  return isPlain ? "stickiness" : `failback: ${config.meta.get("failback")}`;
}

/**
 * What goes back by this assignment of nodes and was to wait before, by resource. `before`: the same of the last
 * plan, from which the waiting continues as long as the better node is the same one.
 */
export function findFailbacks(
  ws: WorkingSet,
  before: ReadonlyMap<string, Failback>,
  now: WallTime,
): ReadonlyMap<string, Failback> {
  if (ws.status.staysPut) return stillFit(ws, before);
  const found = new Map<string, Failback>();
  if (!ws.mayWait) return found;
  for (const resource of ws.resources.flatMap((each) => primitivesOf(each))) {
    const { failbackMs = 0 } = resource.config;
    const [current, ...others] = resource.found.runningOn;
    const next = resource.assignment.node;
    if (failbackMs === 0 || !Number.isFinite(failbackMs) || !resource.managed) continue;
    if (current === undefined || others.length > 0 || !isAvailable(current)) continue;
    if (next === undefined || next === current) continue;
    const known = before.get(resource.id);
    // A clock that was set back must not make it wait for longer than was said.
    const since = known?.node === next.name ? Math.min(known.since, now) : now;
    found.set(resource.id, { node: next.name, since, at: Math.ceil(since + failbackMs) });
  }
  return found;
}

/** While nothing is to move, a plan does not show what would go back: what was waiting keeps waiting. */
function stillFit(
  ws: WorkingSet,
  before: ReadonlyMap<string, Failback>,
): ReadonlyMap<string, Failback> {
  const kept = [...before].filter(([id, { node }]) => {
    const better = ws.nodeByName.get(node);
    return ws.resourceById.has(id) && better !== undefined && isAvailable(better);
  });
  return new Map(kept);
}

/** Ids of the primitives and groups that have to stay for now. */
export function waitingAt(
  ws: WorkingSet,
  failbacks: ReadonlyMap<string, Failback>,
  now: WallTime,
): ReadonlySet<string> {
  const waiting = ws.status.staysPut ? [] : [...failbacks].filter(([, { at }]) => at > now);
  return new Set(waiting.map(([id]) => outermost(ws.resourceById.get(id)!).id));
}
