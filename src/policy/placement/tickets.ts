import type { ResourceSet, TicketConstraint } from "../../model/definition/policy-definition.ts";
import { INFINITY_SCORE } from "../../model/definition/score.ts";
import type { ScoreSource } from "../../model/reports/plan.ts";
import {
  constraintResource,
  expandSet,
  ignored,
  namedMembers,
  setResources,
} from "../state/constraint-lookup.ts";
import type { FoundState, Resource } from "../state/entities.ts";
import { fenceNode } from "../state/fencing-need.ts";
import { addLocation } from "../state/nodes.ts";
import { mustGiveUp } from "../state/quorum-loss.ts";
import type { Ticket, TicketUse } from "../state/resource-config.ts";
import { parseRole, ROLE } from "../state/roles.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { block } from "../unpack/active.ts";

/**
 * Tickets: a site may run certain resources only while it holds their ticket (Pacemaker Explained,
 * "Multi-Site Clusters").
 */

function ticketOf(ws: WorkingSet, id: string): Ticket {
  let ticket = ws.tickets.get(id);
  if (!ticket) {
    ticket = { id, granted: false, standby: false, status: undefined };
    ws.tickets.set(id, ticket);
  }
  return ticket;
}

function lossPolicy(
  ws: WorkingSet,
  ticket: Ticket,
  text: string | undefined,
  promoted: boolean,
): TicketUse["lossPolicy"] {
  switch (text?.toLowerCase()) {
    case "fence":
      if (ws.options.fencingEnabled) return "fence";
      ws.notice(
        "error",
        "ticket-fence",
        `ticket ${ticket.id}: no fencing is configured, stopping instead`,
      );
      return "stop";
    case "freeze":
      return "freeze";
    case "demote":
      return "demote";
    case "stop":
      return "stop";
    default:
      return promoted ? "demote" : "stop";
  }
}

function roleMatches(found: FoundState, use: TicketUse): boolean {
  return use.role === ROLE.unknown || use.role === found.role;
}

function ticketBan({ id }: Ticket, why: string): ScoreSource {
  return { source: `ticket ${id} ${why}`, cause: { code: "TICKET", ticket: id } };
}

/** Applies the loss policy to a running primitive whose ticket is not granted. */
function applyLoss(ws: WorkingSet, resource: Resource, use: TicketUse): void {
  const { found } = resource;
  const ban = (): void =>
    addLocation(ws, resource, undefined, -INFINITY_SCORE, ticketBan(use.ticket, "lost"));
  switch (use.lossPolicy) {
    case "stop":
      ban();
      return;
    case "demote":
      if (use.role !== ROLE.promoted) ban();
      return;
    case "fence":
      if (!roleMatches(found, use)) return;
      ban();
      for (const node of found.runningOn) fenceNode(ws, node, `ticket ${use.ticket.id} was lost`);
      return;
    case "freeze":
      if (!roleMatches(found, use)) return;
      if (mustGiveUp(ws, resource)) ban();
      else block(resource);
  }
}

function applyTicket(ws: WorkingSet, resource: Resource, use: TicketUse): void {
  const { ticket } = use;
  if (ticket.granted && !ticket.standby) return;
  if (resource.children.length > 0) {
    for (const child of resource.children) applyTicket(ws, child, use);
    return;
  }
  if (!ticket.granted && resource.found.runningOn.length > 0) {
    applyLoss(ws, resource, use);
  } else if (use.role !== ROLE.promoted || use.lossPolicy === "stop") {
    const why = ticket.granted ? "in standby" : "not granted";
    addLocation(ws, resource, undefined, -INFINITY_SCORE, ticketBan(ticket, why));
  }
}

function addTicket(
  ws: WorkingSet,
  resource: Resource,
  ticket: Ticket,
  { id, role: roleText }: Pick<TicketConstraint, "id" | "role">,
  loss: string | undefined,
): void {
  const started = roleText === undefined || /^started$/i.test(roleText);
  const role = started ? ROLE.unknown : (parseRole(roleText) ?? ROLE.unknown);
  const policy = lossPolicy(ws, ticket, loss, role === ROLE.promoted);
  const use: TicketUse = { id, ticket, role, lossPolicy: policy };
  resource.constraints.tickets.push(use);
  applyTicket(ws, resource, use);
}

/** Reads one ticket constraint, which takes effect at once. */
export function unpackTicket(ws: WorkingSet, constraint: TicketConstraint): void {
  const ticket = ticketOf(ws, constraint.ticket);
  const addSet = (set: ResourceSet): void => {
    for (const resource of setResources(ws, constraint.id, set)) {
      addTicket(ws, resource, ticket, set, constraint.lossPolicy);
    }
  };
  if (constraint.sets) {
    for (const set of constraint.sets) addSet(expandSet(ws, set));
    return;
  }
  const name = constraint.resource;
  if (name === undefined) return;
  for (const id of namedMembers(ws, name) ?? [name]) {
    const resource = constraintResource(ws, id);
    if (!resource) ignored(ws, constraint.id, `there is no resource ${id}`);
    else addTicket(ws, resource, ticket, constraint, constraint.lossPolicy);
  }
}

/** Prevents promotion if the promoted role needs a ticket that is not held. */
export function banPromotionWithoutTicket(ws: WorkingSet, clone: Resource): void {
  for (const use of clone.constraints.tickets) {
    if (use.role !== ROLE.promoted || (use.ticket.granted && !use.ticket.standby)) continue;
    addLocation(ws, clone, undefined, -INFINITY_SCORE, ticketBan(use.ticket, "not held"));
  }
}
