import type { NodeInput, NodeOutput } from "../../src/controller/contracts/node-io.ts";
import type { NodeMachine } from "../../src/controller/node.ts";
import type { ClusterRun } from "./cluster-simulation.ts";

/** Makes every node see its peers at that protocol level, as during an upgrade. */
export function withPeersAt(level: number): NonNullable<ClusterRun["wrap"]> {
  const asEarlier = (input: NodeInput): NodeInput => {
    if (input.kind !== "peer" || input.event.kind !== "peer-up") return input;
    return { ...input, event: { ...input.event, advert: { ...input.event.advert, level } } };
  };
  return (node) => ({
    step: (now, input) => node.step(now, asEarlier(input)),
    nextDeadline: () => node.nextDeadline(),
  });
}

/** A daemon that starts while its node is in the set advertises no protocol level, like the releases before 0.4. */
export function withOlderNodes(names: ReadonlySet<string>): NonNullable<ClusterRun["wrap"]> {
  const asOlder = (output: NodeOutput): NodeOutput => {
    if (output.kind !== "messaging" || output.command.kind !== "advertise") return output;
    const { level: _current, ...body } = output.command.body;
    return { ...output, command: { ...output.command, body } };
  };
  return (node) =>
    names.has((node as NodeMachine).messagingConfig().self)
      ? {
          step: (now, input) => node.step(now, input).map(asOlder),
          nextDeadline: () => node.nextDeadline(),
        }
      : node;
}
