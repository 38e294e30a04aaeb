import { until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { isFormed } from "./formed-cluster.ts";

export const NAMES = ["node1", "node2", "node3"];

/** Patient enough that a busy machine loses nobody: what is tested here is not detection. */
export function definition(resources: string): string {
  const nodes = NAMES.map((name, i) => `  ${name}: 10.77.0.${i + 1}`).join("\n");
  return `cluster: real
nodes:
${nodes}
messaging: { advert-interval: 500ms, key-file: KEYFILE }
properties: { fencing-enabled: false }
resources:
${resources}`;
}

export const ONE_DUMMY = "  work: { agent: dummy }\n";

export interface Report {
  readonly dc: string | null;
  readonly nodes: readonly { name: string; state: string }[];
  readonly resources: readonly { id: string; role: string }[];
  readonly failures: readonly { resource: string; result: string; exitReason: string | null }[];
  readonly transition: { state: string };
  readonly warnings: readonly { code: string; message: string }[];
}

export function log(node: LabNode): string {
  return node.logTail(Number.MAX_SAFE_INTEGER);
}

export async function report(node: LabNode | undefined): Promise<Report | undefined> {
  return (await node?.status()) as Report | undefined;
}

export async function settled(nodes: readonly LabNode[]): Promise<void> {
  await until("the cluster settles", async () => {
    if (!(await isFormed(nodes))) return false;
    return (await report(nodes[0]))?.resources.every(({ role }) => role === "Started");
  });
}
