import type { Instant } from "../core/units.ts";
import type { OperationRequest } from "../model/agents/operation.ts";
import type { LocalLimits } from "./local-events.ts";
import { LocalInstance } from "./local-instance.ts";

/** The instances for which something runs, waits or recurs. */
export class InstanceTable {
  readonly #instances = new Map<string, LocalInstance>();
  /** By name, until one comes or goes. */
  #sorted: readonly LocalInstance[] | undefined;

  find(resource: string): LocalInstance | undefined {
    const found = this.#instances.get(resource);
    found?.wake();
    return found;
  }

  /** Made where there is none. */
  of(resource: string): LocalInstance {
    const known = this.find(resource);
    if (known !== undefined) return known;
    const instance = new LocalInstance(resource);
    this.#instances.set(resource, instance);
    this.#sorted = undefined;
    return instance;
  }

  /** Stays as it is while instances come and go. */
  sorted(): readonly LocalInstance[] {
    this.#sorted ??= [...this.#instances.values()].sort((a, b) =>
      a.resource < b.resource ? -1 : 1,
    );
    return this.#sorted;
  }

  /** What agents are doing to it, or are about to. */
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
      // What is due and did not begin waits for a run to end, not for time to pass.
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

  /** Their keys. */
  unansweredKeys(): string[] {
    const keys: string[] = [];
    for (const each of this.#instances.values()) each.addUnansweredKeys(keys);
    return keys;
  }
}
