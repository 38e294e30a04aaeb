import type { Cib, FencingRecord } from "../model/cluster/cib.ts";
import type { LeftActive } from "../model/cluster/cluster-status.ts";

/**
 * The nodes that the next definition removes, although they are not recorded as departed or off. The cluster
 * stops nothing on a removed node, so its resources could run twice.
 */
export function presentNodes(cib: Cib, next: readonly string[] | undefined): string[] {
  if (next === undefined) return [];
  const before = cib.definition?.nodes ?? [];
  return before.filter((name) => !next.includes(name) && !isAway(cib, name));
}

export function presentMessage(nodes: readonly string[]): string {
  return `the definition leaves out ${nodes.join(", ")}, which may still run resources`;
}

/** The nodes that the next definition adds and that have no record. They have run nothing yet. */
export function newNodes(cib: Cib, next: readonly string[] | undefined): string[] {
  const before = cib.definition?.nodes;
  if (before === undefined || next === undefined) return [];
  return next.filter((name) => !before.includes(name) && !isAway(cib, name));
}

/** Such a record ends before anything is planned for a node that is back: `departures.ts`. */
function isAway(cib: Cib, node: string): boolean {
  const hasLeft = cib.departures?.some((departure) => departure.node === node) === true;
  return hasLeft || openFencing(cib.fencing, node) !== undefined;
}

/** The resources that a departed node left running, unless it has since been fenced or confirmed off. */
export function leftActive(cib: Cib, node: string): readonly LeftActive[] {
  const active = cib.departures?.find((departure) => departure.node === node)?.active ?? [];
  return active.length === 0 || openFencing(cib.fencing, node) !== undefined ? [] : active;
}

/** The last record that says that a node is off, if that still holds. */
export function openFencing(
  records: readonly FencingRecord[],
  target: string,
): FencingRecord | undefined {
  const last = lastFencing(records, target);
  return last === undefined || last.over === true ? undefined : last;
}

/** The last record that declared the node off, even if the node has returned since. */
export function lastFencing(
  records: readonly FencingRecord[],
  target: string,
): FencingRecord | undefined {
  return records.findLast((record) => record.target === target && saysOff(record));
}

export function saysOff(record: FencingRecord): boolean {
  if (record.outcome === "confirmed-by-operator") return true;
  return record.outcome === "succeeded" && record.action !== "on";
}
