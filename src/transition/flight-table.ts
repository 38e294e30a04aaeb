import type { Instant } from "../core/units.ts";
import type { PlanAction } from "../model/plan.ts";
import { isLight, LIGHT_PER_HEAVY, laneOf } from "./light-action.ts";
import type { InFlightAction, TransitionLimits } from "./transition-events.ts";

/** One action that was handed out: what the table keeps of it. */
export interface Flight {
  readonly key: string;
  readonly action: PlanAction;
  readonly since: Instant;
  readonly deadline: Instant;
  /** Id in the current graph; undefined once its transition was superseded and nobody took it over. */
  graphId: number | undefined;
  /** See InFlightAction. */
  readonly migrationTarget?: string | undefined;
}

/** Of so many light actions a node gets a batch at a time: to wake it for each costs more than the action. */
const MANY = 128;
const BATCH = 12;

/** No bounds at all. */
export const UNLIMITED: TransitionLimits = { batchLimit: 0, nodeLimit: 0, migrationLimit: 0 };

/**
 * All that was handed out and is not answered, of this transition and of superseded ones: an
 * operation does not go away because the plan did.
 */
export class FlightTable {
  readonly #flights = new Map<string, Flight>();
  /** But for fencing. */
  readonly #byLane = new Groups();
  readonly #bySubject = new Groups();

  get(key: string): Flight | undefined {
    return this.#flights.get(key);
  }

  add(flight: Flight): void {
    this.remove(flight.key);
    this.#flights.set(flight.key, flight);
    if (flight.action.kind !== "fence") this.#byLane.add(laneOf(flight.action), flight);
    this.#bySubject.add(subjectOf(flight.action), flight);
  }

  remove(key: string): void {
    const flight = this.#flights.get(key);
    if (flight === undefined) return;
    this.#flights.delete(key);
    this.#byLane.delete(laneOf(flight.action), flight);
    this.#bySubject.delete(subjectOf(flight.action), flight);
  }

