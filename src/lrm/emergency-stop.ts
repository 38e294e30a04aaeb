import { OCF } from "../model/agents/exit-code.ts";
import type { OperationRequest } from "../model/agents/operation.ts";
import type { ActiveResources } from "./active-resources.ts";
import type { InstanceTable } from "./instance-table.ts";
import type { LocalInstance } from "./local-instance.ts";
import type { RecordedOutcome } from "./ocf-outcome.ts";

/** Stops all resources without a DC. A promoted instance is demoted first. */
export class EmergencyStop {
  /** Stops that have not ended; undefined when no emergency stop is going on. */
  #waiting: Set<string> | undefined;
  /** The resources whose stop has not been requested yet, in stop order. */
  #later: string[] = [];
  #isUrgent = false;
  #failed: string[] = [];

  isOngoing(): boolean {
    return this.#waiting !== undefined;
  }

  /** An urgent stop has a deadline, so it ignores ordering constraints: all resources stop in parallel. */
  begin(active: ActiveResources, isUrgent: boolean): void {
    this.#later = [...active.stopOrder()];
    this.#waiting = new Set(this.#later);
    this.#isUrgent = isUrgent;
    this.#failed = [];
  }

  /** Makes the ongoing stop urgent. */
  hurry(): void {
    this.#isUrgent = true;
  }

  /** Returns the operations that may run now. A failed stop does not hold up the later ones. */
  takeDue(active: ActiveResources, term: number): OperationRequest[] {
    // An operation that was already running may have stopped it.
    for (const resource of this.#later) if (!active.has(resource)) this.#waiting?.delete(resource);
    const waiting = [...(this.#waiting ?? [])];
    const orders = waiting.flatMap((resource) => active.stops.orderOf(resource) ?? []);
    const isDue = (resource: string): boolean => {
      const own = this.#isUrgent ? undefined : active.stops.orderOf(resource);
      return !own || !orders.some(({ lane, step }) => lane === own.lane && step < own.step);
    };
    const left = this.#later.filter((resource) => waiting.includes(resource));
    this.#later = left.filter((resource) => !isDue(resource));
    return left.filter(isDue).flatMap((resource) => stopsOf(active, resource, term));
  }

  /** Returns the instances in stop order during an emergency stop, and otherwise by name. */
  inOrder(active: ActiveResources, instances: InstanceTable): readonly LocalInstance[] {
    if (!this.isOngoing()) return instances.sorted();
    const first = active.stopOrder().map((name) => instances.find(name));
    return [...new Set([...first, ...instances.sorted()])].filter((each) => each !== undefined);
  }

  /** Records the end of an operation; returns true if it was an awaited stop. */
  ended(request: OperationRequest, outcome: RecordedOutcome): boolean {
    if (request.operation !== "stop" || !this.#waiting?.delete(request.resource)) return false;
    if (outcome.status !== 0 || outcome.rc !== OCF.success) this.#failed.push(request.resource);
    return true;
  }

  /** Returns the resources that failed to stop, once all stops have ended. */
  takeOutcome(): string[] | undefined {
    if (this.#waiting === undefined || this.#waiting.size > 0) return undefined;
    this.#waiting = undefined;
    return this.#failed.sort();
  }
}

/** The operations that come first in an orderly stop of `wanted`, which may be those of dependent resources. */
export function nextStops(
  active: ActiveResources,
  wanted: readonly string[],
  term: number,
): OperationRequest[] {
  // Resources that the definition no longer has stop one by one, in reverse order of their starts.
  const all = active.stopOrder().map((resource, at) => ({
    resource,
    ...(active.stops.orderOf(resource) ?? { lane: -1, step: at }),
  }));
  const lanes = new Set(
    all.filter(({ resource }) => wanted.includes(resource)).map(({ lane }) => lane),
  );
  return all
    .filter(
      ({ lane, step }) =>
        lanes.has(lane) && !all.some((other) => other.lane === lane && other.step < step),
    )
    .flatMap(({ resource }) => stopsOf(active, resource, term));
}

function stopsOf(active: ActiveResources, resource: string, term: number): OperationRequest[] {
  const request = active.requestOf(resource)!;
  const stop = active.stops.request(request, "stop", term);
  return active.isPromoted(resource)
    ? [active.stops.request(request, "demote", term), stop]
    : [stop];
}
