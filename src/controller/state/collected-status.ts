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
import type { PlanAction } from "../../model/reports/plan.ts";
import type { InFlightAction, RunnerInput } from "../../transition/transition-events.ts";
import type { CoordinatorContext } from "../contracts/coordinator-ports.ts";
import { applyDelta, type StatusDelta } from "../contracts/status-delta.ts";

/** The tickets as the policy engine takes them: its times are in seconds. */
export function ticketsOf(tickets: readonly TicketRecord[]): TicketStatus[] {
  return tickets.map(({ id, granted, standby, lastGranted }) => ({
    id,
    granted,
    standby,
    ...(lastGranted === undefined ? {} : { lastGranted: Math.floor(lastGranted / 1000) }),
  }));
}

/** Nodes that one definition has and the other one has not. */
export function newNodes(next: PolicyDefinition, before: PolicyDefinition): string[] {
  const known = new Set(before.nodes.map((node) => node.name));
  return next.nodes.map((node) => node.name).filter((name) => !known.has(name));
}

type Failure = Extract<RunnerInput, { kind: "done" }>;

/** How a node that is not in the view went away. */
export type Departure = "lost" | "left" | "fenced";

/**
 * What the coordinator knows of every node. A node owns its own status; the coordinator keeps what
 * it was last told. The status of a lost node is kept, because it says what may still run there.
 */
export class CollectedStatus {
  readonly #statuses = new Map<string, LocalStatus>();
  readonly #members = new Map<string, number>();
  readonly #departures = new Map<string, Departure>();
  /** The incarnations that said goodbye, where no later one has been a member since. */
  readonly #goodbyes = new Map<string, number>();
  readonly #leaving = new Set<string>();
  readonly #stays = new Map<string, readonly LeftActive[]>();
  readonly #released = new Set<string>();
  /** Keys of what each node had been ordered and not answered when it was asked for its status. */
  readonly #asked = new Map<string, { readonly keys: readonly string[]; readonly at: Instant }>();

  /**
   * The view: node to incarnation. What was known of a node that comes (back) is forgotten: while
   * it was away it may have stopped or started anything, though it be the same incarnation.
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

  /** Tells how a node went: one that left or was fenced runs nothing that its status tells of. */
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
   * It was a member again after that incarnation, though not here: that it left holds no more. A goodbye of
   * a later incarnation does.
   */
  endLeave(node: string, incarnation: number): void {
    if ((this.#goodbyes.get(node) ?? 0) > incarnation) return;
    this.#goodbyes.delete(node);
    if (this.#departures.get(node) === "left") this.setDeparture(node, "lost");
  }

  /** A member reports what will keep running there after it has left. */
  setStays(node: string, active: readonly LeftActive[]): void {
    if (this.#members.has(node)) this.#stays.set(node, active);
  }

  stays(node: string): readonly LeftActive[] {
    return this.#stays.get(node) ?? [];
  }

  /** The incarnation in which a node said goodbye; undefined: it has not, or is a member again. */
  goodbye(node: string): number | undefined {
    return this.#goodbyes.get(node);
  }

  departure(node: string): Departure | undefined {
    return this.#departures.get(node);
  }

  /** True: that is news. */
  setLeaving(node: string): boolean {
    if (!this.#members.has(node) || this.#leaving.has(node)) return false;
    this.#leaving.add(node);
    return true;
  }

  /** The node was told that nothing is left on it and that it may go. */
  setReleased(node: string): void {
    this.#released.add(node);
  }

  isReleased(node: string): boolean {
    return this.#released.has(node);
  }

  isLeaving(node: string): boolean {
    return this.#leaving.has(node);
  }

  /** The node is asked for its status. Of several questions without an answer the first counts. */
  asked(now: Instant, node: string, inFlight: readonly InFlightAction[]): void {
    this.#asked.set(node, { keys: this.#asked.get(node)?.keys ?? keysOn(node, inFlight), at: now });
  }

  /** Whether a question, later than `since`, has no answer yet. */
  isAsked(node: string, since: Instant): boolean {
    return (this.#asked.get(node)?.at ?? since) > since;
  }

  /**
   * Orders to a node whose answers it gave to somebody else, or to nobody: it was asked after they were
   * given, and now neither has answered them nor knows of them.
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

  /** The action with the timeout that its agent asks for, where nothing else is said. */
  timed(action: PlanAction): PlanAction {
    const { agent, operation, isTimeoutDefault, node = "", timeoutMs } = action;
    if (agent === undefined || isTimeoutDefault !== true) return action;
    const wanted = timeoutOf(this.#statuses.get(node)?.timeouts, agent, operation) ?? 0;
    return wanted > timeoutMs ? { ...action, timeoutMs: wanted } : action;
  }

  /** Takes a full status; false if it is of another incarnation or older than what is known. */
  accept(status: LocalStatus): boolean {
    if (this.#members.get(status.node) !== status.incarnation) return false;
    const known = this.#statuses.get(status.node);
    if (known !== undefined && known.revision > status.revision) return false;
    this.#statuses.set(status.node, status);
    return true;
  }

  /** Takes a change; false if it does not follow on what is known, and all must be asked for. */
  acceptDelta(delta: StatusDelta): boolean {
    const known = this.#statuses.get(delta.node);
    const next = known === undefined ? undefined : applyDelta(known, delta);
    if (next === undefined) return false;
    this.#statuses.set(delta.node, next);
    return true;
  }

  /** What is known of a node is void: it is missing until it reports anew. */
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
    /** Would be new in the definition: they have run nothing. */
    readonly newcomers?: readonly string[];
    /** What is known of a node beside what it tells of itself. */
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
      attributes: new Map(Object.entries({ ...status?.attributes, ...more })),
      history: status?.history ?? [],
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
    // A node that was never seen has no status at all: whether it is fenced is startup-fencing's say.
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

/** Marks alone change nothing, and a node that was told that it may go needs no second word. */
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
