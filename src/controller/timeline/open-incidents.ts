import type { TimelineEntry } from "../../model/reports/control.ts";
import { isHandled, outageKey } from "../../model/reports/incident-times.ts";
import type { RecordedOutage } from "../../model/reports/timeline-fact.ts";

/**
 * The incidents whose end is not in the timeline, because recovery was incomplete or the DC changed. An incident
 * that no DC handled was never reported, so its end is not reported either. The set is updated per entry, because
 * every takeover reads it and the timeline may hold thousands of entries.
 */
export class OpenIncidents {
  readonly #origin: string;
  /** Handled incidents that have not ended; the value is true if this daemon took part. */
  readonly #open = new Map<string, boolean>();
  readonly #over = new Set<string>();
  /** The outages of the open incidents. */
  readonly #outages = new Map<string, readonly RecordedOutage[]>();
  readonly #restored = new Set<string>();

  constructor(origin: string, entries: readonly TimelineEntry[] = []) {
    this.#origin = origin;
    for (const entry of entries) this.add(entry);
  }

  add(entry: TimelineEntry): void {
    const { incident, phase, left, ends, origin, outages, fact } = entry;
    if (fact?.code === "RESTORED")
      for (const each of fact.outages) this.#restored.add(outageKey(each));
    if (ends !== undefined) this.#end(ends);
    if (incident === undefined) return;
    if (phase === "stable" && left !== true) this.#end(incident);
    else if (isHandled(entry) && !this.#over.has(incident)) {
      this.#open.set(incident, this.#open.get(incident) === true || origin === this.#origin);
      if (outages)
        this.#outages.set(incident, [...(this.#outages.get(incident) ?? []), ...outages]);
    }
  }

  /** With `own`, lists only the incidents that this daemon handled. */
  list(own: boolean): string[] {
    return [...this.#open].filter(([, isOwn]) => isOwn || !own).map(([incident]) => incident);
  }

  outages(): RecordedOutage[] {
    return [...this.#outages.values()]
      .flat()
      .filter((each) => !this.#restored.has(outageKey(each)));
  }

  #end(incident: string): void {
    this.#outages.delete(incident);
    this.#over.add(incident);
    this.#open.delete(incident);
  }
}
