import type { Definition } from "../../model/definition/definition.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import { isLocalAddress } from "../../model/definition/vip-addresses.ts";
import type { Plan } from "../../model/reports/plan.ts";
import { quickness } from "../../policy/quick-resources.ts";
import { type ActionWait, holdActions } from "../holds/hold-rules.ts";
import type { Coordinator } from "./coordinator.ts";

const BEGINNING: readonly string[] = ["start", "promote"];

/**
 * The hold `EARLIER_STOP`. It delays the return of resources to a node that is still stopping them on an earlier DC's order, as after a
 * loss of quorum. The working copies would otherwise stop now, and their start would wait for as long as that stop hangs.
 * The same applies to a restart that is caused only by the copies which that node has yet to stop. Recovery from a
 * failure, and a stop with no start to follow, do not wait.
 */
export function earlierStopsWait(
  definition: Definition,
  { by, inherited }: Coordinator,
  plan: Plan,
): ActionWait | undefined {
  if (by?.acting !== false || !plan.actions.some(isStopOrDemote)) return undefined;
  const { waiting } = quickness(definition);
  const familyOf = (instance = "") => waiting.get(resourceIdOf(instance))?.family;
  const busy = new Set(
    inherited.running
      .filter((each) => isStopOrDemote(each) && familyOf(each.resource) !== undefined)
      .map(({ resource, node }) => `${familyOf(resource)} ${node}`),
  );
  if (busy.size === 0) return undefined;
  const returning = new Set(
    plan.actions
      .filter(
        ({ operation, resource, node }) =>
          BEGINNING.includes(operation) && busy.has(`${familyOf(resource)} ${node}`),
      )
      .map(({ resource }) => familyOf(resource)),
  );
  const urgent = new Set<string | undefined>();
  for (const { resource, failed, current, next } of plan.placements) {
    const family = familyOf(resource);
    const working = current.nodes.filter((node) => !busy.has(`${family} ${node}`));
    const isUnwanted = working.length > 0 && next.nodes.length === 0;
    if (failed || isUnwanted || working.length > 1) urgent.add(family);
    else if (current.nodes.length > 1)
      (mayStayTwice(plan, resource, current.nodes) ? returning : urgent).add(family);
  }
  for (const family of urgent) returning.delete(family);
  const awaited = inherited.running.filter(
    (each) => isStopOrDemote(each) && returning.has(familyOf(each.resource)),
  );
  return holdActions(
    new Set(awaited.map(({ node }) => node)),
    (action) => isStopOrDemote(action) && returning.has(familyOf(action.resource)),
  );
}

function isStopOrDemote({ operation }: { readonly operation: string }): boolean {
  return operation === "stop" || operation === "demote";
}

/** False for an address, and where `multiple-active` demands that all copies stop. */
function mayStayTwice({ actions }: Plan, id: string, nodes: readonly string[]): boolean {
  const stops = actions.filter(
    ({ operation, resource }) => operation === "stop" && resource === id,
  );
  return stops.length < nodes.length && !stops.some(({ agent }) => isLocalAddress(agent));
}
