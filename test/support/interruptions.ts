import { setTimeout as sleep } from "node:timers/promises";
import type { Lab } from "../../src/tools/lab/lab.ts";
import { pidsIn } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { tryKill } from "../../src/tools/lab/process-tree.ts";
import { dropAtSwitch, setCuts } from "./lab-switch.ts";

export type Interruption = "node" | "all" | "inbound" | "outbound" | "carrier" | "frozen";

/** Interrupts a node on the cluster's network for `ms`. The network of the BMCs stays up. */
export async function interruptNode(
  lab: Lab,
  node: LabNode,
  kind: Interruption,
  ms: number,
): Promise<void> {
  const heal = begin(lab, node, kind);
  await sleep(ms);
  heal();
}

function begin(lab: Lab, node: LabNode, kind: Interruption): () => void {
  if (kind === "carrier") {
    lab.setCable(node, false, 0);
    return () => lab.setCable(node, true, 0);
  }
  if (kind === "frozen") {
    const pids = pidsIn(node.namespace);
    for (const pid of pids) tryKill(pid, "SIGSTOP");
    return () => {
      for (const pid of pids) tryKill(pid, "SIGCONT");
    };
  }
  const [inbound, outbound] = [`oifname "p${node.index}l0"`, `iifname "p${node.index}l0"`];
  const matches = {
    node: [inbound, outbound],
    all: [""],
    inbound: [inbound],
    outbound: [outbound],
  };
  dropAtSwitch(lab, ...matches[kind]);
  return () => setCuts(lab, []);
}
