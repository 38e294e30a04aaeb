import { leftActive, openFencing } from "../../cib/away-nodes.ts";
import type { LeftActive } from "../../model/cluster/cluster-status.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import { notedAhead } from "./left-active-ahead.ts";

/** The resources that still run on a node that left, according to the CIB and the node's own report. */
export function leftActiveOn(
  node: NodeFacts,
  status: CollectedStatus,
  name: string,
): readonly LeftActive[] {
  const said = status.goodbye(name);
  const record = node.cib.departures?.find((each) => each.node === name);
  const isRecorded = said === undefined || (record?.incarnation ?? -1) >= said;
  const own = status.stays(name);
  if (!isRecorded) return own;
  if (openFencing(node.cib.fencing, name) !== undefined) return [];
  if (record === undefined) return notedAhead(node, name);
  return withSelfReported(leftActive(node.cib, name), own);
}

/**
 * Adds the departing node's own list of active resources to the DC's. The DC's list has too many if probes failed,
 * and too few if a resource may be multiply active. The node lists instances of anonymous clones without a number.
 */
export function withSelfReported(
  recorded: readonly LeftActive[],
  own: readonly LeftActive[],
): readonly LeftActive[] {
  const known = new Set(recorded.flatMap(({ resource }) => [resource, resourceIdOf(resource)]));
  const more = own.filter(({ resource }) => !known.has(resource));
  return more.length === 0 ? recorded : [...recorded, ...more];
}
