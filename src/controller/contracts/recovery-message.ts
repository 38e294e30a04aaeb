import type { SurvivingLog } from "../../consensus/raft-types.ts";
import type { ControlFailure } from "../../model/reports/control.ts";
import type { StateSummary } from "../../model/reports/recovery-report.ts";

export interface SurvivorState extends SurvivingLog {
  readonly hasVote: boolean;
  /** The nodes of its definition that are not members. */
  readonly absent: readonly string[];
  readonly summary: StateSummary;
}

/** The decision that the survivors continue with the state of `keeper`, which is in `epoch`. */
export interface RecoveryOrder {
  readonly step: "continue";
  readonly survivors: readonly string[];
  readonly keeper: string;
  readonly epoch: string;
  readonly off: readonly string[];
  readonly author: string;
}

export type RecoveryQuestion =
  { readonly step: "survey"; readonly survivors: readonly string[] } | RecoveryOrder;

export type RecoveryAnswer =
  | { readonly step: "state"; readonly state: SurvivorState }
  | { readonly step: "done" }
  | { readonly step: "refused"; readonly failure: ControlFailure };

/** Since 0.4: the steps of `paceline cluster recover` (`takeover/cluster-recovery.ts`). */
export type RecoveryMessage = { readonly t: "recovery"; readonly id: string } & (
  | RecoveryQuestion
  | RecoveryAnswer
);
