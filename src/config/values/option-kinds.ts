import type { OptionKind } from "../../model/settings/setting.ts";

export type { OptionKind };

export interface OptionTable {
  /** The term used in messages: "cluster option". */
  readonly noun: string;
  readonly kinds: Readonly<Record<string, OptionKind>>;
  /** Options that load and have no effect, each with a hint. */
  readonly ignored?: Readonly<Record<string, string>>;
  /** Options that are read without evaluating rules. A value under a rule is ignored, with a warning. */
  readonly withoutRules?: readonly string[];
  /** Maps former names to current ones. */
  readonly formerNames?: Readonly<Record<string, string>>;
  /** Maps former values of any option to current ones. */
  readonly formerValues?: Readonly<Record<string, string>>;
  /** Hints for names that belong in another place. */
  readonly elsewhere?: Readonly<Record<string, string>>;
  /** The hint for a name that resembles no option. */
  readonly otherwise?: string;
  /** Makes unknown names warnings when a Pacemaker CIB is simulated. */
  readonly unknownWarnsInSimulation?: boolean;
}
