import { note } from "../../core/note.ts";
import type { Instant, Millis } from "../../core/units.ts";
import type { CalmInput } from "../contracts/machine-inputs.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { handOver } from "../fencing/dc-handover.ts";
import type { Coordinator } from "../planning/coordinator.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import type { LeaveSequence } from "./leave-sequence.ts";

/**
 * With two voters the DC has the advantage in a split, so the role is not moved off the active
 * node.
 */
const VOTERS_FROM = 3;

/** The idle time after which all nodes have the view that the successor will rely on. */
const CALM_INTERVALS = 10;
const CALM_FLOOR_MS: Millis = 100;

/**
 * A DC that runs resources transfers its role to an idle voter, preferably a witness. The loss of
 * an active node then needs no election before recovery. If all voters run resources, the role
 * stays.
 */
export class DcChoice {
  #dueAt: Instant | undefined;

  nextDeadline(): Instant | undefined {
    return this.#dueAt;
  }

  /** Returns true once the cluster has been idle for long enough. */
  step({ now, definition }: NodeFacts, { kind }: CalmInput): boolean {
    if (kind === "settled") {
      const { advertIntervalMs } = definition.messaging;
      this.#dueAt = now + Math.max(CALM_FLOOR_MS, CALM_INTERVALS * advertIntervalMs);
      return false;
    }
    if (this.#dueAt === undefined || now < this.#dueAt) return false;
    this.#dueAt = undefined;
    return true;
  }
}

export function transferToIdleNode(
  node: ThisNode,
  distrusted: ReadonlyMap<string, unknown>,
  leave: LeaveSequence,
  coordinator: Coordinator,
): void {
  const { plan } = coordinator;
  const voters = node.definition.nodes.filter(({ votes }) => votes > 0);
  if (plan === undefined || voters.length < VOTERS_FROM || leave.active) return;
  const busy = new Set(plan.placements.flatMap(({ next }) => next.nodes));
  if (!busy.has(node.self)) return;
  const to = voters
    .filter(({ name }) => !busy.has(name) && isFit(distrusted, coordinator.status, name))
    .sort((a, b) => rank(a) - rank(b) || (a.name < b.name ? -1 : 1))[0]?.name;
  if (to === undefined) return;
  const message = `${node.self} transfers the DC role to ${to}, which runs nothing`;
  node.out.push(note("info", "dc-transfer", message, { to }));
  handOver(node, to);
}

function rank({ role }: { readonly role: string }): number {
  return role === "witness" ? 0 : 1;
}

function isFit(
  distrusted: ReadonlyMap<string, unknown>,
  status: CollectedStatus,
  name: string,
): boolean {
  return status.isMember(name) && !status.isLeaving(name) && !distrusted.has(name);
}
