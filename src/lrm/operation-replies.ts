import { EXECUTION, OCF } from "../model/agents/exit-code.ts";
import type { OperationRequest, OperationResult } from "../model/agents/operation.ts";
import { AnswerMemory } from "./answer-memory.ts";
import type { LocalRecords } from "./local-records.ts";
import type { RecordedOutcome } from "./ocf-outcome.ts";
import { managementRequest } from "./request-check.ts";
import type { StepOutputs } from "./step-outputs.ts";

export const CANCELLED: RecordedOutcome = {
  rc: OCF.genericError,
  status: EXECUTION.cancelled,
  exitReason: "cancelled",
};

export const DONE: RecordedOutcome = { rc: OCF.success, status: EXECUTION.done, exitReason: "" };

/** Sends results and refusals to the DC, and answers repeated requests from a cache. */
export class OperationReplies {
  readonly #records: LocalRecords;
  readonly #outputs: StepOutputs;
  readonly #memory: AnswerMemory;

  constructor(records: LocalRecords, outputs: StepOutputs, answersMax: number) {
    this.#records = records;
    this.#outputs = outputs;
    this.#memory = new AnswerMemory(answersMax);
  }

  /** Answers from memory; false if this was never answered. */
  repeat(request: OperationRequest): boolean {
    const answered = this.#memory.get(request.term, request.key);
    if (answered !== undefined) this.#outputs.result({ ...answered, duplicate: true });
    return answered !== undefined;
  }

  reply(request: OperationRequest, record: OperationResult["record"], unnoticedMs?: number): void {
    const result = this.#records.resultOf(request, record);
    this.#remember(unnoticedMs === undefined ? result : { ...result, unnoticedMs });
  }

  cancelled(request: OperationRequest): void {
    this.#remember(this.#records.transientResult(request, CANCELLED));
  }

  /** Refusals are not cached, because the same key may be accepted later. */
  refuse(
    request: OperationRequest,
    refused: NonNullable<OperationResult["refused"]>,
    exitReason: string,
  ): void {
    const outcome = { rc: OCF.genericError, status: EXECUTION.invalid, exitReason };
    this.#outputs.result({ ...this.#records.transientResult(request, outcome), refused });
    this.#records.markChanged();
  }

  /** Answers an input that runs no agent, if it has a key. */
  management(
    input: { resource: string; key?: string; intervalMs?: number },
    operation: string,
    term: number,
    outcome: RecordedOutcome,
  ): void {
    if (input.key === undefined) return;
    const request = managementRequest(input, operation, term);
    this.#outputs.result(this.#records.transientResult(request, outcome));
  }

  #remember(result: OperationResult): void {
    this.#memory.remember(result);
    this.#outputs.result(result);
  }
}
