import { type Words, wordsFrom } from "../../core/code-words.ts";
import type { Millis } from "../../core/units.ts";
import type { PolicyDefinition } from "./policy-definition.ts";
import { propertyOf } from "./property-values.ts";

export const GRACE_PERIOD = "grace-period";

/** How long a node may be silent before it is lost. */
export function configuredGraceMs(policy: PolicyDefinition): Millis {
  return propertyOf(policy, GRACE_PERIOD);
}

/** Why a resource is not quick, and so waits for the grace period. */
export type GraceReason =
  | { readonly code: "REQUIRES_FENCING" }
  | { readonly code: "EXCLUSIVE" }
  | { readonly code: "TIED"; readonly to: string };

const REASONS: Words<GraceReason> = {
  REQUIRES_FENCING: () => "it requires fencing",
  EXCLUSIVE: () => "it must not run twice",
  TIED: ({ to }) => `a group or a mandatory constraint ties it to ${to}`,
};

export function graceReasonWords(reason: GraceReason): string {
  return wordsFrom(REASONS, reason) ?? reason.code;
}

/** How the guardian and the hang watch treat resources that are not quick. */
export interface GuardianHold {
  /** Their ids in the definition. */
  readonly resources: readonly string[];
  /** How long they keep running after the daemon has died. */
  readonly afterCrashMs: Millis;
  /** How much longer they keep running if the machine was paused, and so may count as fenced. */
  readonly afterPauseMs?: Millis;
  /** How long the daemon may be stopped by a signal while they run. */
  readonly whileStoppedMs: Millis;
  /** The node's grace is running out, and a new daemon would not know: stop everything at once. */
  readonly isCutOff: boolean;
  /** The instances that the guardian never stops. If undefined, the list of the previous daemon stays. */
  readonly kept?: readonly string[] | undefined;
}

export const NO_HOLD: GuardianHold = {
  resources: [],
  afterCrashMs: 0,
  whileStoppedMs: 0,
  isCutOff: false,
};
