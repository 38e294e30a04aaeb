import type { SummaryRow } from "../../model/reports/plan.ts";
import { ACT } from "../state/action-flags.ts";
import { actionsInSlot } from "../state/action-index.ts";
import type { Action, Node, Resource, ResourceActions } from "../state/entities.ts";
import { currentNode } from "../state/resource-state.ts";
import { ROLE, type RoleRank, roleName } from "../state/roles.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { obstacleOf } from "./action-reasons.ts";

/** Summarizes a plan for display, with one row per resource that changes. */

/** The newest action in a slot, on a node or on none yet. */
function actionOn(
  actions: ResourceActions,
  slot: string,
  node: Node | undefined,
): Action | undefined {
  const all = actionsInSlot(actions, slot);
  if (!node) return all[0];
  return all.find((action) => action.node === node || action.node === undefined);
}

function required(action: Action | undefined): boolean {
  return action !== undefined && !action.is(ACT.optional);
}

function unrunnable(action: Action | undefined): boolean {
  return action !== undefined && !action.is(ACT.runnable);
}

/** The facts that one resource's row is made from. */
interface Facts {
  readonly resource: Resource;
  readonly role: RoleRank;
  readonly current: Node | undefined;
  readonly next: Node | undefined;
  readonly start: Action | undefined;
  readonly stop: Action | undefined;
  readonly promote: Action | undefined;
  readonly demote: Action | undefined;
  readonly moving: boolean;
}

function row(
  facts: Facts,
  action: string,
  because: Action | undefined,
  source: Action | undefined = because,
): SummaryRow {
  const { resource, role, current: from, next: to } = facts;
  const reason = source?.reason ?? (unrunnable(because) ? obstacleOf(because!) : undefined);
  const one = from && to ? undefined : (from ?? to);
  return {
    action,
    resource: resource.id,
    ...(one ? { node: one.name } : {}),
    ...(from ? { from: from.name } : {}),
    ...(to ? { to: to.name } : {}),
    fromRole: roleName(role),
    toRole: roleName(resource.assignment.nextRole),
    ...(reason === undefined ? {} : { reason }),
    ...(unrunnable(because) ? { blocked: true } : {}),
  };
}

function sameRole(facts: Facts): SummaryRow | undefined {
  const { resource, next, start, stop, promote, demote, moving } = facts;
  const ending = { ...facts, next: undefined };
  const migrate = actionOn(resource.actions, "migrate_from_0", next);
  if (migrate?.is(ACT.runnable)) return row(facts, "migrate", start);
  if (resource.actions.reload) return row(facts, "reload", start);
  if (!start || start.is(ACT.optional)) {
    if (required(demote) && required(promote)) return row(facts, "re-promote", promote, demote);
    return undefined;
  }
  if (!start.is(ACT.runnable)) {
    const source = start.reason === undefined ? stop : start;
    return row(ending, "stop", stop, source);
  }
  if (moving) {
    return row(facts, resource.found.failed ? "recover" : "move", stop);
  }
  if (resource.found.failed) return row(ending, "recover", stop);
  return row(facts, "restart", start);
}

function stops(facts: Facts): SummaryRow[] {
  const { resource, start } = facts;
  return resource.found.runningOn.map((node) => {
    const stop = actionOn(resource.actions, "stop_0", node);
    const source = stop?.reason === undefined ? start : stop;
    return row({ ...facts, current: node, next: undefined }, "stop", stop, source);
  });
}

function otherRole(facts: Facts): SummaryRow[] {
  const { resource, role, current, next, start, stop, promote, demote, moving } = facts;
  if (stop && (resource.assignment.nextRole === ROLE.stopped || unrunnable(start)))
    return stops(facts);
  // A container that appears stopped may be restarted because of a failure inside it.
  const known = current ? facts : { ...facts, role: resource.assignment.nextRole, current: next };
  if (stop && resource.found.failed && resource.found.stopIfFailed) {
    return [row(known, "recover", stop, start)];
  }
  if (moving) return [row(facts, "move", stop)];
  if (resource.actions.reload) return [row(facts, "reload", start)];
  if (required(stop)) return [row(known, "restart", start)];
  if (role === ROLE.promoted) return [row(facts, "demote", demote)];
  if (resource.assignment.nextRole === ROLE.promoted) return [row(facts, "promote", promote)];
  if (role <= ROLE.stopped && resource.assignment.nextRole > ROLE.stopped) {
    return [row(facts, "start", start)];
  }
  return [];
}

