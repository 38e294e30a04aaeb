import type { NodeInput, NodeOutput } from "../../controller/contracts/node-io.ts";
import type { Machine } from "../../core/machine.ts";
import type { Instant } from "../../core/units.ts";
import { type EndedRun, WatchedRuns } from "./watched-runs.ts";

/**
 * Observes a node's machine and reports each agent run whose result counts. The exit code is not enough to decide
 * that, because the machine may discard a result and repeat the run.
 */
export class RunWatch implements Machine<NodeInput, NodeOutput> {
  readonly #node: Machine<NodeInput, NodeOutput>;
  readonly #tell: (run: EndedRun) => void;
  readonly #runs = new WatchedRuns();

  constructor(node: Machine<NodeInput, NodeOutput>, tell: (run: EndedRun) => void) {
    this.#node = node;
    this.#tell = tell;
  }

  nextDeadline(): Instant | undefined {
    return this.#node.nextDeadline();
  }

  step(now: Instant, input: NodeInput): readonly NodeOutput[] {
    const outputs = this.#node.step(now, input);
    const ended = this.#runs.follow(input, outputs);
    if (ended !== undefined) this.#tell(ended);
    return outputs;
  }
}
