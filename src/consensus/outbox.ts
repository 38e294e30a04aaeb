import type { RaftOutput, Write } from "./raft-types.ts";

/** The state that a write makes durable. */
export interface WriteMark {
  /** The end of the log after the write. */
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** The term of this node's vote for itself, if the write contains one. */
  readonly voteTerm: number | undefined;
}

/**
 * Collects the outputs and writes of a step. All writes become one persist. A promise (a vote or an
 * acknowledgement) waits for the latest pending write, whether of this step or an earlier one.
 */
export class Outbox {
  #outputs: RaftOutput[] = [];
  #writes: Write[] = [];
  #promises: RaftOutput[] = [];
  #nextId = 1;
  #lastStored = 0;
  readonly #marks: { readonly id: number; readonly mark: WriteMark }[] = [];
  readonly #held: { readonly id: number; readonly outputs: readonly RaftOutput[] }[] = [];

  emit(output: RaftOutput): void {
    this.#outputs.push(output);
  }

  promise(output: RaftOutput): void {
    this.#promises.push(output);
  }

  write(write: Write): void {
    this.#writes.push(write);
  }

  /** Marks all writes up to `id` as durable, and releases the promises that waited for them. */
  stored(id: number): readonly WriteMark[] {
    this.#lastStored = Math.max(this.#lastStored, id);
    const done: WriteMark[] = [];
    while (this.#marks.length > 0 && this.#marks[0]!.id <= id) done.push(this.#marks.shift()!.mark);
    while (this.#held.length > 0 && this.#held[0]!.id <= id) {
      this.#outputs.push(...this.#held.shift()!.outputs);
    }
    return done;
  }

  /** Ends the step. */
  flush(mark: WriteMark): readonly RaftOutput[] {
    if (this.#writes.length > 0) {
      const id = this.#nextId++;
      this.#marks.push({ id, mark });
      // The persist goes first: the code that performs the outputs may step the machine again in between (a snapshot
      // taken at once), and writes must reach the storage in the order of their ids.
      const [writes, whenDurable] = [this.#writes, this.#promises];
      this.#outputs.unshift({ kind: "persist", id, writes, whenDurable });
    } else if (this.#promises.length > 0) {
      const last = this.#nextId - 1;
      if (last > this.#lastStored) this.#held.push({ id: last, outputs: this.#promises });
      else this.#outputs.push(...this.#promises);
    }
    const outputs = this.#outputs;
    this.#outputs = [];
    this.#writes = [];
    this.#promises = [];
    return outputs;
  }
}
