import type { BalancerInput } from "../../balancing/balancer-events.ts";
import type { RaftInput } from "../../consensus/raft-types.ts";
import type { Tick } from "../../core/machine.ts";
import type { Millis } from "../../core/units.ts";
import type { FencerInput, FencerOutput } from "../../fencing/fence-types.ts";
import type { SelfFenceInput } from "../../fencing/self-fence.ts";
import type { ChecksInput } from "../../lrm/health-checks.ts";
import type { LocalInput } from "../../lrm/local-events.ts";
import type { MembershipInput } from "../../membership/membership-io.ts";
import type { ArbitrationInput } from "../../membership/split-arbitration.ts";
import type { OperationResult } from "../../model/agents/operation.ts";
import type { ControlReply, ControlRequest, HostRequest } from "../../model/reports/control.ts";
import type { Plan } from "../../model/reports/plan.ts";
import type { CoordinatorInput, Planner } from "./coordinator-ports.ts";
import type { NodeInput } from "./node-io.ts";
import type { Coordination, NodeOrder } from "./node-message.ts";
import type { Respond } from "./replies.ts";

/** The input type of each machine of a node. */
export interface MachineInputs {
  readonly cib: RaftInput;
  readonly checks: ChecksInput;
  readonly balancer: BalancerInput;
  readonly fencer: FencerInput;
  readonly lrm: LocalInput;
  readonly member: MemberInput;
  readonly selfFence: SelfFenceInput;
  readonly membership: MembershipInput;
  readonly arbitration: ArbitrationInput;
  readonly coordinator: CoordinatorInput;
  /** Also goes to the coordinator, but ahead of the `coordinator` inputs. */
  readonly dcRole: DcRoleInput;
  readonly router: RouterInput;
  readonly requests: RequestInput;
  readonly failing: FailureInput;
  readonly hostRequests: HostRequestInput;
  readonly questions: QuestionInput;
  readonly retries: RetryInput;
  readonly leave: LeaveInput;
  readonly calm: CalmInput;
  /** `hurry` sends all pending timeline entries at once. */
  readonly sharing: Tick | { readonly kind: "hurry" };
  readonly restarts: RestartInput;
}

/** The inputs of `restart-grace.ts`. */
export type RestartInput =
  | { readonly kind: "tick" }
  /** The daemon must exit and leave its resources running. */
  | { readonly kind: "begin"; readonly isCutOff: boolean; readonly seats: readonly string[] }
  /** A peer announces its restart. */
  | { readonly kind: "back-soon"; readonly node: string; readonly forMs: Millis }
  /** A peer confirms this node's restart. */
  | { readonly kind: "noted"; readonly node: string }
  /** A member reports that it is waiting for that incarnation to restart. */
  | {
      readonly kind: "awaited";
      readonly node: string;
      readonly incarnation: number;
      readonly forMs: Millis;
    };

export type LeaveInput = {
  readonly kind:
    | "tick"
    | "begin"
    /** The request to leave has been sent to a coordinator. */
    | "heard"
    /** This node may leave: only resources that must not be stopped are still active. */
    | "released"
    /** This node has stopped everything by itself. */
    | "stopped"
    | "handed-over";
};

/** `settled`: the cluster has nothing left to do. */
export interface CalmInput {
  readonly kind: "tick" | "settled";
}

/** The partition that a coordinator manages. */
interface Partition {
  readonly by: Coordination;
  /** Name to incarnation, this node included. */
  readonly members: ReadonlyMap<string, number>;
}

/** This node takes the DC role, keeps it in a new view, or gives it up. */
export type DcRoleInput =
  | ({ readonly kind: "take" } & Partition)
  | ({
      readonly kind: "view";
      readonly lost: readonly string[];
      readonly joined: readonly string[];
    } & Partition)
  | { readonly kind: "give-up" };

export interface PlanQuery {
  readonly input: Parameters<Planner>;
  readonly answer: (plan: Plan | undefined) => void;
}

export type QuestionInput =
  | { readonly kind: "tick" }
  | ({ readonly kind: "ask" } & PlanQuery)
  /** Cancels all open questions. */
  | { readonly kind: "drop" };

/** A request to treat a resource as failed on a node. */
export interface RequestedFailure {
  readonly resource: string;
  readonly node: string;
  readonly respond: Respond;
}

export type FailureInput =
  | Tick
  /** `name` is the resource's name on that node; `by` is the DC that gives the order. */
  | {
      readonly kind: "ask";
      readonly wanted: RequestedFailure;
      readonly by: Coordination;
      readonly name: string;
      readonly reason: string;
    }
  | { readonly kind: "result"; readonly result: OperationResult };

export type HostRequestInput =
  | { readonly kind: "ask"; readonly request: HostRequest; readonly respond: Respond }
  | Extract<NodeInput, { readonly kind: "host-answer" }>;

export type RequestInput =
  | Tick
  | { readonly kind: "handle"; readonly request: ControlRequest; readonly respond: Respond }
  /** The cluster has settled. */
  | { readonly kind: "settled" }
  /** This node is no longer the coordinator, so it cannot report when the cluster settles. */
  | { readonly kind: "close" };

export type RouterInput =
  | Tick
  | { readonly kind: "request"; readonly request: ControlRequest; readonly respond: Respond }
  /** A request that a peer forwarded to this node, or to the coordinator that it expects here. */
  | {
      readonly kind: "ask";
      readonly from: string;
      readonly id: number;
      readonly request: ControlRequest;
    }
  | {
      readonly kind: "answer";
      readonly from: string;
      readonly id: number;
      readonly reply: ControlReply;
    }
  /** A node was lost, so requests to it will not be answered. */
  | { readonly kind: "node-lost"; readonly node: string };

export type TakePlan = (plan: Plan | undefined) => void;

export type RetryInput =
  | { readonly kind: "tick" }
  /** The current plan is complete. */
  | { readonly kind: "settled" }
  | { readonly kind: "result"; readonly result: OperationResult }
  /** The plan requested by `ask`; undefined if it cannot be computed. */
  | { readonly kind: "answer"; readonly plan: Plan | undefined; readonly take: TakePlan }
  /**
   * Fencing failed after a failed stop. The next plan retries the stop, and another failure leads
   * to another fencing attempt.
   */
  | { readonly kind: "fencing-failed"; readonly node: string }
  /** An operator cleaned up failures, which resets the backoff. */
  | { readonly kind: "cleaned-up" }
  /** This node's coordinator role has ended. */
  | { readonly kind: "role-ended" };

/** The inputs of the order executor. */
export type MemberInput =
  /** Report the status and obey the sender. `held` lists the keys of accepted orders not yet begun. */
  | {
      readonly kind: "collect";
      readonly from: string;
      readonly by: Coordination;
      readonly held: readonly string[];
    }
  /** That node is no longer a member: it gives no orders here. */
  | { readonly kind: "node-lost"; readonly node: string }
  /** Report the status without accepting orders from the sender. */
  | { readonly kind: "show"; readonly from: string; readonly by: Coordination }
  | {
      readonly kind: "order";
      readonly from: string;
      readonly by: Coordination;
      readonly order: NodeOrder;
    };

/** The callbacks of open status queries to fence devices, by key. */
export type PendingProbes = Map<
  string,
  (output: Extract<FencerOutput, { kind: "probed" }>) => void
>;
