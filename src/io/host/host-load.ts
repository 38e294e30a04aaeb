import { readFileSync } from "node:fs";
import { cpus, loadavg } from "node:os";
import type { Instant, Millis } from "../../core/units.ts";

/** The smoothing time: short enough to show a burst of agents, but less noisy than one sample. */
const SMOOTH_MS: Millis = 5_000;
const SAMPLE_MS: Millis = 1_000;
/** After a longer pause, smoothing restarts from the kernel's one-minute average. */
const PAUSE_MS: Millis = 15_000;

/**
 * Measures the load per core, but only while agents run. The kernel's one-minute average reacts too
 * slowly when two hundred services start at once, so this samples the number of runnable processes
 * (the fourth field of proc_loadavg(5)).
 */
export class HostLoad {
  readonly #tell: (perCore: number) => void;
  readonly #running: () => number | undefined;
  /** Counts all cores, because the load is that of the whole host. */
  readonly #cores = Math.max(1, cpus().length);
  #value = 0;
  #at: Instant = Number.NEGATIVE_INFINITY;

  constructor(tell: (perCore: number) => void, running = processesRunning) {
    this.#tell = tell;
    this.#running = running;
  }

  /** An agent is about to run. */
  agentRuns(now: Instant): void {
    const since = now - this.#at;
    if (since < SAMPLE_MS) return;
    this.#at = now;
    const running = this.#running();
    if (running === undefined) return;
    const before = since > PAUSE_MS ? (loadavg()[0] ?? 0) : this.#value;
    const weight = 1 - Math.exp(-Math.min(since, SMOOTH_MS) / SMOOTH_MS);
    this.#value = before + (running - before) * weight;
    this.#tell(this.#value / this.#cores);
  }
}

function processesRunning(): number | undefined {
  try {
    const found = /^\S+ \S+ \S+ (\d+)\//.exec(readFileSync("/proc/loadavg", "utf8"));
    // Do not count this thread.
    return found === null ? undefined : Math.max(0, Number(found[1]) - 1);
  } catch {
    return undefined;
  }
}
