import type { WallTime } from "../../core/units.ts";
import type { Plan } from "../../model/reports/plan.ts";
import { withPending } from "../../transition/pending.ts";
import type { InFlightAction } from "../../transition/transition-events.ts";
import type { CoordinatorContext, Planner, Question } from "../contracts/coordinator-ports.ts";
import { type CollectedStatus, newNodes, ticketsOf } from "../state/collected-status.ts";
import { promotedBy } from "./plan-text.ts";

/** A snapshot of the DC's state. */
interface Known {
  readonly status: CollectedStatus;
  readonly inFlight: readonly InFlightAction[];
  readonly wall: WallTime;
  readonly quorate: boolean;
  readonly isActing: boolean;
  readonly last: Plan | undefined;
}

/** The arguments of the policy engine; undefined while there is no definition, or a member has not reported. */
export function planInput(
  context: CoordinatorContext,
  { policy, explain = false, tickets, isPartial = false }: Question,
  { status, inFlight, wall, quorate, isActing, last }: Known,
): Parameters<Planner> | undefined {
  const inForce = context.policy(wall)?.policy;
  const asked = policy ?? inForce;
  if (asked === undefined || (!isPartial && status.missing().length > 0)) return undefined;
  const now = status.toClusterStatus({
    newcomers: newNodes(asked, inForce ?? asked),
    nodes: asked.nodes.map((node) => node.name),
    quorate,
    coordinator: context.self,
    tickets: ticketsOf(tickets ?? context.cib().tickets),
    beside: context,
  });
  const before = { promoting: promotedBy(last), failbacks: context.failbacks?.known };
  const pending = withPending(context.prepared?.(now, asked) ?? now, inFlight);
  return [asked, pending, wall, { explain, ...before, wary: isActing }];
}
