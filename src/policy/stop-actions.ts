import type { WallTime } from "../core/units.ts";
import type { PolicyDefinition } from "../model/definition/policy-definition.ts";
import type { PlanAction } from "../model/reports/plan.ts";
import { AgentCalls, type Draft } from "./graph/agent-call.ts";
import { resourceAction } from "./state/action-index.ts";
import type { Resource } from "./state/entities.ts";
import { finish } from "./state/work.ts";
import { WorkingSet } from "./state/working-set.ts";
import { unpack } from "./unpack/unpack.ts";

/** The stop and the demote of each primitive on a node, as a plan would contain them. */
export function stopActions(
  policy: PolicyDefinition,
  node: string,
  now: WallTime,
): Map<string, Record<"stop" | "demote", PlanAction>> {
  const status = { quorate: true, nodes: [], tickets: [] };
  const ws = new WorkingSet(policy, status, Math.floor(now / 1000));
  finish(unpack(ws));
  const calls = new AgentCalls(ws);
  const describe = (resource: Resource, operation: string): PlanAction => {
    const planned: Draft<PlanAction> = {
      ...{ id: 0, kind: "resource", resource: resource.baseId, operation, node, after: [] },
      ...{ intervalMs: 0, priority: 0, timeoutMs: 0, expectedRc: 0 },
    };
    const action = resourceAction(ws, resource.task(operation), ws.nodeByName.get(node), true);
    calls.describe(planned, action, resource);
    return planned;
  };
  const actions: ReturnType<typeof stopActions> = new Map();
  for (const each of ws.resourceById.values()) {
    if (each.variant !== "primitive" || actions.has(each.baseId)) continue;
    actions.set(each.baseId, { stop: describe(each, "stop"), demote: describe(each, "demote") });
  }
  return actions;
}
