import type { Instant } from "../../core/units.ts";
import { timeoutOf } from "../../lrm/advertised-timeouts.ts";
import type { LocalStatus } from "../../model/agents/operation.ts";
import type { Cib, TicketRecord } from "../../model/cluster/cib.ts";
import type {
  ClusterStatus,
  LeftActive,
  NodeStatus,
  TicketStatus,
} from "../../model/cluster/cluster-status.ts";
import type { PolicyDefinition } from "../../model/definition/policy-definition.ts";
import type { Hold } from "../../model/reports/hold-catalogue.ts";
import type { PlanAction } from "../../model/reports/plan.ts";
import type { InFlightAction, RunnerInput } from "../../transition/transition-events.ts";
import type { CoordinatorContext } from "../contracts/coordinator-ports.ts";
import { applyDelta, type StatusDelta } from "../contracts/status-delta.ts";
import { HeldAttributes } from "./held-attributes.ts";

/** Converts tickets for the policy engine, which counts time in seconds. */
export function ticketsOf(tickets: readonly TicketRecord[]): TicketStatus[] {
  return tickets.map(({ id, granted, standby, lastGranted }) => ({
    id,
    granted,
    standby,
    ...(lastGranted === undefined ? {} : { lastGranted: Math.floor(lastGranted / 1000) }),
  }));
}

/** The nodes that are in `next` but not in `before`. */
export function newNodes(next: PolicyDefinition, before: PolicyDefinition): string[] {
  const known = new Set(before.nodes.map((node) => node.name));
  return next.nodes.map((node) => node.name).filter((name) => !known.has(name));
}

type Failure = Extract<RunnerInput, { kind: "done" }>;

/** How a node that is not in the view went away. */
export type Departure = "lost" | "left" | "fenced";

/**
 * The coordinator's copy of the status that each node last reported. The status of a lost node is
 * kept, because it shows which resources may still run there.
 */
export class CollectedStatus {
  readonly held = new HeldAttributes();
  readonly #statuses = new Map<string, LocalStatus>();
  readonly #members = new Map<string, number>();
  readonly #departures = new Map<string, Departure>();
  /** The incarnations that said goodbye, where no later one has been a member since. */
  readonly #goodbyes = new Map<string, number>();
  readonly #leaving = new Set<string>();
  readonly #stays = new Map<string, readonly LeftActive[]>();
  readonly #released = new Set<string>();
  readonly #holds = new Map<string, readonly Hold[]>();
  /** The keys of each node's unanswered orders at the time its status was requested. */
  readonly #asked = new Map<string, { readonly keys: readonly string[]; readonly at: Instant }>();

