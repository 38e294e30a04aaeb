import type { TimelineEntry } from "../../model/reports/control.ts";

/**
 * Incidents whose end is not in the timeline: they left something, or the node that dealt with them stopped
 * coordinating. If nobody dealt with an incident, nobody was told of it, and its end is not told either.
 *
 * Counted entry by entry: every takeover asks, and the timeline may hold thousands of entries.
 */
export class OpenIncidents {
  readonly #origin: string;
  /** Dealt with and not over; true: this daemon dealt with it too. */
  readonly #open = new Map<string, boolean>();
  readonly #over = new Set<string>();

  constructor(origin: string, entries: readonly TimelineEntry[] = []) {
    this.#origin = origin;
    for (const entry of entries) this.add(entry);
  }

  add(entry: TimelineEntry): void {
    const { incident, phase, left, ends, origin } = entry;
    if (ends !== undefined) this.#end(ends);
    if (incident === undefined) return;
    if (phase === "stable" && left !== true) this.#end(incident);
    else if (isDealtWith(entry) && !this.#over.has(incident)) {
      this.#open.set(incident, this.#open.get(incident) === true || origin === this.#origin);
    }
  }

  /** `own`: only those that this daemon dealt with. */
  list(own: boolean): string[] {
    return [...this.#open].filter(([, isOwn]) => isOwn || !own).map(([incident]) => incident);
  }

  #end(incident: string): void {
    this.#over.add(incident);
    this.#open.delete(incident);
  }
}

/** It is a step of an incident after which people were told of it. */
export function isDealtWith({ incident, phase }: TimelineEntry): boolean {
  return incident !== undefined && phase !== "fault" && phase !== "detection";
}
