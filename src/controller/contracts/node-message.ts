import type { LocalStatus, OperationResult } from "../../model/agents/operation.ts";
import type { LeftActive } from "../../model/cluster/cluster-status.ts";
import type { Failback } from "../../model/definition/failback.ts";
import type { ControlReply, ControlRequest, TimelineEntry } from "../../model/reports/control.ts";
import type { Hold } from "../../model/reports/hold-catalogue.ts";
import type { NodeCommand } from "../../transition/transition-events.ts";
import type { DeviceMessage } from "./device-message.ts";
import { hasMessageShape } from "./message-shape.ts";
import type { RecoveryMessage } from "./recovery-message.ts";
import type { StatusDelta } from "./status-delta.ts";
import type { KeptResource } from "./surplus-copies.ts";

/** A coordinator role: the DC of a term, or the acting coordinator of a minority. */
export interface Coordination {
  readonly term: number;
  /** The coordinator has no quorum and never changes the CIB. */
  readonly acting: boolean;
}

/** The messages between nodes, sent as JSON over the reliable channel. */
export type NodeMessage =
  | DeviceMessage
  | RecoveryMessage
  | { readonly t: "raft"; readonly body: unknown }
  /** Coordinator to member: send your full status, and report to me from now on. */
  | { readonly t: "collect"; readonly by: Coordination }
  | { readonly t: "status"; readonly by: Coordination; readonly status: LocalStatus }
  | { readonly t: "delta"; readonly by: Coordination; readonly delta: StatusDelta }
  | { readonly t: "order"; readonly by: Coordination; readonly order: NodeOrder }
  /** The answer to an order that runs no agent. */
  | {
      readonly t: "done";
      readonly by: Coordination;
      readonly key: string;
      readonly ok: boolean;
      readonly detail?: string;
    }
  | {
      readonly t: "result";
      readonly by: Coordination;
      readonly result: OperationResult;
    }
  /** A control request that only the coordinator can answer, and its reply. */
  | { readonly t: "ask"; readonly id: number; readonly request: ControlRequest }
  | { readonly t: "answer"; readonly id: number; readonly reply: ControlReply }
  /** The sender restarts its daemon with resources running, and asks peers to wait `forMs`. */
  | { readonly t: "back-soon"; readonly forMs: number }
  /**
   * Member to coordinator: that node is restarting its daemon. A newly started coordinator has
   * missed the announcement. Earlier releases ignore this message.
   */
  | {
      readonly t: "awaited";
      readonly node: string;
      readonly incarnation: number;
      readonly forMs: number;
    }
  /** Confirms a `back-soon`. */
  | { readonly t: "back-soon-noted" }
  /** Coordinator to member: stop feeding your watchdog. Answered by `done`. */
  | {
      readonly t: "self-fence";
      readonly by: Coordination;
      readonly key: string;
      readonly reason: string;
    }
  /**
   * DC to member, since 0.4: the fencing record `id` says that this incarnation or boot is off. With `mustStop`, no
   * device will cut the member's power.
   */
  | {
      readonly t: "counted-off";
      readonly by: Coordination;
      readonly id: string;
      readonly incarnation?: number | undefined;
      readonly boot?: string | undefined;
      readonly mustStop: boolean;
      /** The age of the record. */
      readonly ageMs?: number;
    }
  /** The answer to `counted-off`: the stale copies and, if there are any, what will end them. */
  | {
      readonly t: "still-active";
      readonly id: string;
      readonly resources: readonly string[];
      readonly remedy?: StaleRemedy;
      /** The stale copies that the member has stopped since the record was made. */
      readonly stopped?: readonly string[];
    }
  /** Coordinator to member: unfence yourself with that device (`on`). Answered by `done`. */
  | {
      readonly t: "unfence";
      readonly by: Coordination;
      readonly key: string;
      readonly device: string;
      readonly timeoutMs: number;
    }
  /** To all members, since 0.3: why the sender cannot write its state; without `detail`, it can. */
  | { readonly t: "disk"; readonly detail?: string }
  /** To all members, since 0.3: an operator has run `paceline node recover`. */
  | { readonly t: "accept-loss"; readonly author: string }
  /** To all members of a side without quorum, since 0.4: an operator has run `paceline fence confirm`. */
  | { readonly t: "confirmed"; readonly target: string; readonly author: string }
  /** Since 0.4: an operator has run `paceline node choose-state` for the receiver. */
  | { readonly t: "choose-state"; readonly author: string }
  /** Since 0.4: the sender has yielded to these takeovers. `changed` has its agents' records, if they may be newer. */
  | {
      readonly t: "former-records";
      readonly takeovers: readonly string[];
      readonly changed?: Readonly<Record<string, string>>;
    }
  /** Member to coordinator: the holds that delay its orders, for the status. Release 0.4 ignores this message. */
  | { readonly t: "holds"; readonly holds: readonly Hold[] }
  /** Member to coordinator: the member's wall clock. */
  | { readonly t: "clock"; readonly wall: number }
  /** Member to coordinator: the share of the usual work that the member's load allows. */
  | { readonly t: "load"; readonly part: number }
  /** Member to coordinator: I am not reporting to you; collect my status. It accepts no term below `term`. */
  | { readonly t: "ask-me"; readonly term?: number }
  /**
   * Member to coordinator: a request to leave. With `active`, to all members: the sender is leaving
   * now, and these resources keep running. Earlier releases read both forms as the request.
   */
  | { readonly t: "leaving"; readonly active?: readonly LeftActive[] }
  /** To a node outside the view: a committed definition that is newer than its own. */
  | {
      readonly t: "definition";
      readonly version: number;
      readonly text: string;
      readonly epoch?: string;
    }
  /** DC to members: the pending failbacks. Earlier releases ignore this message. */
  | { readonly t: "failbacks"; readonly waiting: readonly SharedFailback[] }
  /** Entries of the timeline that the other node lacks; `known`: see `TimelineBatch`. */
  | {
      readonly t: "history";
      readonly entries: readonly TimelineEntry[];
      readonly known?: Readonly<Record<string, number>>;
    };

