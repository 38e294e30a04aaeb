import type { BlockRecord } from "../../cib/block-records.ts";
import { confirmStoppedCommand } from "../../model/agents/stop-block.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { ResourceReport } from "../../model/reports/status-report.ts";
import { blockedWords } from "../../model/text/status-words.ts";
import { reportedNames } from "../blocks/block-coverage.ts";

/**
 * Shows blocked instances as failed on their nodes; in the plan they are merely banned. `newRow` makes the row of a
 * resource that is no longer defined.
 */
export function withBlocks(
  rows: readonly ResourceReport[],
  blocks: readonly BlockRecord[],
  newRow: (id: string) => ResourceReport,
): ResourceReport[] {
  const all = [...rows];
  const byRow = new Map<ResourceReport, BlockRecord[]>();
  for (const block of blocks) {
    for (const id of reportedNames(block)) {
      if (!all.some(({ resource }) => resource === id)) all.push(newRow(id));
      const own = all.filter(({ resource }) => resource === id);
      const row =
        own.find((each) => each.id === block.instance) ??
        own.find((each) => each.nodes.length === 0 && !byRow.has(each)) ??
        own.at(-1)!;
      byRow.set(row, [...(byRow.get(row) ?? []), block]);
    }
  }
  return all.map((row) => (byRow.has(row) ? blockedRow(row, byRow.get(row)!) : row));
}

function blockedRow(given: ResourceReport, blocks: readonly BlockRecord[]): ResourceReport {
  const { whyStopped, trouble, ...row } = given;
  const { cause, instance } = blocks[0]!;
  const nodes = [...new Set(blocks.map(({ node }) => node))];
  const formerName = resourceIdOf(instance);
  const why = {
    ...({ code: "NEVER_RAN", nodes, cause } as const),
    blocks: blocks.map(({ id, node }) => ({ id, node })),
    ...(formerName !== row.resource && { formerName }),
  };
  const reason = `${row.id} is blocked: ${blockedWords(why)}`;
  const blocked = { code: "blocked", reason, why, command: confirmStoppedCommand(row.resource) };
  if (row.nodes.length > 0) return { ...row, blocked };
  const role = row.promotable ? "Unpromoted" : "Started";
  return { ...row, role, nodes, failed: true, managed: false, stoppedReason: null, blocked };
}
