import type { CibResult } from "../../model/cluster/cib.ts";

type Done = (result: CibResult) => void;

/** Changes of the CIB that this node has proposed and that are not decided yet. */
export class Proposals {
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