  clear(): void {
    for (const key of this.#flights.keys()) this.remove(key);
  }

  get isEmpty(): boolean {
    return this.#flights.size === 0;
  }

  /** In the order in which they were handed out. */
  all(): readonly Flight[] {
    return [...this.#flights.values()];
  }

  snapshot(): readonly InFlightAction[] {
    return this.all().map(({ graphId, ...flight }) => {
      return { ...flight, carried: graphId === undefined };
    });
  }

  nextDeadline(): Instant | undefined {
    let earliest: Instant | undefined;
    for (const { deadline } of this.#flights.values()) {
      if (earliest === undefined || deadline < earliest) earliest = deadline;
    }
    return earliest;
  }

  /** Whether something of the current graph is out. */
  hasOwn(): boolean {
    for (const flight of this.#flights.values()) if (flight.graphId !== undefined) return true;
    return false;
  }

  /** A left-over that does just what this action wants, so that it need not be done twice. */
  adoptable(action: PlanAction): Flight | undefined {
    for (const flight of this.#bySubject.of(subjectOf(action))) {
      if (flight.graphId === undefined && isSameWork(flight.action, action)) return flight;
    }
    return undefined;
  }

  /**
   * Whether a left-over must end first: one of the same instance, for while the LRM would queue
   * behind it on its own node, another node doesn't know of it; and before a node is told that it may
   * go, any on that node, for a node that leaves counts as one where nothing runs.
   */
  isHeld(action: PlanAction): boolean {
    const near =
      action.operation === "do_shutdown" ? this.all() : this.#bySubject.of(subjectOf(action));
    return near.some(
      (flight) =>
        flight.graphId === undefined &&
        (isSameInstance(flight.action, action) || isInTheWayOfLeaving(flight.action, action)),
    );
  }

  /** Fencing is never held back: what waits for it is what the cluster is here for. */
  hasRoom(action: PlanAction, limits: TransitionLimits): boolean {
    if (action.kind === "fence") return true;
    if (this.#room(action, limits) <= 0) return false;
    if (!isMigration(action)) return true;
    const running = this.all().filter((flight) => flight.action.kind !== "fence");
    return migrationNodes(action).every((node) => {
      const there = running.filter((flight) => migrationNodes(flight.action).includes(node));
      return !isFull(there.length, limits.migrationLimit);
    });
  }

  /**
   * Of the ready actions of a lane, the first ones that are enough to fill it, and those that might take over
   * a left-over, which needs no room. `isFree`: nothing outside this table holds it back.
   */
  worthTrying(
    lane: readonly PlanAction[],
    limits: TransitionLimits,
    isFree: (action: PlanAction) => boolean,
  ): readonly PlanAction[] {
    const [first] = lane;
    if (first?.kind !== "resource") return lane;
    const flights = this.#byLane.of(laneOf(first));
    const leftOvers = flights.filter(({ graphId }) => graphId === undefined);
    const left = new Set(leftOvers.map(({ action }) => action.resource));
    let room = this.#room(first, limits);
    const isBatched = lane.length > MANY && isLight(first) && left.size === 0;
    if (isBatched && room < Math.min(BATCH, 4 * flights.length)) return [];
    let end = 0;
    for (; room > 0 && end < lane.length; end++) {
      const action = lane[end]!;
      if (isFree(action) && !isMigration(action) && !this.isHeld(action)) room--;
    }
    if (left.size === 0) return lane.slice(0, end);
    return lane.filter(({ resource }, at) => at < end || left.has(resource));
  }

  /** How many more of its lane the limits allow, that of the node and that of the cluster as a whole. */
  #room(wanted: PlanAction, limits: TransitionLimits): number {
    const nodeLimit = limits.nodeLimits?.get(wanted.node ?? "") ?? limits.nodeLimit;
    const ownLimit = isLight(wanted) ? nodeLimit * LIGHT_PER_HEAVY : nodeLimit;
    const left = (limit: number, used: number) =>
      limit > 0 ? limit - used : Number.POSITIVE_INFINITY;
    return Math.min(
      left(limits.batchLimit, this.#byLane.size),
      left(ownLimit, this.#byLane.of(laneOf(wanted)).length),
    );
  }
}

/** Flights by what they have in common, in the order in which they were handed out. */
class Groups {
  readonly #groups = new Map<string, Flight[]>();
  /** Of all groups together. */
  size = 0;

  of(name: string): readonly Flight[] {
    return this.#groups.get(name) ?? [];
  }

  add(name: string, flight: Flight): void {
    this.#groups.set(name, [...this.of(name), flight]);
    this.size += 1;
  }

  delete(name: string, flight: Flight): void {
    const rest = this.of(name).filter((other) => other !== flight);
    this.size -= this.of(name).length - rest.length;
    if (rest.length === 0) this.#groups.delete(name);
    else this.#groups.set(name, rest);
  }
}

/** Actions that are the same work, or of the same instance, have the same subject. */
function subjectOf({ kind, resource = "" }: PlanAction): string {
  return kind === "fence" ? "" : cloneOf(resource);
}

function isFull(count: number, limit: number): boolean {
  return limit > 0 && count >= limit;
}

function isMigration(action: PlanAction): boolean {
  return action.operation === "migrate_to" || action.operation === "migrate_from";
}

/** The node at that end of a live migration. */
export function migrationEnd(action: PlanAction, end: "source" | "target"): string | undefined {
  return action.meta?.[`CRM_meta_migrate_${end}`] ?? action.meta?.[`migrate_${end}`];
}

/** A live migration loads both ends, whichever of them runs the agent. */
function migrationNodes(action: PlanAction): readonly string[] {
  if (!isMigration(action)) return [];
  const ends = [migrationEnd(action, "source"), migrationEnd(action, "target")];
  return [...new Set([action.node, ...ends])].filter((node) => node !== undefined);
}

function isSameWork(a: PlanAction, b: PlanAction): boolean {
  if (a.kind !== b.kind || a.operation !== b.operation || a.node !== b.node) return false;
  if (a.kind === "fence") return true;
  return (
    a.resource === b.resource &&
    a.intervalMs === b.intervalMs &&
    a.digest === b.digest &&
    a.notify === b.notify &&
    migrationEnd(a, "target") === migrationEnd(b, "target") &&
    a.expectedRc === b.expectedRc
  );
}

function isSameInstance(a: PlanAction, b: PlanAction): boolean {
  if (a.kind === "fence" || b.kind === "fence") {
    return a.kind === b.kind && a.node === b.node;
  }
  if (a.resource === undefined || b.resource === undefined) return false;
  if (a.resource === b.resource) return true;
  return a.node === b.node && cloneOf(a.resource) === cloneOf(b.resource);
}

function isInTheWayOfLeaving(leftOver: PlanAction, action: PlanAction): boolean {
  if (action.operation !== "do_shutdown" || leftOver.kind === "fence") return false;
  return leftOver.node === action.node;
}

/** `web:0` and `web:1` on one node may be the same thing under another number. */
function cloneOf(resource: string): string {
  return resource.replace(/:\d+$/, "");
}
