import type { Instant } from "../core/units.ts";
import type { OperationRequest } from "../model/agents/operation.ts";
import type { LocalLimits } from "./local-events.ts";
import { LocalInstance } from "./local-instance.ts";

/** The instances that have running, queued or recurring operations. */
export class InstanceTable {
  readonly #instances = new Map<string, LocalInstance>();
  /** Cached until an instance is added or removed. */
  #sorted: readonly LocalInstance[] | undefined;

  find(resource: string): LocalInstance | undefined {
    const found = this.#instances.get(resource);
    found?.wake();
    return found;
  }

  /** Creates the instance if necessary. */
  of(resource: string): LocalInstance {
    const known = this.find(resource);
    if (known !== undefined) return known;
    const instance = new LocalInstance(resource);
    this.#instances.set(resource, instance);
    this.#sorted = undefined;
    return instance;
  }

  /** Returns a snapshot that later additions and removals do not change. */
  sorted(): readonly LocalInstance[] {
    this.#sorted ??= [...this.#instances.values()].sort((a, b) =>
      a.resource < b.resource ? -1 : 1,
    );
    return this.#sorted;
  }

  /** Summarizes the running and queued operations of a resource. */
  workOn(resource: string): { readonly isChanging: boolean; readonly isRestoring: boolean } {
    const instance = this.#instances.get(resource);
    return {
      isChanging: instance?.isChanging() ?? false,
      isRestoring: instance?.isRestoring() ?? false,
    };
  }

  dropIdle(instance: LocalInstance): void {
    if (!instance.isIdle()) return;
    this.#instances.delete(instance.resource);
    this.#sorted = undefined;
  }

  isCrowded(request: OperationRequest, limits: LocalLimits): boolean {
    const instance = this.#instances.get(request.resource);
    if (instance === undefined) return this.#instances.size >= limits.instancesMax;
    return !instance.hasRoomFor(request, limits);
  }

  nextDeadline(now: Instant): Instant | undefined {
    let next = Number.POSITIVE_INFINITY;
    for (const instance of this.#instances.values()) {
      const at = instance.nextDeadline(now);
      // An overdue operation that has not begun waits for another run to end, not for a timer.
      if (instance.run !== undefined || at > now) next = Math.min(next, at);
    }
    return Number.isFinite(next) ? next : undefined;
  }

  /** How many operations run or wait here. */
  unansweredCount(now: Instant): number {
    let count = 0;
    for (const each of this.#instances.values()) count += each.unansweredCount(now);
    return count;
  }

  /** The keys of the running and queued operations. */
  unansweredKeys(): string[] {
    const keys: string[] = [];
    for (const each of this.#instances.values()) each.addUnansweredKeys(keys);
    return keys;
  }
}
