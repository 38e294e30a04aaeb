import { type Note, type NoteLevel, note } from "../core/note.ts";
import type { LocalStatus, OperationResult } from "../model/agents/operation.ts";
import type { LocalOutput } from "./local-events.ts";

/**
 * Orders the outputs of a step. Agent runs come first, so that nothing delays a takeover. The
 * status precedes the results, so that a DC acting on a result already has the matching status.
 */
export class StepOutputs {
  #actions: LocalOutput[] = [];
  #results: LocalOutput[] = [];
  #notes: LocalOutput[] = [];

  action(output: LocalOutput): void {
    this.#actions.push(output);
  }

  result(result: OperationResult): void {
    this.#results.push({ kind: "result", result });
  }

  allStopped(failed: readonly string[]): void {
    this.#results.push({ kind: "all-stopped", failed });
  }

  note(
    level: NoteLevel,
    event: string,
    message: string,
    fields?: Readonly<Record<string, unknown>>,
  ): void {
    this.#notes.push(note(level, event, message, fields));
  }

  say(said: Note | undefined): void {
    if (said !== undefined) this.#notes.push(said);
  }

  /** Takes all outputs, inserting the status if there is one. */
  take(status: LocalStatus | undefined): LocalOutput[] {
    const outputs = [...this.#actions];
    if (status !== undefined) outputs.push({ kind: "status-changed", status });
    outputs.push(...this.#results, ...this.#notes);
    this.#actions = [];
    this.#results = [];
    this.#notes = [];
    return outputs;
  }
}
