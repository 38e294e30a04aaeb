import type { Instant } from "../core/units.ts";
import type { UnitReport } from "../model/agents/boot-services.ts";
import { resourceIdOf } from "../model/definition/instance-id.ts";
import type { ActiveResources } from "./active-resources.ts";
import type { InstanceTable } from "./instance-table.ts";
import type { LocalRecords } from "./local-records.ts";
import type { RecurringMonitors } from "./recurring-monitors.ts";

interface Parts {
  readonly active: ActiveResources;
  readonly instances: InstanceTable;
  readonly monitors: RecurringMonitors;
  readonly records: LocalRecords;
}

/** Has the agent check a resource whose unit, according to systemd, is not in the expected state. */
export class UnitSigns {
  readonly #parts: Parts;
  /** An init script may disagree with systemd permanently, so a running unit causes only one probe. */
  readonly #probed = new Set<string>();

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  take(now: Instant, { resources, state }: UnitReport): void {
    const { active, instances, monitors, records } = this.#parts;
    const running = active.stopOrder().filter((id) => resources.includes(resourceIdOf(id)));
    for (const id of running) {
      if (state === "down") monitors.recheckActive(now, instances.of(id));
      else if (state === "up") monitors.recheckDegraded(now, instances.of(id));
    }
    for (const id of resources) {
      if (state === "down" || running.length > 0) this.#probed.delete(id);
      else if (!this.#probed.has(id) && instances.find(id)?.run === undefined) {
        this.#probed.add(id);
        // The DC probes a resource that has no history.
        records.forgetHistory(id);
      }
    }
  }
}
