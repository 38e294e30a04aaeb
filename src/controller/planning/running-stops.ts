import { EXECUTION } from "../../model/agents/exit-code.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { PolicyDefinition } from "../../model/definition/policy-definition.ts";
import type { Plan, PlanAction } from "../../model/reports/plan.ts";
import { laterStops } from "../../policy/later-stops.ts";
import { withoutHeld } from "../grace/held-actions.ts";
import type { CollectedStatus } from "../state/collected-status.ts";

interface RunningStop {
  readonly node: string;
  readonly resource: string;
  readonly key: string;
}

export function isStopOrDemote({ operation }: { readonly operation: string }): boolean {
  return operation === "stop" || operation === "demote";
}

/** The stops and demotes that the members report as running. */
export function runningStops(status: CollectedStatus): RunningStop[] {
  return status.memberNames().flatMap((node) =>
    (status.get(node)?.history ?? []).flatMap(({ resource, operations }) =>
      operations
        .filter((each) => each.status === EXECUTION.pending && isStopOrDemote(each))
        .map(({ transitionKey = "" }) => ({
          node,
          resource: resourceIdOf(resource),
          key: transitionKey,
        })),
    ),
  );
}

/**
 * Keeps a node's stop order in a plan that is made while a stop or demote runs there. The pending record replaces that
 * of the start, so the engine sees an unknown state and plans a probe, which the node runs after the operation. The
 * engine orders only direct successors after that probe, and none beyond a group, a clone or a released address.
 */
export function afterRunningStops(
  policy: PolicyDefinition,
  status: CollectedStatus,
  plan: Plan,
): Plan {
  const running = plan.actions.some(isStopOrDemote) ? runningStops(status) : [];
  if (running.length === 0) return plan;
  const laterThan = laterStops(policy);
  const waits = new Map<number, number[]>();
  const held = new Set<number>();
  for (const { node, resource } of running) {
    const later = laterThan(resource);
    if (later.size === 0) continue;
    const local = plan.actions.filter((each) => each.kind === "resource" && each.node === node);
    const own = local.filter((each) => subjectOf(each) === resource);
    const probe = own.find(
      ({ operation, intervalMs }) => operation === "monitor" && intervalMs === 0,
    );
    // An earlier failure shows the engine that the resource is active, and it has ordered the stop itself.
    if (probe === undefined && own.some(isStopOrDemote)) continue;
    for (const { id } of local.filter(
      (each) => isStopOrDemote(each) && later.has(subjectOf(each)),
    )) {
      if (probe === undefined || probe.id > id) held.add(id);
      else waits.set(id, [...(waits.get(id) ?? []), probe.id]);
    }
  }
  if (waits.size + held.size === 0) return plan;
  const actions = plan.actions.map((action) => ({
    ...action,
    after: [...new Set([...action.after, ...(waits.get(action.id) ?? [])])],
  }));
  return withoutHeld({ ...plan, actions }, ({ id }) => held.has(id));
}

function subjectOf({ resource = "" }: PlanAction): string {
  return resourceIdOf(resource);
}
