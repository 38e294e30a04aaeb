import type { RunningOperation } from "../../model/agents/running-operation.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import { resolvedResources } from "../../model/definition/resolved-resources.ts";
import type { PlanAction } from "../../model/reports/plan.ts";
import { topOf } from "../state/resource-state.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { ROLE_TASKS, TaskOrder } from "./task-order.ts";

/** The operations whose place in the order another operation takes. */
const STANDS_FOR: Readonly<Record<string, readonly string[]>> = {
  migrate_to: ["stop", "start"],
  migrate_from: ["stop", "start"],
  reload: ["start"],
  "reload-agent": ["start"],
};

/**
 * Makes actions wait for the running operations that they are ordered after. The graph cannot express that: as in
 * Pacemaker, the engine treats a pending start or promotion as done, and most other pending operations as an
 * unknown state. Pacemaker does not plan during a transition, but a DC of paceline does.
 */
export function afterRunning(
  ws: WorkingSet,
  actions: readonly PlanAction[],
  running: readonly RunningOperation[],
): readonly PlanAction[] {
  const awaited = running.filter(
    (each) => each.operation !== "monitor" || workAfterMonitor(ws, each).length > 0,
  );
  if (awaited.length === 0 || actions.length === 0) return actions;
  const order = new TaskOrder(ws.orderings);
  const keysByWork = new Map<string, string[]>();
  for (const operation of awaited) {
    const isMonitor = operation.operation === "monitor";
    const after = isMonitor ? workAfterMonitor(ws, operation) : workAfter(order, operation);
    for (const work of new Set(after)) {
      if (!keysByWork.has(work)) keysByWork.set(work, []);
      keysByWork.get(work)!.push(operation.key);
    }
  }
  return actions.map((action) => {
    const keys = workOf(action).flatMap((work) => keysByWork.get(work) ?? []);
    return keys.length === 0 ? action : { ...action, awaits: [...new Set(keys)] };
  });
}

function workAfterMonitor(ws: WorkingSet, { resource, node }: RunningOperation): string[] {
  const id = resourceIdOf(resource);
  const tops = (ws.byBaseId.get(id) ?? []).map(topOf);
  // The probe of a removed resource could find its successor, which would then be stopped under the old name.
  if (tops.every(({ found }) => found.orphan)) return [`* start ${node}`];
  // The copy that ran before an edit made it promotable has the data, but gets its score only from this monitor.
  const isUnscored =
    tops.some(({ cloneConfig }) => cloneConfig.isPromotable) &&
    ws.nodeByName.get(node)?.attributes.has(`master-${resource}`) === false;
  return isUnscored && wasPlain(ws, id) ? [`${id} promote *`] : [];
}

/** Whether the resource existed before the last edit, and was not promotable. */
function wasPlain({ definition }: WorkingSet, id: string): boolean {
  const [previous] = definition.earlier?.() ?? [];
  return (
    previous !== undefined && resolvedResources(previous.policy).get(id)?.isPromotable === false
  );
}

/** Work is named `RESOURCE TASK NODE`, where `*` matches any resource, task or node. */
function workOf(action: PlanAction): string[] {
  const { kind, operation, notify, node, resource = "", recordedAs = resource } = action;
  if (operation === "do_shutdown") return [`* shutdown ${node}`];
  if (kind !== "resource") return [];
  const id = resourceIdOf(resource);
  const tasks = STANDS_FOR[operation] ?? [notify?.replace(/^pre-/, "") ?? operation];
  return [
    `${recordedAs} * ${node}`,
    ...tasks.flatMap((task) => [`${id} ${task} *`, `${id} ${task} ${node}`, `* ${task} ${node}`]),
  ];
}

function workAfter(order: TaskOrder, running: RunningOperation): string[] {
  const { resource, operation, notify, node, isInherited } = running;
  const id = resourceIdOf(resource);
  const work = tasksOf(running)
    .flatMap((task) => order.after(id, task))
    .map(({ primitive, task, isLocal }) => `${primitive} ${task} ${isLocal ? node : "*"}`);
  if (notify?.startsWith("pre-")) work.push(`${id} ${notify.slice("pre-".length)} *`);
  // The runner applies the remaining rules to the operations that it has ordered itself.
  if (!isInherited) return work;
  if (operation.startsWith("migrate")) work.push(`${id} stop *`);
  return [...work, `${resource} * ${node}`, `* shutdown ${node}`];
}

function tasksOf({ operation, notify }: RunningOperation): readonly string[] {
  if (notify !== undefined) return notify.startsWith("post-") ? [notify.slice("post-".length)] : [];
  // These hide from the engine that the resource is active, so the plan may lack its stop.
  if (operation === "demote") return ["demote", "stop"];
  if (operation.startsWith("reload")) return ROLE_TASKS;
  return STANDS_FOR[operation] ?? [operation];
}
