import { leftActive, openFencing } from "../../cib/away-nodes.ts";
import type { LeftActive } from "../../model/cluster/cluster-status.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import { notedAhead } from "./left-ahead.ts";

/** What still runs on a node that left: as recorded, and as it said itself. */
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
  return withOwnWord(leftActive(node.cib, name), own);
}

/**
 * The coordinator records what it knows, which is too much where probes failed, and too little where
 * something may be active on several nodes. Who leaves knows what it has not stopped; an instance of an
 * anonymous clone has no number there.
 */
export function withOwnWord(
  recorded: readonly LeftActive[],
  own: readonly LeftActive[],
): readonly LeftActive[] {
  const known = new Set(recorded.flatMap(({ resource }) => [resource, resourceIdOf(resource)]));
  const more = own.filter(({ resource }) => !known.has(resource));
  return more.length === 0 ? recorded : [...recorded, ...more];
}
