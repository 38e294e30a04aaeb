import type { BalancerInput } from "../../balancing/balancer-events.ts";
import type { RaftInput } from "../../consensus/raft-types.ts";
import type { Tick } from "../../core/machine.ts";
import type { Millis } from "../../core/units.ts";
import type { FencerInput } from "../../fencing/fence-types.ts";
import type { SelfFenceInput } from "../../fencing/self-fence.ts";
import type { ChecksInput } from "../../lrm/health-checks.ts";
import type { LocalInput } from "../../lrm/local-events.ts";
import type { MembershipInput } from "../../membership/membership-io.ts";
import type { ArbitrationInput } from "../../membership/split-arbitration.ts";
import type { CibCommand, CibResult } from "../../model/cluster/cib.ts";
import { Proposals } from "../definition/proposals.ts";
import type { CalmInput } from "../leadership/dc-choice.ts";
import type { LeaveInput } from "../leadership/leave-sequence.ts";
import type { DcRoleInput } from "../planning/coordinator-inputs.ts";
import type { QuestionInput } from "../planning/what-if-plans.ts";
import type { FailureInput } from "../requests/fail-requests.ts";
import type { LogInput } from "../requests/log-requests.ts";
import type { RequestInput } from "../requests/request-handler.ts";
import type { RouterInput } from "../requests/request-router.ts";
import type { RetryInput } from "../retries/retry-ports.ts";
import type { MemberInput } from "../state/order-executor.ts";
import type { CoordinatorInput } from "./coordinator-ports.ts";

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

/** One input for one machine, or the rest of a rule that has to see what came of the events before it. */
export type NodeEvent =
  | {
      [To in keyof MachineInputs]: { readonly to: To; readonly input: MachineInputs[To] };
    }[keyof MachineInputs]
  | { readonly to: "rule"; readonly act: () => void };

/**
 * What the parts of a node want of each other.
 *
 * No part steps the machine of another one: it adds an event, and returns. `node.ts` takes the events
 * one by one, in the order in which they were added, and carries out all outputs of a step before the next.
 * So no machine is stepped while its own outputs are still being carried out, and what it is told last is
 * what is newest. The coordinator comes after all others: it decides once everything else is known.
 */
export class EventQueue {
  readonly #events: NodeEvent[] = [];
  readonly #decisions: NodeEvent[] = [];
  readonly #proposals: Proposals;

  constructor(incarnation: number) {
    this.#proposals = new Proposals(incarnation);
  }

  add<To extends keyof MachineInputs>(to: To, input: MachineInputs[To]): void {
    const event = { to, input } as NodeEvent;
    if (to === "coordinator") this.#decisions.push(event);
    else this.#events.push(event);
  }

  /** Proposes a change of the CIB; `done` is called once it is committed and applied, or refused. */
  propose(command: CibCommand, done: (result: CibResult) => void): void {
    this.add("cib", { kind: "propose", id: this.#proposals.open(done), command });
  }

  /** What came of a proposal. */
  decided(id: string, result: CibResult): void {
    this.#proposals.decided(id, result);
  }

  /** What is to be done once the events before it have been taken. */
  later(act: () => void): void {
    this.#events.push({ to: "rule", act });
  }

  /** What is to be done once all that follows from the events before it is known. */
  atLast(act: () => void): void {
    this.#decisions.push({ to: "rule", act });
  }

  /** The next event to take; undefined: nothing is left. */
  next(): NodeEvent | undefined {
    return this.#events.shift() ?? this.#decisions.shift();
  }
}
