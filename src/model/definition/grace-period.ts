import { type Words, wordsFrom } from "../../core/code-words.ts";
import type { Millis } from "../../core/units.ts";
import type { PolicyDefinition } from "./policy-definition.ts";
import { propertyOf } from "./property-values.ts";

export const GRACE_PERIOD = "grace-period";

/** A permanent node attribute: the grace period that the node is known to have in force. */
export const GRACE_RECORD = "#grace-period";
/** The prefix of permanent node attributes, one per topology level whose devices have said "on". */
export const POWER_RECORD = "#power-on-";
/** The prefix of permanent node attributes, one per device that has said "off" while the node ran. */
export const DISTRUST_RECORD = "#power-distrusted-";
/** A permanent node attribute: the id of the last fencing after which the power was given back. */
export const REBOOT_RECORD = "#power-restored";
/** A transient attribute by which a member without quorum tells the acting DC that its grace period is over. */
export const GRACE_OVER = "#grace-over";

/** These attributes are bookkeeping: they are not for rules or alerts. */
export function isGraceAttribute(name: string): boolean {
  return name === GRACE_RECORD || name === GRACE_OVER || /^#(power|fencing)-/.test(name);
}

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
