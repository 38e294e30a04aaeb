import type { TimelineEntry } from "../../model/reports/control.ts";

/**
 * Finds the beginning and the end of each incident in what a node records, for alerts that are about
 * nothing else. Every member records that a node is lost, but only the DC records what is done about it. So
 * the beginning is reported with the first such step, and by one node.
 */
export class IncidentTurns {
  #beginning: TimelineEntry | undefined;
  /** The incident that was reported last. */
  #told: string | undefined;

  /** What is to be reported after this entry, in order. */
  after(entry: TimelineEntry): TimelineEntry[] {
    const { incident, phase, ends } = entry;
    if (ends !== undefined) return [{ ...entry, incident: ends, phase: "stable" }];
    if (incident === undefined) return [];
    if (phase === "fault" || phase === "detection") {
      const isNew = incident !== this.#told && incident !== this.#beginning?.incident;
      if (isNew) this.#beginning = entry;
      return [];
    }
    const beginning = this.#beginning?.incident === incident ? [this.#beginning] : [];
    this.#beginning = undefined;
    this.#told = incident;
    return phase === "stable" ? [...beginning, entry] : beginning;
  }
}
