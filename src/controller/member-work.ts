import type { LocalStatus } from "../model/agents/operation.ts";
import type { TransitionReport } from "../model/reports/status-report.ts";
import { hasChecks } from "./host/first-checks.ts";
import type { NodeParts } from "./node-parts.ts";

/*
 * An empty plan is not yet the result of a change while a member does work that this DC has not ordered. Such work
 * holds up no plan, but `wait`, `status` and the watch of a change count it.
 */

/** Whether the DC has nothing left to do, and no member owes it a result. */
export function isAtRest(parts: NodeParts): boolean {
  const { settled } = parts.planning.coordinator;
  return settled && memberWork(parts).length === 0 && !awaitsChecks(parts);
}

/** The operations that members have begun by themselves. */
export function memberWork({ planning }: NodeParts): TransitionReport["running"] {
  return statusesOf(planning).flatMap(({ node, ownWork = [] }) =>
    ownWork.map((each) => ({ ...each, node })),
  );
}

/** Whether a member has yet to begin the checks of the definition. A distrusted one may be unable to store it. */
function awaitsChecks({ node, planning, peers }: NodeParts): boolean {
  const version = node.cib.definition?.version ?? 0;
  if (node.by?.acting !== false || !hasChecks(node.definition)) return false;
  return statusesOf(planning).some(
    ({ node: name, checksVersion = version }) =>
      checksVersion < version && peers.trust.distrustOf(name) === undefined,
  );
}

function statusesOf({ coordinator: { status } }: NodeParts["planning"]): LocalStatus[] {
  return status.memberNames().flatMap((name) => status.get(name) ?? []);
}
