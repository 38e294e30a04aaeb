import { statesSeenBy } from "../../support/ipmi-lab.ts";
import type { FencedCluster } from "./fencing-run.ts";

export const PACELINE: FencedCluster = {
  async start(lab) {
    await lab.startAll();
  },
  boot: (_, node) => node.start(),
  async isSettled({ nodes }) {
    const wanted = nodes.map(({ name }) => `${name} online`).join(", ");
    return (await Promise.all(nodes.map(statesSeenBy))).every((seen) => seen === wanted);
  },
};
