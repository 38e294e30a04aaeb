import type { Millis } from "../core/units.ts";
import type { PlanAction } from "../model/reports/plan.ts";

export interface RunnerOptions {
  /** Added to an action's timeout to cover the round trip and queueing at the LRM. */
  readonly marginMs: Millis;
  /** The fencer has its own timeouts. This deadline only keeps a bug from hanging the cluster. */
  readonly fenceDeadlineMs: () => Millis;
  /**
   * The prefix of every key: the DC's name and incarnation. It keeps keys unique when two DCs
   * without quorum use the same term.
   */
  readonly origin: string;
  /** Sets an action's final timeout, which is known only at dispatch. */
  readonly timed: (action: PlanAction) => PlanAction;
}

export const DEFAULT_OPTIONS: RunnerOptions = {
  marginMs: 10_000,
  fenceDeadlineMs: () => 600_000,
  origin: "",
  timed: (action) => action,
};
