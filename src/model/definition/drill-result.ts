import type { Millis, WallTime } from "../../core/units.ts";
import type { Rule } from "./rule.ts";

/** The longest time for which a drill may isolate a daemon. */
export const CUT_OFF_MAX_MS: Millis = 600_000;

/** A scheduled drill. */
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
  /** The name of a resource, a node or a scheduled drill. */
  readonly name: string;
  readonly outcome: DrillOutcome;
  /** The ids of the resources that were expected to move. */
  readonly resources: readonly string[];
}

/** The last drill that a resource was part of. */
export interface LastDrill {
  readonly at: WallTime;
  readonly outcome: Exclude<DrillOutcome, "skipped">;
}

export type DrillRequest =
  /** Isolates the node's daemon in both directions for `forMs`. */
  | {
      readonly method: "drill";
      readonly action: "cut-off";
      readonly node: string;
      readonly forMs: number;
      readonly author: string;
      /** Fencing may switch the machine off. */
      readonly mayFence?: boolean;
      /** Only check whether the request would be accepted. */
      readonly dryRun?: boolean;
    }
  /** Records the result in the timeline. */
  | {
      readonly method: "drill";
      readonly action: "record";
      readonly result: DrillResult;
      readonly detail: string;
      readonly author: string;
    };
