import type { Planner, SlicedPlanner } from "../controller/contracts/coordinator-ports.ts";
import type { ClusterStatus } from "../model/cluster/cluster-status.ts";
import { plan, planning } from "../policy/make-plan.ts";

let zone: string | undefined;

/** By its IANA name. The first answer takes 15 ms, and most nodes of a large cluster never need one. */
export function localTimeZone(): string {
  zone ??= Intl.DateTimeFormat().resolvedOptions().timeZone;
  return zone;
}

/**
 * The policy engine, told where the coordinator stands: dates in rules that name no offset are
 * local time there, as in Pacemaker.
 */
export function localPlanners(): { planner: Planner; slicedPlanner: SlicedPlanner } {
  const here = (status: ClusterStatus): ClusterStatus => ({ ...status, timeZone: localTimeZone() });
  return {
    planner: (definition, status, ...more) => plan(definition, here(status), ...more),
    slicedPlanner: (definition, status, ...more) => planning(definition, here(status), ...more),
  };
}
