import type { Session } from "node:inspector";
import { createRequire } from "node:module";
import type { Millis } from "../../core/units.ts";

/** From this interval on, peers wait more than twice as long as the longest stop that was seen. */
const OPTIMIZED_FROM_MS: Millis = 100;

/**
 * Whether V8 optimizes the functions of the messaging thread, which saves a third of an idle daemon's cost. Each
 * one stops the thread for up to 25 ms on a slow machine: some hundred times in its first minutes, and again
 * whenever frames take a new way through the code. At short intervals peers would take that for a loss.
 *
 * V8's flags are those of the whole process. What it has for a single thread is the exact count of calls, which
 * optimized code would not keep (`Isolate::use_optimizer` in src/execution/isolate.cc). The session that asks for it is
 * within the thread, and listens nowhere.
 */
export class ThreadOptimizer {
  #counting: Session | undefined;

  get isOn(): boolean {
    return this.#counting === undefined;
  }

  /** The calling thread is about to advertise so often. */
  follow(intervalMs: Millis): void {
    if (intervalMs >= OPTIMIZED_FROM_MS) this.close();
    // Node.js can be built without the inspector.
    else if (process.features.inspector) this.#counting ??= countCalls();
  }

  close(): void {
    this.#counting?.disconnect();
    this.#counting = undefined;
  }
}

function countCalls(): Session {
  const inspector: typeof import("node:inspector") = createRequire(import.meta.url)(
    "node:inspector",
  );
  const session = new inspector.Session();
  session.connect();
  session.post("Profiler.enable");
  session.post("Profiler.startPreciseCoverage", { callCount: true });
  return session;
}