  /**
   * Sets the members and their incarnations. The status of a joining node is discarded even if it
   * did not restart, because it may have started or stopped resources while it was away.
   */
  setMembers(members: ReadonlyMap<string, number>): void {
    for (const [name, incarnation] of members) {
      if (this.#members.get(name) === incarnation) continue;
      this.#statuses.delete(name);
      this.#released.delete(name);
      this.#stays.delete(name);
    }
    for (const name of this.#members.keys()) {
      if (!members.has(name) && !this.#departures.has(name)) this.#departures.set(name, "lost");
    }
    this.#members.clear();
    for (const [name, incarnation] of members) {
      this.#members.set(name, incarnation);
      this.#departures.delete(name);
      this.#goodbyes.delete(name);
    }
    for (const name of this.#leaving) {
      if (!members.has(name)) this.#leaving.delete(name);
    }
  }

  /** Records how a node departed. Its status is discarded if it left or was fenced. */
  setDeparture(node: string, how: Departure): void {
    if (this.#members.has(node)) return;
    this.#departures.set(node, how);
    if (how !== "lost") this.#statuses.delete(node);
  }

  /** A member of that incarnation has said goodbye. */
  setGoodbye(node: string, incarnation: number): void {
    if (this.#members.has(node)) return;
    this.#goodbyes.set(node, incarnation);
    this.setDeparture(node, "left");
  }

  /**
   * Cancels the leave of an incarnation, because the node has since rejoined elsewhere. The goodbye
   * of a later incarnation remains valid.
   */
  endLeave(node: string, incarnation: number): void {
    if ((this.#goodbyes.get(node) ?? 0) > incarnation) return;
    this.#goodbyes.delete(node);
    if (this.#departures.get(node) === "left") this.setDeparture(node, "lost");
  }

  /** A member reports the holds that delay its orders. They are valid until its next full status. */
  setHolds(node: string, holds: readonly Hold[]): void {
    this.#holds.set(node, holds);
  }

  /** The holds that delay orders on the members. */
  holds(): Hold[] {
    return [...this.#holds].flatMap(([node, holds]) =>
      this.#members.has(node) && this.#statuses.has(node) ? holds : [],
    );
  }

  /** A member reports what will keep running there after it has left. */
  setStays(node: string, active: readonly LeftActive[]): void {
    if (this.#members.has(node)) this.#stays.set(node, active);
  }

  stays(node: string): readonly LeftActive[] {
    return this.#stays.get(node) ?? [];
  }

  /** The incarnation in which a node said goodbye; undefined if it has not, or is a member again. */
  goodbye(node: string): number | undefined {
    return this.#goodbyes.get(node);
  }

  departure(node: string): Departure | undefined {
    return this.#departures.get(node);
  }

  /** Returns true if the member was not already leaving. */
  setLeaving(node: string): boolean {
    if (!this.#members.has(node) || this.#leaving.has(node)) return false;
    this.#leaving.add(node);
    return true;
  }

  /** Records that the node has been allowed to leave. */
  setReleased(node: string): void {
    this.#released.add(node);
  }

  isReleased(node: string): boolean {
    return this.#released.has(node);
  }

  isLeaving(node: string): boolean {
    return this.#leaving.has(node);
  }

  /** Records a status request. Repeated requests keep the order keys of the first. */
  asked(now: Instant, node: string, inFlight: readonly InFlightAction[]): void {
    this.#asked.set(node, { keys: this.#asked.get(node)?.keys ?? keysOn(node, inFlight), at: now });
  }

  /** Whether a status request made after `since` is unanswered. */
  isAsked(node: string, since: Instant): boolean {
    return (this.#asked.get(node)?.at ?? since) > since;
  }

  /**
   * Returns failures for orders whose answers were lost: they predate the status request, are still
   * unanswered, and are not in flight according to the status.
   */
  lostAnswers(status: LocalStatus, inFlight: readonly InFlightAction[]): Failure[] {
    const { node } = status;
    const asked = this.#asked.get(node)?.keys ?? [];
    this.#asked.delete(node);
    const open = keysOn(node, inFlight).filter((key) => !status.inFlight.includes(key));
    const lost = asked.filter((key) => open.includes(key));
    const detail = "its answer was lost";
    return lost.map((key) => ({ kind: "done", key, node, ok: false, detail }));
  }

  /** Extends a default timeout to the one that the agent's metadata recommends. */
  timed(action: PlanAction): PlanAction {
    const { agent, operation, isTimeoutDefault, node = "", timeoutMs } = action;
    if (agent === undefined || isTimeoutDefault !== true) return action;
    const wanted = timeoutOf(this.#statuses.get(node)?.timeouts, agent, operation) ?? 0;
    return wanted > timeoutMs ? { ...action, timeoutMs: wanted } : action;
  }

  /** Stores a full status. Returns false if it is outdated or from another incarnation. */
  accept(status: LocalStatus): boolean {
    if (this.#members.get(status.node) !== status.incarnation) return false;
    const known = this.#statuses.get(status.node);
    if (known !== undefined && known.revision > status.revision) return false;
    this.#statuses.set(status.node, status);
    this.held.forget(status.node);
    this.#holds.delete(status.node);
    return true;
  }

  /** Applies a delta. Returns false if it does not fit, in which case the full status is needed. */
  acceptDelta(now: Instant, delta: StatusDelta): boolean {
    const known = this.#statuses.get(delta.node);
    const next = known === undefined ? undefined : applyDelta(known, delta);
    if (known === undefined || next === undefined) return false;
    this.held.changed(now, delta.node, Object.keys(delta.attributes), known.attributes);
    this.#statuses.set(delta.node, next);
    return true;
  }

  /** Discards a node's status until the node reports again. */
  forget(node: string): void {
    this.#statuses.delete(node);
  }

  get(node: string): LocalStatus | undefined {
    return this.#statuses.get(node);
  }

  isMember(node: string): boolean {
    return this.#members.has(node);
  }

  memberNames(): string[] {
    return [...this.#members.keys()].sort();
  }

  /** Members whose status of this incarnation has not arrived. Planning waits for them. */
  missing(): string[] {
    return this.memberNames().filter((name) => !this.#statuses.has(name));
  }

  forgetAll(): void {
    this.#asked.clear();
    this.#released.clear();
    this.#statuses.clear();
  }

  /** The input of the policy engine. */
  toClusterStatus(options: {
    readonly nodes: readonly string[];
    readonly quorate: boolean;
    readonly coordinator: string;
    readonly tickets: readonly TicketStatus[];
    /** Nodes that a proposed definition adds. They have never run anything. */
    readonly newcomers?: readonly string[];
    /** Facts about a node that are not in its own status. */
    readonly beside?: Pick<CoordinatorContext, "attributes" | "leftActive">;
  }): ClusterStatus {
    const nodes: NodeStatus[] = [];
    for (const name of options.nodes) {
      const isNew = options.newcomers?.includes(name) === true;
      const node = this.#nodeStatus(name, options.beside?.attributes?.(name) ?? {}, isNew);
      if (node === undefined) continue;
      const isAway = ["left", "lost"].includes(this.#departures.get(name) ?? "");
      const leftActive = isAway ? (options.beside?.leftActive?.(name) ?? []) : [];
      nodes.push(leftActive.length === 0 ? node : { ...node, leftActive });
    }
    return {
      quorate: options.quorate,
      dcNode: options.coordinator,
      nodes,
      tickets: options.tickets,
    };
  }

  #nodeStatus(
    name: string,
    more: Readonly<Record<string, string>>,
    isNew: boolean,
  ): NodeStatus | undefined {
    const status = this.#statuses.get(name);
    const facts = {
      attributes: this.held.forPlanner(name, { ...status?.attributes, ...more }),
      history: status?.history ?? [],
      ...(status?.unprobed && { unprobed: status.unprobed }),
    };
    if (this.#members.has(name)) {
      const joined = status !== undefined;
      return {
        name,
        member: true,
        daemonOnline: true,
        join: joined ? "member" : "pending",
        expected: "member",
        ...facts,
        attributes: this.#leaving.has(name)
          ? facts.attributes.set("shutdown", "1")
          : facts.attributes,
      };
    }
    const departure = this.#departures.get(name) ?? (isNew ? "left" : undefined);
    // A node that was never seen has no status; startup-fencing decides whether it is fenced.
    if (departure === undefined) return undefined;
    return {
      name,
      member: false,
      daemonOnline: false,
      join: "down",
      expected: departure === "lost" ? "member" : "down",
      ...facts,
    };
  }
}

/** Whether an action has an effect. Pseudo-actions and a repeated permission to leave have none. */
export function isEffective(action: PlanAction, status: CollectedStatus): boolean {
  if (action.kind === "pseudo") return false;
  return !(action.operation === "do_shutdown" && status.isReleased(action.node ?? ""));
}

function keysOn(node: string, inFlight: readonly InFlightAction[]): string[] {
  const there = ({ action }: InFlightAction) => action.kind !== "fence" && action.node === node;
  return inFlight.filter(there).map(({ key }) => key);
}

/** Every ticket that a constraint needs, or that was once granted, by name. */
export function ticketsKnown(cib: Cib, policy: PolicyDefinition): TicketRecord[] {
  const tickets = new Map<string, TicketRecord>();
  for (const each of policy.constraints) {
    if (each.kind !== "ticket") continue;
    tickets.set(each.ticket, { id: each.ticket, granted: false, standby: false });
  }
  for (const ticket of cib.tickets) tickets.set(ticket.id, ticket);
  return [...tickets.values()].sort((a, b) => (a.id < b.id ? -1 : 1));
}
