import type { Instant } from "../core/units.ts";
import { resourceIdOf } from "../model/definition/instance-id.ts";
import type { PlanAction } from "../model/reports/plan.ts";
import { isLight, LIGHT_PER_HEAVY, laneOf } from "./light-action.ts";
import type { InFlightAction, TransitionLimits } from "./transition-events.ts";

/** A dispatched action that is waiting for its result. */
export interface Flight {
  readonly key: string;
  readonly action: PlanAction;
  readonly since: Instant;
  readonly deadline: Instant;
  /** The id in the current graph; undefined for a leftover of a superseded transition. */
  graphId: number | undefined;
  /** See InFlightAction. */
  readonly migrationTarget?: string | undefined;
}

/** More than MANY light actions are sent in batches: waking a node costs more than one such action. */
const MANY = 128;
const BATCH = 12;

export const UNLIMITED: TransitionLimits = { batchLimit: 0, nodeLimit: 0, migrationLimit: 0 };

/**
 * Tracks all actions in flight. This includes leftovers, the actions of superseded transitions,
 * because an operation keeps running when its plan is replaced.
 */
export class FlightTable {
  readonly #flights = new Map<string, Flight>();
  /** Excludes fencing actions. */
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

  /** Returns the flights in order of dispatch. */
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

  /** Whether any action of the current graph is in flight. */
  hasOwn(): boolean {
    for (const flight of this.#flights.values()) if (flight.graphId !== undefined) return true;
    return false;
  }

  /** Finds a leftover that does the same work as the action, so that it need not run twice. */
  adoptable(action: PlanAction): Flight | undefined {
    // The engine repeats a pending start without its notifications, so the graph that began it must complete it.
    if (action.operation === "start" && action.meta?.["notify"] === "true") return undefined;
    for (const flight of this.#bySubject.of(subjectOf(action))) {
      if (flight.graphId === undefined && isSameWork(flight.action, action)) return flight;
    }
    return undefined;
  }

  /**
   * Whether the action must wait for a leftover. It waits for one of the same instance, because the
   * LRM serializes operations only on its own node. A shutdown waits for all leftovers on its node,
   * because a node that has left is assumed to run nothing.
   */
  isHeld(action: PlanAction): boolean {
    const near =
      action.operation === "do_shutdown" ? this.all() : this.#bySubject.of(subjectOf(action));
    return near.some(
      (flight) =>
        flight.graphId === undefined &&
        (isSameInstance(flight.action, action) || blocksShutdown(flight.action, action)),
    );
  }

  /** Whether the limits allow the action. Fencing is never limited, because recovery depends on it. */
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
   * Selects enough ready actions to fill a lane, plus those that might adopt a leftover and so need
   * no capacity. `isFree` returns false for actions that are held back outside this table.
   */
  candidates(
    lane: readonly PlanAction[],
    limits: TransitionLimits,
    isFree: (action: PlanAction) => boolean,
  ): readonly PlanAction[] {
    const [first] = lane;
    if (first?.kind !== "resource") return lane;
    const flights = this.#byLane.of(laneOf(first));
    const leftovers = flights.filter(({ graphId }) => graphId === undefined);
    const left = new Set(leftovers.map(({ action }) => action.resource));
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

  /** Returns how many more actions of this lane the node limit and the cluster limit allow. */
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

/** Flights grouped by a key, in order of dispatch. */
class Groups {
  readonly #groups = new Map<string, Flight[]>();
  /** The total number of flights. */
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

/** Returns a key shared by all actions that may be the same work or concern the same instance. */
function subjectOf({ kind, resource = "" }: PlanAction): string {
  return kind === "fence" ? "" : resourceIdOf(resource);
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

/** The nodes whose start, stop, promotion or demotion a notification is about. */
function announcedNodes({ meta }: PlanAction): string | undefined {
  return meta?.[`notify_${meta["notify_operation"]}_uname`];
}

function isSameWork(a: PlanAction, b: PlanAction): boolean {
  if (a.kind !== b.kind || a.operation !== b.operation || a.node !== b.node) return false;
  if (a.kind === "fence") return true;
  return (
    a.resource === b.resource &&
    a.intervalMs === b.intervalMs &&
    a.digest === b.digest &&
    a.notify === b.notify &&
    announcedNodes(a) === announcedNodes(b) &&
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
  // On one node, `web:0` and `web:1` may be the same instance under different numbers.
  return a.node === b.node && resourceIdOf(a.resource) === resourceIdOf(b.resource);
}

function blocksShutdown(leftover: PlanAction, action: PlanAction): boolean {
  if (action.operation !== "do_shutdown" || leftover.kind === "fence") return false;
  return leftover.node === action.node;
}
