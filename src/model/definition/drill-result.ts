import type { Millis, WallTime } from "../../core/units.ts";
import type { Rule } from "./rule.ts";

/** A daemon is cut off for no longer, whatever it is asked. */
export const CUT_OFF_MAX_MS: Millis = 600_000;

/** A drill that the cluster makes by itself. */
export interface PlannedDrill {
  readonly name: string;
  /** A resource or a node. */
  readonly target: string;
  /** Consists of dates only. The drill runs once in each period in which it holds. */
  readonly schedule: Rule;
  readonly probes: readonly string[];
}

/** How a drill ended. skipped: it did not begin. */
export type DrillOutcome = "passed" | "failed" | "skipped";

export interface DrillResult {
  /** As it was named: a resource, a node, or a drill of the definition. */
  readonly name: string;
  readonly outcome: DrillOutcome;
  /** Ids in the definition of what was to move. */
  readonly resources: readonly string[];
}

/** The last drill that a resource was part of. */
export interface LastDrill {
  readonly at: WallTime;
  readonly outcome: Exclude<DrillOutcome, "skipped">;
}

export type DrillRequest =
  /** The node's daemon hears nobody and is not heard for that time, and then as before. */
  | {
      readonly method: "drill";
      readonly action: "cut-off";
      readonly node: string;
      readonly forMs: number;
      readonly author: string;
      /** Fencing may switch the machine off. */
      readonly mayFence?: boolean;
      /** Only say whether it would be done. */
      readonly dryRun?: boolean;
    }
  /** For the timeline. */
  | {
      readonly method: "drill";
      readonly action: "record";
      readonly result: DrillResult;
      readonly detail: string;
      readonly author: string;
    };
