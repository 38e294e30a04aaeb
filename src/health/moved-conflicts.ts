import type { Instant, Millis } from "../core/units.ts";
import type { StatusReport } from "../model/reports/status-report.ts";
import type { RecordedOutage, Undone } from "../model/reports/timeline-fact.ts";

/** The time that the new holder of an address gets to find a conflict. */
const PROBE_MS: Millis = 10_000;

/** Only the holder of an address knows of a conflict. When the address moves, the conflict is unknown, not over. */
export class MovedConflicts {
  #known = new Map<string, { readonly holder?: string; readonly until?: Instant }>();

  reset(): void {
    if (this.#known.size > 0) this.#known.clear();
  }

  /** Returns the recorded conflicts that the status lacks although they may continue, with the end of each wait. */
  unverified(
    now: Instant,
    report: StatusReport,
    recorded: readonly RecordedOutage[],
  ): Map<string, Instant> {
    const before = this.#known;
    this.#known = new Map();
    const waits = new Map<string, Instant>();
    for (const { resource, nodes, since, trouble } of report.resources) {
      if (trouble?.code === "ADDRESS_CONFLICT")
        this.#known.set(resource, { holder: `${nodes} ${since}` });
      else if (
        recorded.some(({ name, problem }) => name === resource && problem === "ADDRESS_CONFLICT")
      ) {
        const { holder, until = now + PROBE_MS } = before.get(resource) ?? {};
        if (nodes.length === 0 || holder === `${nodes} ${since}`) continue;
        this.#known.set(resource, { until });
        if (now < until) waits.set(resource, until);
      }
    }
    return waits;
  }
}

export function unverifiedConflict(resource: string): Undone {
  const text = `another host may still answer for ${resource}`;
  return { code: "PROBLEM", problem: "ADDRESS_CONFLICT", resource, text };
}
