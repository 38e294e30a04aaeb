import type { Planner, SlicedPlanner } from "../controller/contracts/coordinator-ports.ts";
import type { ClusterStatus } from "../model/cluster/cluster-status.ts";
import { plan, planning } from "../policy/make-plan.ts";

let zone: string | undefined;

/** The IANA name of the host's time zone. It is cached, because the first lookup takes 15 ms. */
export function localTimeZone(): string {
  zone ??= Intl.DateTimeFormat().resolvedOptions().timeZone;
  return zone;
}

/** The policy engine with this host's time zone. As in Pacemaker, dates without an offset are local to the DC. */
export function localPlanners(): { planner: Planner; slicedPlanner: SlicedPlanner } {
  const here = (status: ClusterStatus): ClusterStatus => ({ ...status, timeZone: localTimeZone() });
  return {
    planner: (definition, status, ...more) => plan(definition, here(status), ...more),
    slicedPlanner: (definition, status, ...more) => planning(definition, here(status), ...more),
  };
}
