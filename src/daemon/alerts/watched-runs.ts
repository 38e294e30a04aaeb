import type { NodeInput, NodeOutput } from "../../controller/contracts/node-io.ts";
import { REPEATED } from "../../lrm/outcome-note.ts";
import type { AgentCommand, AgentOutcome } from "../../model/agents/operation.ts";

export interface EndedRun {
  readonly command: AgentCommand;
  readonly outcome: AgentOutcome;
}

/** Matches agent runs with their results. It must see every step of the machine. */
export class WatchedRuns {
  readonly #running = new Map<number, AgentCommand>();

  /** The run that ended with this step, unless it was cancelled or its result does not count. */
  follow(input: NodeInput, outputs: readonly NodeOutput[]): EndedRun | undefined {
    for (const output of outputs) {
      if (output.kind === "run") this.#running.set(output.command.runId, output.command);
    }
    if (input.kind !== "agent-done") return undefined;
    const { runId, outcome } = input;
    const command = this.#running.get(runId);
    this.#running.delete(runId);
    if (command === undefined || outcome.reason === "cancelled") return undefined;
    if (command.adoptedPid !== undefined && outcome.reason !== "timeout") return undefined;
    const isRepeated = outputs.some((each) => each.kind === "note" && each.event === REPEATED);
    return isRepeated ? undefined : { command, outcome };
  }
}
