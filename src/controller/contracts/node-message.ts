import type { Instant } from "../../core/units.ts";
import type {
  LocalStatus,
  OperationRequest,
  OperationResult,
} from "../../model/agents/operation.ts";
import type { LeftActive } from "../../model/cluster/cluster-status.ts";
import type { Failback } from "../../model/definition/failback.ts";
import type { ControlReply, ControlRequest, TimelineEntry } from "../../model/reports/control.ts";
import type { NodeCommand } from "../../transition/transition-events.ts";
import type { StandingCause } from "../timeline/incident-recorder.ts";
import type { KeptResource } from "./kept-resources.ts";
import { hasMessageShape } from "./message-shape.ts";
import type { StatusDelta } from "./status-delta.ts";

/** Who speaks for the cluster: the DC of a term, or the acting coordinator of a minority. */
export interface Coordination {
  readonly term: number;
  /** True: no quorum behind it; it never changes the CIB. */
  readonly acting: boolean;
}

/** What nodes say to one another over the reliable channel. JSON on the wire. */
export type NodeMessage =
  | StandingMessage
  | { readonly t: "raft"; readonly body: unknown }
  /** Coordinator to member: tell me all you know of yourself, and report to me from now on. */
  | { readonly t: "collect"; readonly by: Coordination }
  | { readonly t: "status"; readonly by: Coordination; readonly status: LocalStatus }
  | { readonly t: "delta"; readonly by: Coordination; readonly delta: StatusDelta }
  | { readonly t: "order"; readonly by: Coordination; readonly order: NodeOrder }
  /** Answer to an order that is no agent run. */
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
      /** Earlier releases neither send nor read it. */
      readonly standing?: StandingCause;
    }
  /** A control request that only the coordinator can answer, and its reply. */
  | { readonly t: "ask"; readonly id: number; readonly request: ControlRequest }
  | { readonly t: "answer"; readonly id: number; readonly reply: ControlReply }
  /** My daemon restarts and leaves its resources running: wait for me for so long. */
  | { readonly t: "back-soon"; readonly forMs: number }
  /**
   * Member to coordinator: that node restarts its daemon, and is waited for. Who has just started was not
   * there when it said so. Earlier releases don't know the word.
   */
  | {
      readonly t: "awaited";
      readonly node: string;
      readonly incarnation: number;
      readonly forMs: number;
    }
  /** Answer to it: you are waited for. */
  | { readonly t: "back-soon-noted" }
  /** Coordinator to member: feed your watchdog no more. Answered by `done`. */
  | {
      readonly t: "self-fence";
      readonly by: Coordination;
      readonly key: string;
      readonly reason: string;
    }
  /** Coordinator to member: have that device let you in (`on`). Answered by `done`. */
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
  /** Member to coordinator: my wall clock shows that. */
  | { readonly t: "clock"; readonly wall: number }
  /** Member to coordinator: by the load of my host I can take this part of the usual work. */
  | { readonly t: "load"; readonly part: number }
  /** Member to coordinator: I report to somebody else, or to nobody; ask for my status. */
  | { readonly t: "ask-me" }
  /**
   * Member to coordinator: move my resources away, I want to leave. With `active` to every member: I
   * go now, and these go on running here (an earlier release takes it for the wish).
   */
  | { readonly t: "leaving"; readonly active?: readonly LeftActive[] }
  /** To a node that is in no view with this one: the committed definition is newer than yours. */
  | { readonly t: "definition"; readonly version: number; readonly text: string }
  /** DC to members: what goes back to a better node, and when. Earlier releases don't know the word. */
  | { readonly t: "failbacks"; readonly waiting: readonly SharedFailback[] }
  /** Entries of the timeline that the other node lacks; `known`: see `TimelineBatch`. */
  | {
      readonly t: "history";
      readonly entries: readonly TimelineEntry[];
      readonly known?: Readonly<Record<string, number>>;
    };

/** What a coordinator may tell a node: steps of a transition, and housekeeping outside of one. */
export type NodeOrder =
  | NodeCommand
  /** Make the neighbours know the addresses that are up here (after a partition healed). */
  | {
      readonly kind: "announce";
      readonly term: number;
      /** Absent: none, or the DC is older. */
      readonly kept?: readonly KeptResource[];
    }
  /** Something active is to count as failed; only to nodes that have the feature. */
  | {
      readonly kind: "fail";
      readonly key: string;
      readonly term: number;
      readonly resource: string;
      readonly reason: string;
    }
  /** A drill: hear nobody and be heard by nobody for that time. Only to nodes that have the feature. */
  | {
      readonly kind: "cut-off";
      readonly key: string;
      readonly term: number;
      readonly forMs: number;
      /** Not a drill: the node keeps falling silent (`grace/flapping.ts`). */
      readonly isExpelled?: true;
    }
  /** An agent on another node sets a transient attribute of this one; null: it goes. */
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
 * Reads a message of an authenticated peer; undefined if it is none that this version knows, or
 * lacks what one of its type must have. Peers share our key but not always our version.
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

/** As members get it. */
export interface SharedFailback extends Failback {
  readonly resource: string;
}

/** What one member holds. */
export interface StandingOrders {
  /** The view with the incarnations, the member included. */
  readonly members: Readonly<Record<string, number>>;
  readonly cibIndex: number;
  /** Of the member's own status. */
  readonly revision: number;
  /** By the node that is lost: what the member starts then. */
  readonly starts: Readonly<Record<string, readonly OperationRequest[]>>;
}

/** Only to and from nodes that have the feature. */
export type StandingMessage =
  /** DC to member: hold these, and no others. Without `orders`: hold none. */
  | {
      readonly t: "standing";
      readonly by: Coordination;
      readonly id: number;
      readonly orders?: StandingOrders;
    }
  /** Member to DC: I hold what you sent under that id. `at`: by my clock. */
  | {
      readonly t: "standing-held";
      readonly by: Coordination;
      readonly id: number;
      readonly at: Instant;
    }
  /** DC to member: you may act by it. With the time of the question that it answers. */
  | {
      readonly t: "standing-lease";
      readonly by: Coordination;
      readonly id: number;
      readonly at: Instant;
    };

/** How the keys of their requests begin. */
export const STANDING_KEY = "standing/";
