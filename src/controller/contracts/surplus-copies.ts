import { type Note, note } from "../../core/note.ts";
import { isLocalAddress } from "../../model/definition/vip-addresses.ts";
import type { Plan } from "../../model/reports/plan.ts";

/** A resource that was active on several nodes, as after a split, and stays on one of them. */
export interface KeptResource {
  readonly resource: string;
  readonly node: string;
  /** The other nodes on which it was active. */
  readonly others: readonly string[];
}

/**
 * Finds the resources that a plan keeps on one of several nodes. The other nodes may have announced
 * them last, so a provider's network that follows start alerts routes there, and the remaining node
 * has no start to report. Keepalived has `notify_master_rx_lower_pri` for this case (vrrp.c, for
 * cloud addresses); Pacemaker restarts the resource.
 */
export function keptBy({ placements, actions }: Plan): KeptResource[] {
  return placements.flatMap(({ resource, current, next }) => {
    const [node] = next.nodes;
    if (node === undefined || next.nodes.length > 1 || !current.nodes.includes(node)) return [];
    const others = current.nodes.filter((name) => name !== node);
    const isStarted = actions.some(
      ({ kind, operation, resource: about }) =>
        kind === "resource" && operation === "start" && about === resource,
    );
    return others.length === 0 || isStarted ? [] : [{ resource, node, others }];
  });
}

/**
 * Lets the surplus copies of an address stop at once, whatever is ordered before: until then they draw clients away
 * from the copy that stays. Actions that followed such a stop inherit its predecessors.
 */
export function withSurplusAddressesFirst(plan: Plan): Plan {
  const kept = new Map(keptBy(plan).map(({ resource, others }) => [resource, others]));
  const early = plan.actions.filter(
    ({ kind, operation, resource = "", node = "", agent, after, awaits }) =>
      kind === "resource" &&
      operation === "stop" &&
      (after.length > 0 || awaits !== undefined) &&
      isLocalAddress(agent) &&
      kept.get(resource)?.includes(node),
  );
  if (early.length === 0) return plan;
  const skipped = new Map(early.map(({ id, after }) => [id, after]));
  const actions = plan.actions.map((action) => {
    const after = new Set(skipped.has(action.id) ? [] : action.after);
    for (const id of after) for (const earlier of skipped.get(id) ?? []) after.add(earlier);
    return { ...action, after: [...after], ...(skipped.has(action.id) && { awaits: [] }) };
  });
  return { ...plan, actions };
}

/** Alerts report this log event as a start. */
export const KEPT_HERE = "kept-here";

export function keptNote({ resource, others }: KeptResource): Note {
  const message = `${resource} stays here: it was also active on ${others.join(", ")}`;
  return note("info", KEPT_HERE, message, { resource, others });
}
