import { existsSync, type FSWatcher, watch } from "node:fs";
import type { Millis } from "../../core/units.ts";
import type { UnitReport } from "../../model/agents/boot-services.ts";
import { systemctl } from "./service-job.ts";

/**
 * systemd 236 and later keeps a link `invocation:UNIT` here from a unit's first process until it is
 * inactive (unit_export_state_files in src/core/unit.c). This is not a stable interface, so a change
 * only prompts a query.
 */
const INVOCATIONS = "/run/systemd/units";

const TICK_MS: Millis = 200;
/** The polling interval while a unit starts or stops, or systemd does not answer. */
const CHANGING_MS: Millis = 1_000;
/** The fallback polling interval, for units without processes, such as targets. */
const STEADY_MS: Millis = 30_000;

const STATES: Readonly<Record<string, UnitReport["state"]>> = {
  activating: "starting",
  deactivating: "down",
  inactive: "down",
  failed: "down",
};

/** Asks systemd for the state of the managed units whenever one may have started or ended. */
export class UnitWatch {
  readonly #onState: (report: UnitReport) => void;
  #units: ReadonlyMap<string, readonly string[]> = new Map();
  /** By the units' primary names, since the definition may use an alias. */
  #links: readonly string[] = [];
  /** A unit remains invoked while its other processes end, which can take minutes. */
  #mainPids: readonly string[] = [];
  #watcher: FSWatcher | undefined;
  #timer: NodeJS.Timeout | undefined;
  #dueAt = 0;
  #isAsking = false;

  constructor(onState: (report: UnitReport) => void) {
    this.#onState = onState;
  }

  /** `units`: the resources that each unit belongs to. */
  configure(units: ReadonlyMap<string, readonly string[]>): void {
    // systemctl refuses the whole query for a template, and expands patterns.
    this.#units = new Map(
      [...units].filter(([name]) => /^[\w:.\\-]+(@[\w:.\\@-]+)?\.\w+$/.test(name)),
    );
    this.#dueAt = 0;
    this.#watcher?.close();
    clearInterval(this.#timer);
    if (this.#units.size === 0 || !existsSync(INVOCATIONS)) return;
    this.#timer = setInterval(() => this.#tick(), TICK_MS).unref();
    try {
      this.#watcher = watch(INVOCATIONS, { persistent: false }, (_, name) => {
        if (this.#isAsking || this.#links.includes(name ?? "")) this.#dueAt = 0;
      }).on("error", () => undefined);
    } catch {
      // The kernel has no inotify watches left. The timer still finds every change.
    }
  }

  #tick(): void {
    const hasDied = this.#mainPids.some((pid) => !existsSync(`/proc/${pid}`));
    if (this.#isAsking || (!hasDied && performance.now() < this.#dueAt)) return;
    this.#isAsking = true;
    this.#dueAt = performance.now() + STEADY_MS;
    const units = this.#units;
    void systemctl("show", "-pId,ActiveState,MainPID", "--", ...units.keys()).then((text) =>
      this.#answered([...units.values()], text),
    );
  }

  /** systemctl prints one paragraph for each argument, in their order. */
  #answered(resources: readonly (readonly string[])[], text: string): void {
    this.#isAsking = false;
    const values = (name: string): string[] =>
      text.match(new RegExp(`(?<=^${name}=).*`, "gm")) ?? [];
    const states = values("ActiveState");
    const isComplete = states.length === resources.length;
    this.#links = values("Id").map((id) => `invocation:${id}`);
    this.#mainPids = values("MainPID").filter((pid) => pid !== "0");
    if (!isComplete || states.some((state) => state.endsWith("activating"))) {
      this.#dueAt = Math.min(this.#dueAt, performance.now() + CHANGING_MS);
    }
    if (!isComplete) return;
    for (const [index, state] of states.entries()) {
      this.#onState({ resources: resources[index]!, state: STATES[state] ?? "up" });
    }
  }
}
