import type { ClusterStatus } from "../../model/cluster/cluster-status.ts";
import type { Plan } from "../../model/reports/plan.ts";
import { isActing, type NodeFacts } from "../contracts/node-facts.ts";
import { requiresFencing } from "../fencing/stale-copies.ts";
import { withoutHeld } from "../grace/held-actions.ts";
import { type OwnReport, UNADMITTED } from "../peers/own-report.ts";
import type { CollectedStatus } from "../state/collected-status.ts";

/*
 * Limits what a side without quorum may do in a cluster with fencing, under every `no-quorum-policy`.
 *
 * 1. A daemon that has not had quorum since it started fences nobody. Its records of who has left may be outdated,
 *    and the others may count it as off. It therefore starts nothing that requires fencing either, and gives no such
 *    order. The same applies to a node that has been waiting outside a quorate view.
 * 2. A side fences absent nodes only if that gives it quorum. Otherwise it would power off the nodes that serve, and
 *    could not take over. Half of the votes get one attempt, straight after the loss of their quorum.
 *    Where the quorum options ask for that fencing, `fenceForQuorum` does it, in turn.
 */

/** A migration counts from its first half, which must not begin if the second would be refused. */
const ACTIVATING: ReadonlySet<string> = new Set(["start", "promote", "migrate_to", "migrate_from"]);

/** Rule 1, for an operation on an unadmitted node. */
export function needsAdmission(
  { definition }: NodeFacts,
  { operation, resource }: { readonly operation: string; readonly resource?: string | undefined },
): boolean {
  return (
    ACTIVATING.has(operation) && resource !== undefined && requiresFencing(definition, resource)
  );
}

function unadmitted(node: NodeFacts, own: OwnReport, status: CollectedStatus): string[] {
  if (!isActing(node) || !node.definition.choices.fencingEnabled) return [];
  return status
    .memberNames()
    .filter((name) => !own.isAdmitted || status.get(name)?.attributes[UNADMITTED] !== undefined);
}

/** Keeps resources where they run, since a move would stop them and then not start them. */
export function withoutMoves(
  node: NodeFacts,
  own: OwnReport,
  collected: CollectedStatus,
  status: ClusterStatus,
): ClusterStatus {
  return unadmitted(node, own, collected).length === 0 ? status : { ...status, staysPut: true };
}

/** The part of an acting coordinator's plan that the rules allow; the same object if that is all of it. */
export function withinLimits(
  node: NodeFacts,
  own: OwnReport,
  status: CollectedStatus,
  plan: Plan,
): Plan {
  if (!isActing(node) || !node.definition.choices.fencingEnabled) return plan;
  const barred = unadmitted(node, own, status);
  const { reason, breaker } = node.view?.quorum ?? {};
  const gainsQuorum = reason === "even-split" && breaker === undefined && own.mayFenceAsHalf;
  return withoutHeld(plan, (action) => {
    const { kind, operation, node: target = "" } = action;
    if (kind === "resource") return barred.includes(target) && needsAdmission(node, action);
    if (kind !== "fence" || operation === "on") return false;
    return !own.hasHadQuorum || !(status.isMember(target) || gainsQuorum);
  });
}
