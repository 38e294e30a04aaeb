import { isRecorded, recordOf } from "../../cib/record-access.ts";
import { RECORDS } from "../../cib/records.ts";
import type { LeftActive } from "../../model/cluster/cluster-status.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { Coordinator } from "./coordinator.ts";
import { plannedLeftActive } from "./left-active-planned.ts";

/*
 * Resources that must not be stopped (unmanaged or in maintenance) keep running when their node leaves. If the
 * other nodes are already gone, there is no quorum to record that, and the first nodes to restart would start a
 * second copy.
 *
 * The DC therefore records these resources in advance: whenever the cluster settles, and before it releases a
 * member whose departure ends the quorum. It uses a permanent node attribute, which earlier releases preserve too.
 * The attribute applies until the node leaves normally or is a member of a quorate cluster again.
 *
 * With fencing, a node that has not been seen since startup is fenced instead.
 */

/** Updates the attributes of the remaining members if the departure of `leaver` ends the quorum. */
export function noteAhead(node: ThisNode, coordinator: Coordinator, leaver: string): void {
  if (node.definition.choices.fencingEnabled || !endsQuorum(node, coordinator, leaver)) return;
  for (const name of node.view?.members ?? []) {
    if (name !== leaver)
      keep(node, name, withoutManaged(coordinator, plannedLeftActive(coordinator, name)));
  }
}

/** Whether too few votes remain without `leaver` and the other members that are leaving. */
function endsQuorum(node: NodeFacts, { status }: Coordinator, leaver: string): boolean {
  if (node.view === undefined) return false;
  const { quorum, members } = node.view;
  const leaving = members.filter(
    (name) => name === leaver || status.isLeaving(name) || status.isReleased(name),
  );
  const votes = node.definition.nodes
    .filter(({ name }) => leaving.includes(name))
    .reduce((sum, each) => sum + each.votes, 0);
  return quorum.votes - votes < quorum.needed;
}

/** A leaving node stops its managed resources, with or without quorum. */
function withoutManaged(
  coordinator: Coordinator,
  active: readonly LeftActive[],
): readonly LeftActive[] {
  const placements = coordinator.plan?.placements ?? [];
  const stoppable = placements.filter(({ managed, blocked }) => managed && !blocked);
  const names = new Set(stoppable.map(({ resource }) => resource));
  return active.filter(({ resource }) => !names.has(resource));
}

/**
 * Updates the attributes when the cluster has settled with quorum. A lost node's attribute is deleted, because
 * its guardian stops everything except the resources of its own record (`left-active-guarded.ts`).
 */
export function noteSettled(node: ThisNode, coordinator: Coordinator): void {
  const { status } = coordinator;
  const names = status.memberNames();
  if (names.some((name) => status.isLeaving(name))) return;
  const isFenced = node.definition.choices.fencingEnabled;
  for (const name of names) {
    keep(
      node,
      name,
      isFenced ? [] : withoutManaged(coordinator, plannedLeftActive(coordinator, name)),
    );
  }
  for (const { name } of node.definition.nodes) {
    // A node that this daemon has never seen keeps its attribute, which is all that is known about it.
    if (status.departure(name) === "lost" && node.incarnations.has(name)) keep(node, name, []);
  }
}

/** The resources recorded in advance for a node that has not been heard since, here or for its guardian. */
export function notedAhead(node: NodeFacts, name: string): readonly LeftActive[] {
  const ahead = recordOf(node.cib, RECORDS.leftActive, name) ?? [];
  const known = new Set(ahead.flatMap(({ resource }) => [resource, resourceIdOf(resource)]));
  const kept = recordOf(node.cib, RECORDS.kept, name)?.entries ?? [];
  return [...ahead, ...kept.filter(({ resource }) => !known.has(resource))];
}

function keep(node: ThisNode, name: string, active: readonly LeftActive[]): void {
  if (!isRecorded(node.cib, RECORDS.leftActive, name, active))
    node.records.propose(RECORDS.leftActive, name, active);
}