export type StaleRemedy = "watchdog" | "device" | "stop";

/** An order from a coordinator: a step of a transition, or housekeeping. */
export type NodeOrder =
  | NodeCommand
  /** Announce the active addresses to the neighbours, after a partition has healed. */
  | {
      readonly kind: "announce";
      readonly term: number;
      /** Absent if there are none, or if the DC runs an earlier release. */
      readonly kept?: readonly KeptResource[];
    }
  /** Treat an active resource as failed. Sent only to nodes that have the feature. */
  | {
      readonly kind: "fail";
      readonly key: string;
      readonly term: number;
      readonly resource: string;
      readonly reason: string;
    }
  /** End a block that the node has reported. Without `confirmedBy`, run the stop again. */
  | {
      readonly kind: "unblock";
      readonly term: number;
      readonly resource: string;
      readonly id: string;
      readonly confirmedBy?: string | undefined;
    }
  /** Drop all cluster traffic for a drill. Sent only to nodes that have the feature. */
  | {
      readonly kind: "cut-off";
      readonly key: string;
      readonly term: number;
      readonly forMs: number;
      /** Not a drill: the node keeps falling silent (`grace/flapping.ts`). */
      readonly isExpelled?: true;
    }
  /** Set a transient attribute for an agent on another node. Null removes it. */
  | {
      readonly kind: "set-attribute";
      readonly term: number;
      readonly name: string;
      readonly value: string | null;
    };

export function encodeMessage(message: NodeMessage): Uint8Array {
  return new TextEncoder().encode(JSON.stringify(message));
}

/**
 * Decodes a message from an authenticated peer, which may run another release. Returns undefined if
 * the type is unknown or a required field is missing.
 */
export function decodeMessage(payload: Uint8Array): NodeMessage | undefined {
  let value: unknown;
  try {
    value = JSON.parse(new TextDecoder().decode(payload));
  } catch {
    return undefined;
  }
  return hasMessageShape(value) ? (value as NodeMessage) : undefined;
}

/** A failback as the DC sends it to the members. */
export interface SharedFailback extends Failback {
  readonly resource: string;
}
