import type { Millis } from "../../core/units.ts";
import type { WatchdogFinding } from "./watchdog-finding.ts";

/** The state of this node's watchdog after arming. */
export interface WatchdogState {
  readonly how: "hardware" | "software" | "none";
  /** The watchdog is certain to stop all local resources, so other nodes may rely on it. */
  readonly proves: boolean;
  readonly fireMs: Millis;
  readonly finding: WatchdogFinding;
}
