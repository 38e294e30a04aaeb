import { readFileSync } from "node:fs";
import { cpus, loadavg } from "node:os";
import type { Instant, Millis } from "../../core/units.ts";

/** Agents that start together are felt within seconds; a single moment says little. */
const SMOOTH_MS: Millis = 5_000;
const SAMPLE_MS: Millis = 1_000;
/** After a longer pause the kernel's average of the last minute is the better beginning. */
const PAUSE_MS: Millis = 15_000;

/**
 * How busy the cores of this host are, read while agents run: a daemon that has nothing to start needs
 * no load. The kernel's average of a minute comes too late for two hundred services that start at once,
 * so the processes that want to run at this moment are counted (proc_loadavg(5), the fourth field).
 */
export class HostLoad {
  readonly #tell: (perCore: number) => void;
  readonly #running: () => number | undefined;
  /** Of the whole host, as the load is. */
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
    // This thread is one of them.
    return found === null ? undefined : Math.max(0, Number(found[1]) - 1);
  } catch {
    return undefined;
  }
}
