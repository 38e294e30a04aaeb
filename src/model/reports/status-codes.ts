import type { Millis, WallTime } from "../../core/units.ts";
import type { StartedAtBoot } from "../agents/boot-services.ts";
import type { InterfaceFault } from "../network/interface-fault.ts";
import type { ScorePart } from "./plan.ts";

/*
 * Why things are as they are, as codes with values. Programs decide by these. `status-words.ts` turns
 * them into sentences, and does not compile while a code has none. Codes and values are added, never
 * renamed: an older release shows the sentence that the report carries beside a code it does not know.
 */

/** Why a node is in its state, where that is not plain. */
export type NodeReason =
  /** Its daemon restarts, and its resources keep running. */
  | { readonly code: "RESTARTING"; readonly leftMs: Millis }
  | { readonly code: "NEW" }
  /** `active`: what it did not stop, for nobody manages it. */
  | { readonly code: "LEFT"; readonly active?: readonly string[] }
  | { readonly code: "LEAVING" }
  | { readonly code: "FENCED" }
  /** It went without a goodbye; `mayRun`: what it ran may still run, until it is fenced. */
  | {
      readonly code: "LOST";
      readonly mayRun: boolean;
      readonly contact?: Contact;
      /** The reporting side has no quorum and is within its own grace period: it may be the one cut off. */
      readonly isOwnGrace?: true;
      /** Present while it is only silent: its grace period has not ended. */
      readonly grace?: { readonly silentMs: Millis; readonly leftMs: Millis };
    }
  /** It has not been a member since this node runs, and there is no DC. */
  | { readonly code: "UNHEARD"; readonly contact?: Contact }
  /** It has not been a member since this DC took over. */
  | { readonly code: "UNSEEN"; readonly contact?: Contact }
  /** It was started again after it had left or was fenced, and is no member yet. */
  | { readonly code: "NOT_JOINED"; readonly contact: Contact }
  /** Its status has not arrived at the DC. */
  | { readonly code: "NO_STATUS" }
  /** Somebody set it with a command. */
  | {
      readonly code: "OVERRIDE";
      readonly author: string;
      readonly reason?: string;
      readonly expires?: WallTime;
    }
  | { readonly code: "ATTRIBUTE"; readonly name: string }
  /** See untrusted-node-policy. `detail`: `why` in words, which an older release has alone. */
  | { readonly code: "UNTRUSTED"; readonly detail: string; readonly why?: Distrust };

/** Why a member is not trusted though it is alive. */
export type Distrust =
  /** Positive: ahead of the other clocks. */
  | { readonly code: "CLOCK_OFF"; readonly offsetMs: Millis }
  /** `detail`: what the system said. */
  | { readonly code: "DISK"; readonly detail: string };

/**
 * What the node that reports hears of one that is no member. After the first three codes: nothing, now.
 * `nodes`: living nodes with which it has no contact in both directions.
 */
export type Contact =
  /** Nothing since the reporting node listens. */
  | { readonly code: "NEVER"; readonly by: string; readonly forMs: Millis }
  | { readonly code: "SILENT"; readonly agoMs: Millis }
  /** Its daemon ended without a word, as its guardian told; what it ran was stopped. */
  | { readonly code: "CRASHED"; readonly agoMs: Millis }
  /** Its main loop does not respond. */
  | { readonly code: "HANGS" }
  /** It is heard, and hears none of these. */
  | { readonly code: "DEAF"; readonly nodes: readonly string[] }
  | { readonly code: "CUT"; readonly nodes: readonly string[] }
  /** It is healthy, but `by` carries on without it: it cannot reach these nodes. */
  | { readonly code: "APART"; readonly by: string; readonly nodes: readonly string[] }
  /** The connection is back, and counts once it has lasted for this much longer. */
  | { readonly code: "MENDED"; readonly nodes: readonly string[]; readonly leftMs: Millis }
  /** A daemon of that name sends from an address that does not belong to the node. */
  | { readonly code: "ELSEWHERE"; readonly address: string }
  /** What it sends can't be read. */
  | { readonly code: "UNREADABLE"; readonly cause: "key" | "version" }
  | { readonly code: "JOINING" };

