import { isDc, type NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { REPORT_SERIAL } from "../peers/own-report.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import { RecordWriter, recorded } from "../state/node-records.ts";

/** A permanent node attribute: the incarnation and the report serial with which the node was last admitted. */
const RECORD = "#fencing-admitted";

/** Orders the reports of a node in time. */
export interface ReportId {
  readonly incarnation: number;
  readonly serial: number;
}

export function compareReports(a: ReportId, b: ReportId): number {
  return a.incarnation - b.incarnation || a.serial - b.serial;
}

/** Whether the node has not been admitted since it made that report. */
export function isSinceAdmission(node: NodeFacts, name: string, report: ReportId): boolean {
  const [incarnation = 0, serial = 0] = recorded(node, name, RECORD)?.split(" ").map(Number) ?? [];
  return compareReports(report, { incarnation, serial }) > 0;
}

/** The members whose admission is not committed, with their records. The DC plans nothing while there are any. */
export function unrecordedMembers(node: NodeFacts, status: CollectedStatus): [string, string][] {
  if (!isDc(node) || node.cib.definition === undefined) return [];
  return [...node.members()].flatMap(([name, incarnation]) => {
    const attributes = status.get(name)?.attributes;
    const value = `${incarnation} ${attributes?.[REPORT_SERIAL] ?? 0}`;
    return attributes === undefined || recorded(node, name, RECORD) === value
      ? []
      : [[name, value]];
  });
}

/** Commits the admission of each member. */
export class AdmissionRecords {
  readonly #writer = new RecordWriter();

  reconcile(node: ThisNode, status: CollectedStatus): void {
    for (const [name, value] of unrecordedMembers(node, status))
      this.#writer.write(node, name, RECORD, value);
  }
}
