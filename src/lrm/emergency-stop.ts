import { OCF } from "../model/agents/exit-code.ts";
import type { OperationRequest } from "../model/agents/operation.ts";
import type { ActiveResources } from "./active-resources.ts";
import type { InstanceTable } from "./instance-table.ts";
import type { LocalInstance } from "./local-instance.ts";
import type { RecordedOutcome } from "./ocf-outcome.ts";

/**
 * Stopping everything without a DC. What it does not know of the plan (the order between resources)
 * it replaces by time: all resources are stopped at once, and per instance demote goes before stop.
 * Waiting for an order would keep addresses up, which is what must not happen.
 */
export class EmergencyStop {
  /** Stops that have not ended; undefined when no emergency stop is going on. */
  #waiting: Set<string> | undefined;
  #failed: string[] = [];

  isOngoing(): boolean {
    return this.#waiting !== undefined;
  }

  /** The operations to run, what stops first first. */
  begin(active: ActiveResources, term: number): OperationRequest[] {
    const resources = active.stopOrder();
    this.#waiting = new Set(resources);
    this.#failed = [];
    return resources.flatMap((resource) => {
      const request = active.requestOf(resource)!;
      const stop = active.stops.request(request, "stop", term);
      return active.isPromoted(resource)
        ? [active.stops.request(request, "demote", term), stop]
        : [stop];
    });
  }

  /** The instances, what stops first first while that is under way. */
  inOrder(active: ActiveResources, instances: InstanceTable): readonly LocalInstance[] {
    if (!this.isOngoing()) return instances.sorted();
    const first = active.stopOrder().map((name) => instances.find(name));
    return [...new Set([...first, ...instances.sorted()])].filter((each) => each !== undefined);
  }

  /** An operation has ended; true if it was the stop of a resource waited for. */
  ended(request: OperationRequest, outcome: RecordedOutcome): boolean {
    if (request.operation !== "stop" || !this.#waiting?.delete(request.resource)) return false;
    if (outcome.status !== 0 || outcome.rc !== OCF.success) this.#failed.push(request.resource);
    return true;
  }

  /** What could not be stopped, once all stops have ended. */
  takeOutcome(): string[] | undefined {
    if (this.#waiting === undefined || this.#waiting.size > 0) return undefined;
    this.#waiting = undefined;
    return this.#failed.sort();
  }
}