/** Why a resource is stopped although it should run. */
export type StoppedReason =
  | { readonly code: "NO_DC" }
  | { readonly code: "NO_QUORUM" }
  /** It may well run: these nodes have not told what they do. */
  | { readonly code: "UNKNOWN"; readonly nodes: readonly string[] }
  /** It has a place, and is about to start there. */
  | { readonly code: "STARTS"; readonly nodes: readonly string[] }
  | { readonly code: "UNMANAGED" }
  /** No node is considered for it at all. */
  | { readonly code: "NO_CANDIDATE" }
  | { readonly code: "NO_NODE"; readonly obstacles: readonly Obstacle[] }
  /** Some nodes would do (their obstacle is empty), but something else keeps it from starting. */
  | { readonly code: "HELD_BACK"; readonly obstacles: readonly Obstacle[] };

/** Why a resource cannot run on these nodes: the first field that is set counts. None is set: it could. */
export interface Obstacle {
  readonly nodes: readonly string[];
  /** What forbids them altogether; each may say its cause (see ScoreCause). */
  readonly bans?: readonly ScorePart[];
  /** `standby`, `offline` …: they take nothing now. */
  readonly state?: string;
  /** The worst part of a score below zero. */
  readonly low?: ScorePart;
}

/** Why nothing is done with a resource until a person acts. */
export type BlockedReason =
  | { readonly code: "FAILED"; readonly nodes: readonly string[] }
  | { readonly code: "ACTIVE_TWICE"; readonly nodes: readonly string[] }
  /** The ticket is lost, and its loss-policy is freeze. */
  | { readonly code: "TICKET_FROZEN"; readonly ticket: string }
  /** The node left and did not stop it: it counts as running there until that node is back or off. */
  | { readonly code: "LEFT_ACTIVE"; readonly node: string }
  | { readonly code: "WAITS_FOR_OPERATOR" };

/** What is not well with a resource that is where it should be. */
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
  /** It runs as an earlier definition had it, since nobody manages it. */
  | { readonly code: "FORMER_DEFINITION" }
  /** Its last monitor failed, and nothing is done about that. */
  | { readonly code: "FAILING"; readonly node: string; readonly operation: string }
  /** An operation takes far longer than ever before, where that is known, or than it should. */
  | {
      readonly code: "SLOW";
      readonly node: string;
      readonly operation: string;
      readonly since: WallTime;
      readonly longestMs?: Millis;
    }
  /** It fails again and again; over at `calmAt` unless it fails once more. */
  | {
      readonly code: "FLAPPING";
      readonly times: number;
      readonly since: WallTime;
      readonly last: WallTime;
      readonly calmAt: WallTime;
    };

/** What a partition waits for before it can have quorum. */
export interface QuorumWait {
  readonly code: "WAIT_FOR_ALL";
  readonly nodes: readonly string[];
}

/** What the DC waits for before it plans. */
export type TransitionWait =
  /** Daemons that restart. */
  | { readonly code: "RESTARTING"; readonly nodes: readonly string[] }
  /** Lost nodes that stop what they run. */
  | { readonly code: "LETTING_GO"; readonly nodes: readonly string[] }
  /** Silent nodes whose grace period has not ended. */
  | { readonly code: "GRACE_PERIOD"; readonly nodes: readonly string[]; readonly leftMs: Millis }
  /** This side lacks these nodes for a quorum, and keeps its resources for now. */
  | { readonly code: "OWN_GRACE"; readonly nodes: readonly string[]; readonly leftMs: Millis }
  /** Members whose status has not arrived. */
  | { readonly code: "NO_STATUS"; readonly nodes: readonly string[] };

/** The cluster fences a node no more by itself: it did so again and again. */
export interface FencingHold {
  readonly code: "FENCING_LOOP";
  readonly target: string;
  readonly times: number;
  /** fencing-loop-window: so many times within it. */
  readonly windowMs: Millis;
  /** Then it is fenced again. */
  readonly leftMs: Millis;
}

