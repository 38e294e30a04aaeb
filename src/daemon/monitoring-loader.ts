import { errorText } from "../core/error-text.ts";
import type { Definition } from "../model/definition/definition.ts";
import { EventCounts } from "../monitoring/event-counts.ts";
import type { Monitoring, MonitoringOptions } from "./monitoring.ts";

/** Loads the monitoring server when a definition first enables it. Most daemons never need it. */
export class MonitoringLoader {
  readonly counts: EventCounts = new EventCounts(Date.now());
  readonly #options: MonitoringOptions;
  #definition: Definition | undefined;
  #monitoring: Promise<Monitoring> | undefined;
  #loaded: Monitoring | undefined;

  constructor(options: Omit<MonitoringOptions, "counts">) {
    this.#options = { ...options, counts: this.counts };
  }

  configure(definition: Definition): void {
    this.#definition = definition;
    if (definition.monitoring === undefined && this.#monitoring === undefined) return;
    this.#monitoring ??= import("./monitoring.ts").then((loaded) => {
      this.#loaded = new loaded.Monitoring(this.#options);
      return this.#loaded;
    });
    this.#monitoring.then(
      (monitoring) => {
        if (this.#definition === definition) monitoring.configure(definition);
      },
      (error: unknown) => {
        const message = `no metrics: ${errorText(error)}`;
        this.#options.onTrouble({ message, hint: "reinstall paceline" });
      },
    );
  }

  /** Something that `status` shows may have changed. */
  changed(): void {
    this.#loaded?.changed();
  }

  close(): void {
    this.#loaded?.close();
  }
}
