import type { CibCommand, CibResult } from "../../model/cluster/cib.ts";
import type { MachineInputs } from "./machine-inputs.ts";

/** An input for one machine, or a callback that must run after the preceding events. */
export type NodeEvent =
  | {
      [To in keyof MachineInputs]: { readonly to: To; readonly input: MachineInputs[To] };
    }[keyof MachineInputs]
  | { readonly to: "rule"; readonly act: () => void };

/**
 * The queue through which the parts of a node communicate.
 *
 * A part never steps another part's machine; it adds an event. `take-event.ts` processes the events in
 * order and carries out all outputs of a step before the next. A machine is therefore never
 * re-entered, and its last input is the newest. Events for the coordinator come last, so that it
 * decides with complete information.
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

  /** Delivers the result of a proposal. */
  decided(id: string, result: CibResult): void {
    this.#proposals.decided(id, result);
  }

  /** Runs `act` after the events queued so far, but before those for the coordinator. */
  later(act: () => void): void {
    this.#events.push({ to: "rule", act });
  }

  /** Runs `act` after the events queued so far and their consequences. */
  atLast(act: () => void): void {
    this.#decisions.push({ to: "rule", act });
  }

  next(): NodeEvent | undefined {
    return this.#events.shift() ?? this.#decisions.shift();
  }
}

type Done = (result: CibResult) => void;

/** Changes of the CIB that this node has proposed and that are not decided yet. */
class Proposals {
  readonly #incarnation: number;
  readonly #open = new Map<string, Done>();
  #count = 0;

  constructor(incarnation: number) {
    this.#incarnation = incarnation;
  }

  /** Registers a proposal and returns its id. `done` receives the result. */
  open(done: Done): string {
    this.#count += 1;
    const id = `${this.#incarnation}-${this.#count}`;
    this.#open.set(id, done);
    return id;
  }

  decided(id: string, result: CibResult): void {
    const done = this.#open.get(id);
    this.#open.delete(id);
    done?.(result);
  }
}