/** The warnings that a daemon gives, by code, each with its values. */
export interface WarningValues {
  readonly NO_DC: { readonly quorum: string | null };
  /** No DC can be elected because `nodes` have lost their stored state; `absent` may still have it. */
  readonly STATE_LOST: { readonly nodes: readonly string[]; readonly absent: readonly string[] };
  readonly STATE_CONFLICT: { readonly node: string; readonly others: readonly string[] };
  readonly STATE_NOT_WRITTEN: { readonly node: string; readonly detail: string };
  /** `nodes` cannot write, so every commit takes all of `needed`; empty: no commit is possible. */
  readonly NO_FAILOVER: { readonly nodes: readonly string[]; readonly needed: readonly string[] };
  /** The node hears nobody and is not heard, until then. */
  readonly CUT_OFF: { readonly until: WallTime };
  /** The same, because the node kept falling silent. */
  readonly EXPELLED: { readonly until: WallTime };
  /** These nodes have not acknowledged the grace period. */
  readonly GRACE_NOT_IN_FORCE: { readonly nodes: readonly string[] };
  /** The longest recent interruption used most of the grace period. */
  readonly GRACE_NEARLY_OVER: {
    readonly node: string;
    readonly ms: Millis;
    readonly graceMs: Millis;
  };
  /** The definition in force, of that version, does not name the node. */
  readonly LEFT_OUT: { readonly version: number };
  /** These nodes work by a newer definition. */
  readonly OUTDATED: { readonly nodes: readonly string[] };
  /** `reason`: `why` in words, which an older release has alone. */
  readonly UNTRUSTED: { readonly node: string; readonly reason: string; readonly why?: Distrust };
  /** Positive: ahead of the other clocks. */
  readonly CLOCK_OFF: { readonly node: string; readonly offsetMs: Millis };
  /** These addresses can't be served on the node; `active`: those that are up there all the same. */
  readonly INTERFACE_FAULT: {
    readonly node: string;
    readonly resources: readonly string[];
    readonly active: readonly string[];
    readonly fault: InterfaceFault;
  };
  /** A daemon with the name of that node sends from an address that the node does not have. */
  readonly HEARD_ELSEWHERE: { readonly node: string; readonly address: string };
  readonly NAME_CONFLICT: {
    readonly node: string;
    readonly address: string;
    readonly agoMs: Millis;
  };
  readonly PLAN_FAILED: { readonly times: number; readonly detail: string };
  readonly UNFENCING_FAILED: FencingFailure;
  /** `isSpared`: the cluster needs its vote, so no device was asked. */
  readonly FENCING_FAILED: FencingFailure & { readonly isSpared: boolean };
  readonly FENCE_DEVICE_DISTRUSTED: { readonly device: string; readonly target: string };
  readonly FENCE_DEVICE_UNSAFE: Readonly<Record<"device" | "reason" | "remedy", string>>;
  readonly FENCE_DEVICES_UNCHECKED: { readonly devices: readonly string[] };
  readonly WATCHDOG_UNPROVEN: { readonly nodes: readonly string[] };
  readonly MAYBE_OFF: { readonly target: string };
  readonly LEFT_OFF: { readonly target: string; readonly detail: string };
  /** Fenced so often in a day; a window of `windowMs` would see the loop. */
  readonly FENCING_LOOP: {
    readonly target: string;
    readonly times: number;
    readonly windowMs: Millis;
  };
  /** `node` leaves once these resources are stopped, and they wait for the fencing of `targets`. */
  readonly LEAVE_WAITS: {
    readonly node: string;
    readonly resources: readonly string[];
    readonly targets: readonly string[];
    readonly patienceMs: Millis;
  };
  /** The machines start that unit when they boot, though the cluster decides where it runs. */
  readonly STARTED_AT_BOOT: StartedAtBoot & { readonly nodes: readonly string[] };
  /** The node left and did not stop these. */
  readonly LEFT_ACTIVE: { readonly node: string; readonly resources: readonly string[] };
}

interface FencingFailure {
  readonly target: string;
  readonly times: number;
  readonly detail: string;
}
