import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { Plan, Role } from "../../model/reports/plan.ts";
import { executionOrder } from "../../policy/outcome/graph-order.ts";
import type { Cause, LossScenario } from "./loss-scenario.ts";

/** The primitives that serve clients, each with the highest role of its instances. */
export type Served = ReadonlyMap<string, "Started" | "Promoted">;

/** The actions that would never succeed, each with its first cause. */
export function failingActions({ actions }: Plan, scenario: LossScenario): Map<number, Cause> {
  const failing = new Map<number, Cause>();
  for (const action of executionOrder(actions)) {
    const cause =
      action.after.map((id) => failing.get(id)).find(Boolean) ?? scenario.failure(action);
    if (cause !== undefined) failing.set(action.id, cause);
  }
  return failing;
}

const ROLE_AFTER: Readonly<Record<string, Role>> = {
  start: "Started",
  migrate_from: "Started",
  promote: "Promoted",
  demote: "Started",
  stop: "Stopped",
};

/** Follows the actions and not the placements, because a resource may be assigned to a node where it cannot start. */
export function servedAfter({ placements, actions }: Plan, lost: readonly string[] = []): Served {
  const instances = new Map<string, { resource: string; node: string; role: Role }>();
  const set = (resource: string, node: string, role: Role): void => {
    instances.set(`${resource} ${node}`, { resource: resourceIdOf(resource), node, role });
  };
  for (const { resource, current, failed, orphan } of placements) {
    if (!failed && !orphan) for (const node of current.nodes) set(resource, node, current.role);
  }
  const off = new Set(lost);
  for (const { kind, operation, resource = "", node = "" } of executionOrder(actions)) {
    const role = ROLE_AFTER[operation];
    if (kind === "resource" && role !== undefined) set(resource, node, role);
    if (kind === "fence" && operation !== "on") off.add(node);
  }
  const served = new Map<string, "Started" | "Promoted">();
  for (const { resource, node, role } of instances.values()) {
    if (role === "Stopped" || off.has(node) || served.get(resource) === "Promoted") continue;
    served.set(resource, role === "Promoted" ? role : "Started");
  }
  return served;
}

/** The primitives that no longer run, or are no longer promoted. */
export function dropped(before: Served, after: Served): string[] {
  return [...before].flatMap(([id, role]) =>
    after.get(id) === role || after.get(id) === "Promoted" ? [] : id,
  );
}

/** The plan without its failing actions. The changes that need them are marked as blocked. */
export function feasiblePart(plan: Plan, failing: ReadonlyMap<number, Cause>): Plan {
  if (failing.size === 0) return plan;
  const causes = new Map(
    plan.actions.flatMap(({ id, resource, node }) =>
      failing.has(id) ? [[resource ?? node, failing.get(id)!] as const] : [],
    ),
  );
  return {
    ...plan,
    actions: plan.actions.filter(({ id }) => !failing.has(id)),
    summary: plan.summary.map((row) => {
      const cause = causes.get(row.resource ?? row.node);
      return cause === undefined ? row : { ...row, blocked: true, reason: cause.reason };
    }),
    placements: plan.placements.map((each) =>
      causes.has(each.resource) ? { ...each, next: each.current } : each,
    ),
  };
}
