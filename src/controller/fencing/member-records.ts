import { openFencing } from "../../cib/away-nodes.ts";
import { isRecorded, nodesWith, recordOf, reportOf } from "../../cib/record-access.ts";
import { RECORDS } from "../../cib/records.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { Coordinator } from "../planning/coordinator.ts";
import { plannedLeftActive } from "../planning/left-active-planned.ts";
import { watchdogWait } from "../settings/fencer-settings.ts";
import type { CollectedStatus } from "../state/collected-status.ts";

/** Commits each member's watchdog and boot, for later DCs that have never seen the node. */
export function recordMembers(node: ThisNode, status: CollectedStatus): void {
  const isUsed = watchdogWait(node.definition) > 0;
  for (const name of isUsed ? [] : nodesWith(node.cib, RECORDS.watchdog))
    node.records.write(RECORDS.watchdog, name, 0);
  if (!node.definition.choices.fencingEnabled) return;
  for (const [name, incarnation] of node.members()) {
    const attributes = status.get(name)?.attributes;
    const said = isUsed ? reportOf(attributes, RECORDS.ownWatchdog) : undefined;
    const isChanged = said !== undefined && !isRecorded(node.cib, RECORDS.watchdog, name, said);
    if (isChanged && (said === 0 || !isLeaveUnderWay(node, status)))
      node.records.write(RECORDS.watchdog, name, said);
    const boot = reportOf(attributes, RECORDS.bootId);
    const isNewBoot =
      boot !== undefined && boot !== recordOf(node.cib, RECORDS.joinedIn, name)?.boot;
    if (isNewBoot && openFencing(node.cib.fencing, name) === undefined)
      node.records.write(RECORDS.joinedIn, name, { boot, incarnation });
  }
}

/** The boot that a fencing is meant to end, if that is known. */
export function fencedBoot(
  node: NodeFacts,
  record: { readonly target: string; readonly incarnation?: number | undefined },
): string | undefined {
  const joined = recordOf(node.cib, RECORDS.joinedIn, record.target);
  const { incarnation = Number.POSITIVE_INFINITY } = record;
  return joined && incarnation >= joined.incarnation ? joined.boot : undefined;
}

/** The records of `recordDisarming` must last until the leaving member is gone. */
function isLeaveUnderWay(node: NodeFacts, status: CollectedStatus): boolean {
  const members = node.members();
  return (
    [...members.keys()].some((name) => status.isReleased(name)) ||
    (node.cib.departures ?? []).some((left) => members.get(left.node) === left.incarnation)
  );
}

/**
 * Commits the disarming of a member that leaves resources running. If its leave ends the quorum, the same is done
 * for the other members with active resources, which could not commit it later and would be reset.
 */
export function recordDisarming(node: ThisNode, coordinator: Coordinator, leaver: string): void {
  if (watchdogWait(node.definition) === 0) return;
  const names = coordinator.isWindingDown ? node.members().keys() : [leaver];
  for (const name of names) {
    if (plannedLeftActive(coordinator, name).length > 0)
      node.records.propose(RECORDS.watchdog, name, 0);
  }
}
