import { until } from "../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";

/**
 * Whether exactly these nodes are online under a DC that has committed the definition and has nothing left to do.
 * "All online and idle" is not enough: a node reports that from its own view before there is a DC.
 */
export async function isFormed(
  nodes: readonly Pick<LabNode, "name" | "report">[],
): Promise<boolean> {
  const reports = await Promise.all(nodes.map((node) => node.report()));
  return reports.every((report) => {
    if (report === undefined || report.isOwnView === true || report.dc === null) return false;
    const online = report.nodes.filter(({ state }) => state === "online").map(({ name }) => name);
    return (
      online.length === nodes.length &&
      nodes.every(({ name }) => online.includes(name)) &&
      report.definition?.behind.length === 0 &&
      report.transition.state === "idle" &&
      report.warnings.every(({ code }) => code !== "FENCE_DEVICES_UNCHECKED")
    );
  });
}

export async function formed(nodes: readonly Pick<LabNode, "name" | "report">[]): Promise<void> {
  const names = nodes.map(({ name }) => name).join(", ");
  await until(`${names} form a cluster`, () => isFormed(nodes), 60_000);
}
