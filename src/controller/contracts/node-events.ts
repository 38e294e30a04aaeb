import type { CibCommand, CibResult } from "../../model/cluster/cib.ts";
import type { MachineInputs } from "./machine-inputs.ts";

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

type Done = (result: CibResult) => void;

/** Changes of the CIB that this node has proposed and that are not decided yet. */
class Proposals {
  readonly #incarnation: number;
  readonly #open = new Map<string, Done>();
  #count = 0;

  constructor(incarnation: number) {
    this.#incarnation = incarnation;
  }

  /** The id of a new proposal; `done` is called with its result. */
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
