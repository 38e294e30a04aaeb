import type { WallTime } from "../../core/units.ts";
import type { Failback } from "../../model/definition/failback.ts";
import type { ScoreSource } from "../../model/reports/plan.ts";
import type { Resource } from "../state/entities.ts";
import { isAvailable } from "../state/nodes.ts";
import { outermost, primitivesOf } from "../state/resource-state.ts";
import type { WorkingSet } from "../state/working-set.ts";

/**
 * `failback` controls whether a resource returns to a better node that becomes usable again.
 * `always` means no stickiness, and `never` a stickiness above any preference. With `after`, nodes
 * are first assigned without the delay. Resources that would return too early then get the
 * stickiness of `never`, and the assignment is repeated. Colocated resources therefore wait too,
 * and a ban still takes effect at once.
 */

/** Where the stickiness of a resource comes from. */
export function stickinessSource({ config }: Resource): ScoreSource {
  const isPlain = config.failbackMs === undefined;
  return isPlain ? "stickiness" : `failback: ${config.failbackText}`;
}

/**
 * Finds the resources with a failback delay that this assignment would move. `before` is the result
 * for the previous plan: a delay keeps running as long as the better node stays the same.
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
    // Setting the clock back must not extend the delay.
    const since = known?.node === next.name ? Math.min(known.since, now) : now;
    found.set(resource.id, { node: next.name, since, at: Math.ceil(since + failbackMs) });
  }
  return found;
}

/** While moves are suspended the assignment shows no failbacks, so running delays are carried over. */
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
