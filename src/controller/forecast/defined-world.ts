import { currentSites } from "../../cib/last-sites.ts";
import type { WallTime } from "../../core/units.ts";
import type { ClusterStatus } from "../../model/cluster/cluster-status.ts";
import type { Definition } from "../../model/definition/definition.ts";
import { sitesOf } from "../../model/definition/node-sites.ts";
import type { PolicyDefinition } from "../../model/definition/policy-definition.ts";
import { primitivesIn } from "../../model/definition/policy-definition.ts";
import { plan } from "../../policy/make-plan.ts";
import { applyPlan } from "../../policy/outcome/apply-plan.ts";
import { allWell } from "../../policy/outcome/idle-checks.ts";
import { watchdogWait } from "../settings/fencer-settings.ts";
import { definedDatabases, withVetoes } from "./defined-databases.ts";
import type { ForecastWorld } from "./loss-scenario.ts";
import { reasonUnfenceable } from "./loss-scenario.ts";

/** Dependent resources may need further transitions to start. */
const TRANSITIONS_MAX = 4;

/** A cluster that has not started anything yet: all nodes are online, and every instance may be promoted. */
export function healthyStatus(
  policy: PolicyDefinition,
  given: ReadonlyMap<string, string> = new Map(),
): ClusterStatus {
  const cloned = policy.resources.filter(({ kind }) => kind === "clone").flatMap(primitivesIn);
  const scores = cloned.map(({ id }) => [`master-${id}`, "1"] as const);
  return allWell(policy, new Map([...given, ...(policy.passedChecks ?? []), ...scores]));
}

/**
 * The cluster that a definition describes, once it has settled. All devices work, and all tickets are granted.
 * Every node has the attributes that are `given`.
 */
export function definedWorld(
  definition: Definition,
  wall: WallTime,
  timeZone: string,
  given?: ReadonlyMap<string, string>,
): ForecastWorld {
  const { policy } = definition;
  const ids = new Set(
    policy.constraints.flatMap((each) => (each.kind === "ticket" ? each.ticket : [])),
  );
  const tickets = [...ids].map((id) => ({ id, granted: true, standby: false }));
  let status: ClusterStatus = {
    ...withVetoes(policy, healthyStatus(policy, given)),
    tickets,
    timeZone,
  };
  let last = plan(policy, status, wall);
  for (let count = 0; count < TRANSITIONS_MAX && last.summary.length > 0; count++) {
    status = applyPlan(policy, status, last, Math.floor(wall / 1_000));
    last = plan(policy, status, wall);
  }
  const databases =
    sitesOf(definition.nodes).length === 0 ? [] : definedDatabases(definition, last);
  const members = definition.nodes.map(({ name }) => ({
    name,
    leads: databases.flatMap(({ id, primary }) => (primary === name ? id : [])),
    confirms: databases.flatMap(({ id, confirmers }) => (confirmers.includes(name) ? id : [])),
    unfenceable: reasonUnfenceable(definition.fencing, name),
    hasWatchdog: watchdogWait(definition) > 0,
  }));
  const needReplica = databases.flatMap(({ id, needsReplica }) => (needsReplica ? id : []));
  const facts = { members, excused: [], dismissed: [], needReplica };
  const lastSites = currentSites(definition.nodes, last);
  return { definition, policy: { ...policy, lastSites }, status, plan: last, wall, facts };
}
