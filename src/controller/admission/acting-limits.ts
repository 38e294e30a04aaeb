import { reportOf } from "../../cib/record-access.ts";
import { RECORDS } from "../../cib/records.ts";
import type { Plan, PlanAction } from "../../model/reports/plan.ts";
import { isActing, type NodeFacts } from "../contracts/node-facts.ts";
import { requiresFencing } from "../fencing/stale-copies.ts";
import { type ActionWait, holdActions } from "../holds/hold-rules.ts";
import type { OwnReport } from "../peers/own-report.ts";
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

/** Rule 1: the members of an acting coordinator that no DC has admitted. */
export function unadmittedMembers(
  node: NodeFacts,
  own: OwnReport,
  status: CollectedStatus,
): string[] {
  if (!isActing(node) || !node.definition.choices.fencingEnabled) return [];
  return status
    .memberNames()
    .filter(
      (name) => !own.isAdmitted || reportOf(status.get(name)?.attributes, RECORDS.unadmitted),
    );
}

/** The hold `NOT_ADMITTED`. */
export function startsWithoutAdmission(
  node: NodeFacts,
  own: OwnReport,
  status: CollectedStatus,
): ActionWait | undefined {
  const barred = unadmittedMembers(node, own, status);
  return holdActions(
    barred,
    (action) =>
      action.kind === "resource" &&
      barred.includes(action.node ?? "") &&
      needsAdmission(node, action),
  );
}

/** The hold `NO_RIGHT_TO_FENCE`: both rules, for the fencings in a plan. */
export function fencingWithoutQuorum(
  node: NodeFacts,
  own: OwnReport,
  status: CollectedStatus,
  { actions }: Plan,
): ActionWait | undefined {
  if (!isActing(node) || !node.definition.choices.fencingEnabled) return undefined;
  const { reason, breaker } = node.view?.quorum ?? {};
  const gainsQuorum = reason === "even-split" && breaker === undefined && own.mayFenceAsHalf;
  const covers = ({ kind, operation, node: target = "" }: PlanAction): boolean =>
    kind === "fence" &&
    operation !== "on" &&
    (!own.hasHadQuorum || !(status.isMember(target) || gainsQuorum));
  return holdActions(
    actions.filter(covers).flatMap(({ node: target }) => target ?? []),
    covers,
  );
}
