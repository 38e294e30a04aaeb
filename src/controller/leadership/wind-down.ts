import type { Plan } from "../../model/reports/plan.ts";
import { isDc, type NodeFacts } from "../contracts/node-facts.ts";
import type { ReplicatedCib } from "../definition/replicated-cib.ts";
import { type ActionWait, holdActions } from "../holds/hold-rules.ts";
import type { Coordinator } from "../planning/coordinator.ts";
import { isQuorateAfter } from "../planning/what-if-plans.ts";
import { watchdogWait } from "../settings/fencer-settings.ts";
import type { CollectedStatus } from "../state/collected-status.ts";

/**
 * Whether the members that are leaving will take the quorum with them, in a cluster with watchdog fencing.
 *
 * Without quorum, a node has only half of the watchdog timeout to stop its resources. So the DC *winds down* first:
 * it plans as if the quorum were gone, and lets the members leave when that plan is complete. It commits the
 * disarming of nodes on which resources stay active (`recordDisarming`). The other watchdogs still count, so the
 * first nodes to return can recover without the last one.
 */
export function isWindingDown(
  node: NodeFacts,
  store: ReplicatedCib,
  status: CollectedStatus,
): boolean {
  const { definition } = node;
  if (!isDc(node) || watchdogWait(definition) === 0) return false;
  // This policy asks for the reset.
  if (definition.choices.noQuorumPolicy === "suicide") return false;
  const leaving = status.memberNames().filter((name) => status.isLeaving(name));
  return leaving.length > 0 && !isQuorateAfter(node, store, status, leaving, leaving);
}

/** The hold `WINDING_DOWN`: no member may leave before the work on all nodes has ended. */
export function shutdownsWait(coordinator: Coordinator, plan: Plan): ActionWait | undefined {
  if (!coordinator.isWindingDown) return undefined;
  const { runner, inherited, status } = coordinator;
  const work = [...plan.actions, ...runner.inFlight().map(({ action }) => action)];
  const isBusy = inherited.running.length > 0 || work.some(({ kind }) => kind === "resource");
  const leaving = isBusy ? status.memberNames().filter((name) => status.isLeaving(name)) : [];
  return holdActions(leaving, ({ operation }) => operation === "do_shutdown");
}
