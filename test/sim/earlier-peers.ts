import type { NodeInput } from "../../src/controller/contracts/node-io.ts";
import type { ClusterRun } from "./cluster-simulation.ts";

/** Makes every node see its peers at that protocol level, as during an upgrade. Before 0.4 there is no level. */
export function withPeersAt(level: number | undefined): NonNullable<ClusterRun["wrap"]> {
  const asEarlier = (input: NodeInput): NodeInput => {
    if (input.kind !== "peer" || input.event.kind !== "peer-up") return input;
    const { level: _current, ...advert } = input.event.advert;
    return { ...input, event: { ...input.event, advert: { ...advert, ...(level && { level }) } } };
  };
  return (node) => ({
    step: (now, input) => node.step(now, asEarlier(input)),
    nextDeadline: () => node.nextDeadline(),
  });
}
