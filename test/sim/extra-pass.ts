import type { NodeMachine } from "../../src/controller/node.ts";
import type { NodeLayer } from "./composed-daemon.ts";

/**
 * Runs the parts of a node again after each step, and throws if that has an effect. An effect means that a part
 * depends on one that comes later in the table, and so reacts one input late.
 */
export function withExtraPass(layer: NodeLayer): NodeLayer {
  const node = layer as NodeMachine;
  return {
    nextDeadline: () => node.nextDeadline(),
    step(now, input) {
      const outputs = node.step(now, input);
      const deadline = node.nextDeadline() ?? Number.POSITIVE_INFINITY;
      // In these cases another step follows at once, or none ever does.
      if (input.kind === "clock" || deadline <= now || outputs.some(({ kind }) => kind === "exit"))
        return outputs;
      const effects: unknown[] = [...node.reconcileAgain()];
      const next = node.nextDeadline() ?? Number.POSITIVE_INFINITY;
      if (next < deadline) effects.push(`a deadline ${deadline - next} ms earlier`);
      if (effects.length === 0) return outputs;
      throw new Error(
        `after ${describe(input)}, an extra pass has an effect: ${describe(effects)}`,
      );
    },
  };
}

function describe(value: unknown): string {
  const asText = (_key: string, each: unknown): unknown =>
    each instanceof Uint8Array ? new TextDecoder().decode(each) : each;
  return JSON.stringify(value, asText).slice(0, 600);
}
