import type { BlockedReason } from "../../model/reports/plan.ts";
import { blockedWords } from "../../model/text/status-words.ts";
import type { Resource } from "../state/entities.ts";
import { primitivesOf } from "../state/resource-state.ts";
import type { WorkingSet } from "../state/working-set.ts";

/** Adds a notice for every blocked resource. No plan acts on it until an operator intervenes. */
export function noteBlocked(ws: WorkingSet): void {
  for (const top of ws.resources) {
    for (const resource of primitivesOf(top)) {
      if (!resource.blocked) continue;
      const blocked = whyBlocked(resource);
      const message = `${resource.id} is blocked: ${blockedWords(blocked)}`;
      const level = blocked.code === "LEFT_ACTIVE" ? "warn" : "error";
      ws.notice(level, "blocked", message, { resource: resource.id, blocked });
    }
  }
}

function whyBlocked(resource: Resource): BlockedReason {
  if (resource.leftOn !== undefined) return { code: "LEFT_ACTIVE", node: resource.leftOn.name };
  if (resource.awaitsStop !== undefined) return { code: "AWAITS_STOP", ...resource.awaitsStop };
  const nodes = resource.found.runningOn.map((node) => node.name);
  if (resource.found.failed) return { code: "FAILED", nodes };
  if (nodes.length > 1) return { code: "ACTIVE_TWICE", nodes };
  for (let up: Resource | undefined = resource; up !== undefined; up = up.parent) {
    const frozen = up.constraints.tickets.find(
      (use) => use.lossPolicy === "freeze" && !use.ticket.granted,
    );
    if (frozen) return { code: "TICKET_FROZEN", ticket: frozen.ticket.id };
  }
  return { code: "WAITS_FOR_OPERATOR" };
}
