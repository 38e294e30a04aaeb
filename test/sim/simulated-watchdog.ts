import type { Millis } from "../../src/core/units.ts";
import type { WatchdogOrder } from "../../src/fencing/self-fence.ts";
import type { WatchdogState } from "../../src/model/cluster/watchdog.ts";

export interface WatchdogParts {
  readonly after: (ms: Millis, act: () => void) => void;
  readonly armed: (state: WatchdogState) => void;
  readonly reset: () => void;
}

/** The hardware watchdog of a host: it goes on when the daemon does not. */
export class SimulatedWatchdog {
  readonly #parts: WatchdogParts;
  #fireMs: Millis | undefined;
  #count = 0;
  /** `paused`: its timer stands still with the machine. `broken`: it never resets. `busy`: it cannot be opened. */
  fault: "paused" | "broken" | "busy" | undefined;

  constructor(parts: WatchdogParts) {
    this.#parts = parts;
  }

  obey(order: WatchdogOrder): void {
    if (order.kind === "keep-deadline") return;
    if (order.kind === "reset") {
      this.#wind(0);
      return;
    }
    if (order.kind === "disarm") {
      this.off();
      return;
    }
    if (order.kind === "arm") {
      this.off();
      const { fireMs } = order;
      const path = "/dev/watchdog";
      if (this.fault === "busy") {
        this.#parts.armed({
          how: "none",
          proves: false,
          fireMs: 0,
          finding: { code: "BUSY", path },
        });
        return;
      }
      this.#fireMs = fireMs;
      const finding = { code: "HARDWARE", path, afterMs: fireMs } as const;
      this.#parts.armed({ how: "hardware", proves: true, fireMs, finding });
    }
    if (this.#fireMs !== undefined) this.#wind(this.#fireMs);
  }

  /** Without power it forgets everything. */
  off(): void {
    this.#fireMs = undefined;
    this.#count += 1;
  }

  #wind(fireMs: Millis): void {
    this.#count += 1;
    const count = this.#count;
    this.#parts.after(fireMs, () => {
      if (count !== this.#count || this.fault === "broken") return;
      if (this.fault === "paused") this.#wind(fireMs);
      else this.#parts.reset();
    });
  }
}
