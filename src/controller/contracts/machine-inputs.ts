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
import type { ControlReply, ControlRequest, LogRequest } from "../../model/reports/control.ts";
import type { Plan } from "../../model/reports/plan.ts";
import type { CoordinatorInput, Planner } from "./coordinator-ports.ts";
import type { NodeInput } from "./node-io.ts";
import type { Coordination, NodeOrder } from "./node-message.ts";
import type { Respond } from "./replies.ts";

/** The machines of a node, and what each of them takes. */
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
  /** Goes to the coordinator as well, but before all that is decided in that role. */
  readonly dcRole: DcRoleInput;
  readonly router: RouterInput;
  readonly requests: RequestInput;
  readonly failing: FailureInput;
  readonly logs: LogInput;
  readonly questions: QuestionInput;
  readonly retries: RetryInput;
  readonly leave: LeaveInput;
  readonly calm: CalmInput;
  /** `hurry`: the others are to have all at once. */
  readonly sharing: Tick | { readonly kind: "hurry" };
  readonly restarts: RestartInput;
}

/** What the rules of `restart-grace.ts` take. */
export type RestartInput =
  | { readonly kind: "tick" }
  /** The daemon is to end, and to leave its resources running. */
  | { readonly kind: "begin"; readonly isCutOff: boolean }
  /** That node restarts, and is to be waited for. */
  | { readonly kind: "back-soon"; readonly node: string; readonly forMs: Millis }
  /** That node knows that this one restarts. */
  | { readonly kind: "noted"; readonly node: string }
  /** Somebody else says that a node, in that incarnation, is waited for. */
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
    /** There is a coordinator that knows of our wish. */
    | "heard"
    /** The cluster lets this node go: nothing is active here but what nobody may stop. */
    | "released"
    /** This node has stopped everything by itself. */
    | "stopped"
    | "handed-over";
};

/** `settled`: the cluster has nothing left to do. */
export interface CalmInput {
  readonly kind: "tick" | "settled";
}

/** Who the coordinator has to do with. */
interface Partition {
  readonly by: Coordination;
  /** Name to incarnation, this node included. */
  readonly members: ReadonlyMap<string, number>;
  readonly quorate: boolean;
}

/** This node takes the coordinator's role, keeps it in another view, or gives it up. */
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
  /** Nobody waits for the answers any more. */
  | { readonly kind: "drop" };

/** What a node is to count as failed, and who wants to know of it. */
export interface RequestedFailure {
  readonly resource: string;
  readonly node: string;
  readonly respond: Respond;
}

export type FailureInput =
  | Tick
  /** `name`: what the node calls it; `by`: the DC that orders it. */
  | {
      readonly kind: "ask";
      readonly wanted: RequestedFailure;
      readonly by: Coordination;
      readonly name: string;
      readonly reason: string;
    }
  | { readonly kind: "result"; readonly result: OperationResult };

export type LogInput =
  | { readonly kind: "ask"; readonly request: LogRequest; readonly respond: Respond }
  | Extract<NodeInput, { readonly kind: "log-read" }>;

export type RequestInput =
  | Tick
  | { readonly kind: "handle"; readonly request: ControlRequest; readonly respond: Respond }
  /** The cluster has settled. */
  | { readonly kind: "settled" }
  /** This node is the coordinator no longer: nobody here can say when the cluster settles. */
  | { readonly kind: "close" };

export type RouterInput =
  | Tick
  | { readonly kind: "request"; readonly request: ControlRequest; readonly respond: Respond }
  /** A request that another node passed on: for this node, or for the coordinator that it believes to be here. */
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
  /** A node went away: what was asked of it will not be answered. */
  | { readonly kind: "node-lost"; readonly node: string };

export type TakePlan = (plan: Plan | undefined) => void;

export type RetryInput =
  | { readonly kind: "tick" }
  /** Nothing is left to do by the plan in force. */
  | { readonly kind: "settled" }
  /** The result of an operation has arrived. */
  | { readonly kind: "result"; readonly result: OperationResult }
  /** What was asked by `ask`; undefined: no such plan can be made. */
  | { readonly kind: "answer"; readonly plan: Plan | undefined; readonly take: TakePlan }
  /**
   * A node can't be fenced for a stop that failed there: the next plan has the stop tried again, and
   * one that fails has the node fenced again.
   */
  | { readonly kind: "fencing-failed"; readonly node: string }
  /** A person had failures forgotten: the pauses begin anew. */
  | { readonly kind: "cleaned-up" }
  /** Another node coordinates, or nobody. */
  | { readonly kind: "role-ended" };

/** What a coordinator wants of this node. */
export type MemberInput =
  /** Its status, and to give it orders. `held`: keys of orders that this node has taken and not begun. */
  | {
      readonly kind: "collect";
      readonly from: string;
      readonly by: Coordination;
      readonly held: readonly string[];
    }
  /** That node is no longer a member: it gives no orders here. */
  | { readonly kind: "node-lost"; readonly node: string }
  /** Its status alone: the coordinator gives no orders here. */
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
