import { readFileSync } from "node:fs";
import type { Instant, Millis } from "../core/units.ts";

/** How much the calling thread has to wait for a processor. Neither its own work nor a hang counts. */
export class ProcessorWaits {
  readonly #read: () => string;
  #before: { readonly at: Instant; readonly waitedMs: Millis } | undefined;

  constructor(read = (): string => readFileSync("/proc/thread-self/schedstat", "latin1")) {
    this.#read = read;
  }

  /** Of the time since the last call; 0 at the first, and where the kernel does not count it. */
  share(at: Instant): number {
    const before = this.#before;
    const waitedMs = this.#waitedMs();
    this.#before = { at, waitedMs };
    const share = before === undefined ? 0 : (waitedMs - before.waitedMs) / (at - before.at);
    return Number.isFinite(share) ? share : 0;
  }

  /** The second field: nanoseconds on a run queue (Linux, Documentation/scheduler/sched-stats.rst). */
  #waitedMs(): Millis {
    try {
      return Number(this.#read().split(" ")[1]) / 1e6;
    } catch {
      return Number.NaN;
    }
  }
}
