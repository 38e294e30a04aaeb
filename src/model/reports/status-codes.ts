import type { Millis, WallTime } from "../../core/units.ts";
import type { Hold } from "./hold-catalogue.ts";
import type { ScorePart } from "./plan.ts";

/*
 * The reasons in a status report, as codes with values for programs to act on. `status-words.ts` must
 * have a sentence for each code. Codes and values may be added but never renamed. For an unknown
 * code, an older release shows the sentence that the report also carries.
 */

/** The reason for a node's state, where it is not obvious. */
export type NodeReason =
  /** Its daemon restarts, and its resources keep running. */
  | { readonly code: "RESTARTING"; readonly leftMs: Millis }
  | { readonly code: "NEW" }
  /** `active` lists the unmanaged resources that it left running. */
  | { readonly code: "LEFT"; readonly active?: readonly string[] }
  | { readonly code: "LEAVING" }
  /** `isConfirmed`: an operator has stated that it is off. */
  | { readonly code: "FENCED"; readonly hasPowerDevice?: true; readonly isConfirmed?: true }
  /** It is in the view, but its fencing record is still open. */
  | { readonly code: "COUNTED_OFF" }
  /** It disappeared without leaving. With `mayRun`, its resources may be active until it is fenced. */
  | {
      readonly code: "LOST";
      readonly mayRun: boolean;
      readonly contact?: Contact;
      /** The reporting side has no quorum and is within its own grace period: it may be the one cut off. */
      readonly isOwnGrace?: true;
      /** Present while it is only silent: its grace period has not ended. */
      readonly grace?: { readonly silentMs: Millis; readonly leftMs: Millis };
    }
  /** It has not been a member since this daemon started, and there is no DC. */
  | { readonly code: "UNHEARD"; readonly contact?: Contact }
  /** It has not been a member since this DC took over. */
  | { readonly code: "UNSEEN"; readonly contact?: Contact }
  /** It restarted after leaving or being fenced, and has not joined yet. */
  | { readonly code: "NOT_JOINED"; readonly contact: Contact }
  /** It runs, but has not been admitted. Once it is idle, it holds up nothing and is not fenced. */
  | { readonly code: "WAITING"; readonly contact: Contact; readonly isIdle: boolean }
  /** Its status has not arrived at the DC. */
  | { readonly code: "NO_STATUS" }
  /** An operator set the state. */
  | {
      readonly code: "OVERRIDE";
      readonly author: string;
      readonly reason?: string;
      readonly expires?: WallTime;
    }
  | { readonly code: "ATTRIBUTE"; readonly name: string }
  /** An operation with `on-fail: standby` has failed there. */
  | { readonly code: "ON_FAIL" }
  /** See untrusted-node-policy. `detail` is `why` as text; older releases send only `detail`. */
  | { readonly code: "UNTRUSTED"; readonly detail: string; readonly why?: Distrust };

/** Why a member is not trusted though it is alive. */
export type Distrust =
  /** Positive: ahead of the other clocks. */
  | { readonly code: "CLOCK_OFF"; readonly offsetMs: Millis }
  /** `detail` is the system's error message. */
  | { readonly code: "DISK"; readonly detail: string };

/**
 * The reporting node's contact with a non-member. The first three codes mean that there is
 * currently none. `nodes` lists the live nodes with which the non-member has no two-way contact.
 */
export type Contact =
  /** It has not been heard since the reporting daemon started. */
  | { readonly code: "NEVER"; readonly by: string; readonly forMs: Millis }
  | { readonly code: "SILENT"; readonly agoMs: Millis }
  /** Its guardian reported that the daemon crashed. Its resources were stopped. */
  | { readonly code: "CRASHED"; readonly agoMs: Millis }
  /** Its main loop does not respond. */
  | { readonly code: "HANGS" }
  /** It is heard, and hears none of these. */
  | { readonly code: "DEAF"; readonly nodes: readonly string[] }
  | { readonly code: "CUT"; readonly nodes: readonly string[] }
  /** It is healthy, but `by` carries on without it: it cannot reach these nodes. */
  | { readonly code: "APART"; readonly by: string; readonly nodes: readonly string[] }
  /** The connection is restored, and counts if it lasts for another `leftMs`. */
  | { readonly code: "MENDED"; readonly nodes: readonly string[]; readonly leftMs: Millis }
  /** A daemon of that name sends from an address that does not belong to the node. */
  | { readonly code: "ELSEWHERE"; readonly address: string }
  /** Its frames cannot be read. */
  | { readonly code: "UNREADABLE"; readonly cause: "key" | "version" }
  | { readonly code: "JOINING" };

