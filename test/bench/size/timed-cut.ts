import type { Lab } from "../../../src/tools/lab/lab.ts";
import { run } from "../../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../../src/tools/lab/lab-node.ts";

/** Above all that a daemon has or borrows. Where it is refused, the cut is made without. */
const PRIORITY = 10;

/**
 * Cuts the first cable of a node at a random moment of the interval, and returns that moment. An ordinary process would
 * run only when all daemons have advertised, which is the worst moment, and long after it was asked to.
 */
export async function timedCut(lab: Lab, node: LabNode, intervalMs: number): Promise<number> {
  const script = `chrt --fifo --pid ${PRIORITY} $$
    sleep ${(((1 + Math.random()) * intervalMs) / 1000).toFixed(3)}
    date +%s%3N
    ip link set p${node.index}l0 down`;
  const command = ["netns", "exec", lab.switchNamespace, "sh", "-c", script];
  const { code, stdout, stderr } = await run("ip", command);
  if (code !== 0) throw new Error(`the cable of ${node.name} was not cut: ${stderr}`);
  return Number(stdout);
}
