import type { Plan, PlanAction } from "./plan.ts";

/** An action of one resource, and what it waits for. */
export interface ActionWait {
  readonly operation: string;
  readonly intervalMs: number;
  readonly resource: string;
  readonly node?: string;
  readonly reason?: string;
  /** Its prerequisites, with pseudo-actions resolved: "stop of db:0 on node2". */
  readonly waitsFor: readonly string[];
  /** `waitsFor` as structured data; absent from an older DC. */
  readonly awaits?: readonly AwaitedAction[];
}

export interface AwaitedAction {
  readonly kind: "probe" | "fencing" | "other";
  readonly operation: string;
  readonly resource?: string;
  readonly node?: string;
}

/** Lists the planned actions of the selected resources in order, with their prerequisites. */
export function actionWaits(plan: Plan, isMeant: (resource: string) => boolean): ActionWait[] {
  const byId = new Map(plan.actions.map((action) => [action.id, action]));
  const found: ActionWait[] = [];
  for (const action of plan.actions) {
    const { resource, operation, intervalMs, node, reason } = action;
    if (resource === undefined || action.kind === "pseudo" || !isMeant(resource)) continue;
    const awaits = realBefore(action, byId).map(awaited);
    found.push({
      operation,
      intervalMs,
      resource,
      ...(node === undefined ? {} : { node }),
      ...(reason === undefined ? {} : { reason }),
      waitsFor: awaits.map(awaitedWords),
      awaits,
    });
  }
  return found;
}

/** Lists the resources on a node whose actions wait for fencing, with the fencing targets. */
export function fencingBefore(
  plan: Plan,
  node: string,
): { readonly resource: string; readonly targets: readonly string[] }[] {
  const byId = new Map(plan.actions.map((action) => [action.id, action]));
  return plan.actions.flatMap((action) => {
    const { kind, resource, node: where } = action;
    if (kind !== "resource" || resource === undefined || where !== node) return [];
    const before = [...allBefore(action, byId)].filter((each) => each.kind === "fence");
    const targets = before.flatMap((fencing) => fencing.node ?? []);
    return targets.length === 0 ? [] : [{ resource, targets }];
  });
}

function allBefore(
  action: PlanAction,
  byId: ReadonlyMap<number, PlanAction>,
): ReadonlySet<PlanAction> {
  const found = new Set<PlanAction>();
  const ids = [...action.after];
  for (let id = ids.pop(); id !== undefined; id = ids.pop()) {
    const before = byId.get(id);
    if (before === undefined || found.has(before)) continue;
    found.add(before);
    ids.push(...before.after);
  }
  return found;
}

function realBefore(action: PlanAction, byId: ReadonlyMap<number, PlanAction>): PlanAction[] {
  const seen = new Set<number>();
  const found: PlanAction[] = [];
  const ids = [...action.after];
  for (let id = ids.pop(); id !== undefined; id = ids.pop()) {
    const before = byId.get(id);
    if (before === undefined || seen.has(id)) continue;
    seen.add(id);
    if (before.kind === "pseudo") ids.push(...before.after);
    else found.push(before);
  }
  return found.sort((a, b) => a.id - b.id);
}

function awaited({ operation, intervalMs, resource, node, kind }: PlanAction): AwaitedAction {
  const isProbe = operation === "monitor" && intervalMs === 0;
  return {
    kind: kind === "fence" ? "fencing" : isProbe ? "probe" : "other",
    operation,
    ...(resource === undefined ? {} : { resource }),
    ...(node === undefined ? {} : { node }),
  };
}

/** An action that others wait for: "stop of db:0 on node2". */
export function awaitedWords({ kind, operation, resource, node }: AwaitedAction): string {
  if (kind === "fencing") return `fencing (${operation}) of ${node}`;
  return [
    kind === "probe" ? kind : operation,
    resource === undefined ? "" : `of ${resource}`,
    node === undefined ? "" : `on ${node}`,
  ]
    .filter((word) => word !== "")
    .join(" ");
}