/** Why a resource is stopped although it should run. */
export type StoppedReason =
  | { readonly code: "NO_DC" }
  | { readonly code: "NO_QUORUM" }
  /** It may be running: these nodes have not reported their status. */
  | { readonly code: "UNKNOWN"; readonly nodes: readonly string[] }
  /** It is to start on these nodes: at once, or when `hold` has ended. `blockedBy` says why the start cannot run. */
  | {
      readonly code: "STARTS";
      readonly nodes: readonly string[];
      readonly hold?: Hold;
      readonly blockedBy?: string;
    }
  | { readonly code: "UNMANAGED" }
  /** No node is considered for it at all. */
  | { readonly code: "NO_CANDIDATE" }
  | { readonly code: "NO_NODE"; readonly obstacles: readonly Obstacle[] }
  /** Some nodes are eligible (their obstacle is empty), but something else prevents the start. */
  | { readonly code: "HELD_BACK"; readonly obstacles: readonly Obstacle[] };

/**
 * The reason why a resource cannot run on these nodes. The first field that is set applies; if none
 * is, the nodes are eligible.
 */
export interface Obstacle {
  readonly nodes: readonly string[];
  /** The scores that ban the nodes, each with an optional ScoreCause. */
  readonly bans?: readonly ScorePart[];
  /** A node state that rules out all resources, such as `standby` or `offline`. */
  readonly state?: string;
  /** The worst part of a score below zero. */
  readonly low?: ScorePart;
}

/** A problem of a resource that is placed correctly. */
export type ResourceTrouble =
  /** Its address is up on a node where the cluster does not run it. */
  | {
      readonly code: "STRAY_ADDRESS";
      readonly node: string;
      readonly interface: string;
      readonly address: string;
    }
  /** Another host answers for an address that `node` holds. A monitor alone does not say which address or host. */
  | {
      readonly code: "ADDRESS_CONFLICT";
      readonly node: string;
      readonly address?: string;
      readonly mac?: string;
    }
  /** The resource is unmanaged, and still runs with the settings of an earlier definition. */
  | { readonly code: "FORMER_DEFINITION" }
  /** Its last monitor failed, and no recovery is planned. */
  | { readonly code: "FAILING"; readonly node: string; readonly operation: string }
  /** An operation is taking much longer than its longest known run, or than expected. */
  | {
      readonly code: "SLOW";
      readonly node: string;
      readonly operation: string;
      readonly since: WallTime;
      readonly longestMs?: Millis;
    }
  /** It fails repeatedly. The condition ends at `calmAt` unless it fails again. */
  | {
      readonly code: "FLAPPING";
      readonly times: number;
      readonly since: WallTime;
      readonly last: WallTime;
      readonly calmAt: WallTime;
    };

/** A condition that a partition must meet before it can have quorum. */
export type QuorumWait =
  | { readonly code: "WAIT_FOR_ALL"; readonly nodes: readonly string[] }
  | { readonly code: "MAY_BE_OUTDATED"; readonly nodes: readonly string[] };

/** Automatic fencing of a node is suspended because it was fenced too often. */
export interface FencingHold {
  readonly code: "FENCING_LOOP";
  readonly target: string;
  readonly times: number;
  /** The fencing-loop-window in which `times` was counted. */
  readonly windowMs: Millis;
  /** The time until automatic fencing resumes. */
  readonly leftMs: Millis;
}