function primitiveRows(resource: Resource): SummaryRow[] {
  const { actions, found } = resource;
  const next = resource.assignment.node;
  const current = currentNode(resource);
  if (!current && found.orphan) return [];
  if (!resource.managed || (!current && !next)) return [];
  const role = current && found.role === ROLE.stopped ? ROLE.started : found.role;
  const start = actionOn(actions, "start_0", next);
  const startNode = start?.is(ACT.runnable) ? current : undefined;
  let stop = actionOn(actions, "stop_0", startNode);
  if (!stop && actions.stopUnexpected) stop = actionOn(actions, "stop_0", undefined);
  const facts: Facts = {
    resource,
    role,
    current,
    next,
    start,
    stop,
    promote: actionOn(actions, "promote_0", next),
    demote: actionOn(actions, "demote_0", next),
    moving: current !== undefined && next !== undefined && current !== next,
  };
  if (role !== resource.assignment.nextRole) return otherRole(facts);
  const same = sameRole(facts);
  return same ? [same] : [];
}

/** The stops that `shown` omits for a resource that is active more than once, such as a former clone. */
function furtherStops(resource: Resource, shown: readonly SummaryRow[]): SummaryRow[] {
  if (resource.found.runningOn.length < 2 || !resource.managed) return [];
  return resource.found.runningOn.flatMap((node) => {
    const stop = actionOn(resource.actions, "stop_0", node);
    if (!required(stop) || shown.some(({ from }) => from === node.name)) return [];
    return {
      action: "stop",
      resource: resource.id,
      node: node.name,
      from: node.name,
      fromRole: "Started",
      toRole: "Stopped",
      reason: "it is active more than once",
      ...(unrunnable(stop) && { blocked: true }),
    };
  });
}

/** Under `stop_unexpected`, the start of the copy that stays is only a pseudo-action. */
function withRetainedCopy({ actions, assignment, found }: Resource, shown: SummaryRow): SummaryRow {
  const { node } = assignment;
  const stays = actions.stopUnexpected && node !== undefined && found.runningOn.includes(node);
  const isRestart = shown.action === "restart" || shown.action === "move";
  if (!stays || !isRestart || shown.fromRole !== shown.toRole) return shown;
  const { reason: _, blocked: __, ...rest } = shown;
  return { ...rest, action: "keep", from: node.name, to: node.name };
}

function collectRows(ws: WorkingSet, resource: Resource, rows: SummaryRow[]): void {
  if (resource.variant === "primitive") {
    const shown = primitiveRows(resource);
    if (ws.definition.earlier === undefined) rows.push(...shown);
    else {
      // Pacemaker's summary names only one of the nodes, and shows a copy that stays as restarted.
      const own = shown.map((each) => withRetainedCopy(resource, each));
      rows.push(...furtherStops(resource, own), ...own);
    }
  }
  for (const child of resource.children) collectRows(ws, child, rows);
}

/** One row per fencing, then one per resource that changes. */
export function createSummary(ws: WorkingSet): SummaryRow[] {
  const rows: SummaryRow[] = [];
  for (const action of ws.actions) {
    if (action.task !== "stonith" || action.is(ACT.optional) || !action.node) continue;
    rows.push({
      action: "fence",
      node: action.node.name,
      method: action.fenceOperation ?? "reboot",
      ...(action.reason === undefined ? {} : { reason: action.reason }),
    });
  }
  for (const resource of ws.resources) collectRows(ws, resource, rows);
  return rows;
}
