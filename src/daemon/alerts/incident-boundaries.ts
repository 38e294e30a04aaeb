import type { TimelineEntry } from "../../model/reports/control.ts";
import { isHandled } from "../../model/reports/incident-times.ts";

/**
 * Finds the beginning and the end of each incident in a node's timeline entries. Every member records the loss of
 * a node, but only the DC records the recovery. The beginning is therefore reported with the DC's first step, so
 * that only one node reports it.
 */
export class IncidentBoundaries {
  #beginning: TimelineEntry | undefined;
  /** The incident that was reported last. */
  #reported: string | undefined;

  /** Returns the entries to report after this one, in order. */
  after(entry: TimelineEntry): TimelineEntry[] {
    const { incident, phase, ends } = entry;
    if (ends !== undefined) return [{ ...entry, incident: ends, phase: "stable" }];
    if (incident === undefined || entry.isRepeated) return [];
    if (phase === "fault" || phase === "detection") {
      const isNew = incident !== this.#reported && incident !== this.#beginning?.incident;
      if (isNew) this.#beginning = entry;
    }
    if (!isHandled(entry)) return [];
    const beginning = this.#beginning?.incident === incident ? [this.#beginning] : [];
    this.#beginning = undefined;
    this.#reported = incident;
    return phase === "stable" ? [...beginning, entry] : beginning;
  }
}
