import { actingCoordinator } from "../../consensus/acting-coordinator.ts";
import { RAFT_DEFAULTS } from "../../consensus/raft-types.ts";
import type { Instant, WallTime } from "../../core/units.ts";
import type { View } from "../../membership/view.ts";
import type { Cib } from "../../model/cluster/cib.ts";
import type { Definition } from "../../model/definition/definition.ts";
import type { Coordination } from "./node-message.ts";

/** The read-only state of this node that every part may use. */
export interface NodeFacts {
  readonly self: string;
  readonly incarnation: number;
  readonly now: Instant;
  readonly view: View | undefined;
  /** Last incarnation heard of each peer. */
  readonly incarnations: ReadonlyMap<string, number>;
  readonly election: ElectionState;
  /** The coordinator role of this node; undefined if it has none. */
  readonly by: Coordination | undefined;
  /** The definition in force. */
  readonly definition: Definition;
  readonly cib: Cib;
  wall(): WallTime;
  /** The members of the view with their incarnations, this node included. */
  members(): ReadonlyMap<string, number>;
}

/*
 * A partition with quorum has a DC: the elected leader, which alone changes the CIB. Without
 * quorum, an acting coordinator applies `no-quorum-policy`. "Coordinator" means either of them.
 */

/** Whether this node is elected, has quorum and has taken the DC role. */
export function isDc(node: NodeFacts): boolean {
  return node.by?.acting === false;
}

/** This node coordinates a partition without quorum. */
export function isActing(node: NodeFacts): boolean {
  return node.by?.acting === true;
}

export function isQuorate({ view }: NodeFacts): boolean {
  return view?.quorum.quorate === true;
}

/** Whether another node is the DC of this node's partition. */
export function followsDc(node: NodeFacts): boolean {
  return node.by === undefined && isQuorate(node) && coordinatorOf(node) !== undefined;
}

/** The coordinator that this node follows, if any. It may be this node. */
export function coordinatorOf(node: NodeFacts): string | undefined {
  if (node.by !== undefined) return node.self;
  const { view } = node;
  if (view === undefined) return undefined;
  const name = view.quorum.quorate ? node.election.leader : actingOf(node, view);
  return name !== undefined && name !== node.self && view.members.includes(name) ? name : undefined;
}

/** The acting coordinator of a view without quorum. All members compute the same one. */
export function actingOf({ self }: NodeFacts, view: View): string | undefined {
  return actingCoordinator([{ name: self, priority: RAFT_DEFAULTS.priority }, ...view.peers]);
}

/** The state of the election as seen by this node. */
export interface ElectionState {
  readonly leads: boolean;
  readonly ready: boolean;
  readonly term: number;
  readonly leader: string | undefined;
}
