import { isRecorded, recordOf, reportOf } from "../../cib/record-access.ts";
import type { ReportId } from "../../cib/record-codecs.ts";
import { RECORDS } from "../../cib/records.ts";
import { isDc, type NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { CollectedStatus } from "../state/collected-status.ts";

export function compareReports(a: ReportId, b: ReportId): number {
  return a.incarnation - b.incarnation || a.serial - b.serial;
}

/** Whether the node has not been admitted since it made that report. */
export function isSinceAdmission(node: NodeFacts, name: string, report: ReportId): boolean {
  const admitted = recordOf(node.cib, RECORDS.admitted, name) ?? { incarnation: 0, serial: 0 };
  return compareReports(report, admitted) > 0;
}

/** The members whose admission is not committed, with their records. The DC plans nothing while there are any. */
export function unrecordedMembers(node: NodeFacts, status: CollectedStatus): [string, ReportId][] {
  if (!isDc(node) || node.cib.definition === undefined) return [];
  return [...node.members()].flatMap(([name, incarnation]) => {
    const attributes = status.get(name)?.attributes;
    const value = { incarnation, serial: reportOf(attributes, RECORDS.reportSerial) ?? 0 };
    return attributes === undefined || isRecorded(node.cib, RECORDS.admitted, name, value)
      ? []
      : [[name, value]];
  });
}

/** Commits the admission of each member. */
export class AdmissionRecords {
  reconcile(node: ThisNode, status: CollectedStatus): void {
    for (const [name, value] of unrecordedMembers(node, status))
      node.records.write(RECORDS.admitted, name, value);
  }
}
